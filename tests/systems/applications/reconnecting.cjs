// Connects sixty clients of MQTT.js with default options, and prints how many of them are connected to the last port.
// Each client tries the first port twice, as behind a load balancer that still sends it there.
const mqtt = require("mqtt");

const [version, leaving, staying] = process.argv.slice(2).map(Number);
const servers = [leaving, leaving, staying].map((port) => ({ host: "127.0.0.1", port }));
const clients = Array.from({ length: 60 }, () => mqtt.connect({ servers, protocolVersion: version }).on("error", () => {}));
setInterval(() => console.log(clients.filter((it) => it.connected && it.options.port === staying).length), 100);
