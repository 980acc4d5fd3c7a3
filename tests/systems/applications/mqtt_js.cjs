// MQTT.js with MQTT 5. It has one handler, which tells the filters apart by their Subscription Identifiers.
const [port, ...filters] = process.argv.slice(2);
const options = { protocolVersion: 5, clientId: "application", clean: false, properties: { sessionExpiryInterval: 3600 } };
const client = require("mqtt").connect(`mqtt://127.0.0.1:${port}`, options);
client.on("error", console.error);
client.on("message", (_, payload, { properties }) => {
  for (const id of [properties.subscriptionIdentifier].flat()) console.log(`${filters[id - 1]} ${payload}`);
});
for (const [at, filter] of filters.entries()) client.subscribe(filter, { qos: 1, properties: { subscriptionIdentifier: at + 1 } });
