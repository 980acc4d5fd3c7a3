"""Paho for Python, with a callback for each filter."""

import sys

import paho.mqtt.client as mqtt

port, *filters = sys.argv[1:]
client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, "application", clean_session=False)
for it in filters:
    # Paho compares topics with this filter as it is, so it must not have the prefix of a shared subscription.
    client.message_callback_add(it.removeprefix("$share/group/"), lambda _, __, message, it=it: print(it, message.payload.decode(), flush=True))
client.on_connect = lambda *_: client.subscribe([(it, 1) for it in filters])
client.connect("127.0.0.1", int(port))
client.loop_forever()
