"""A Sparkplug device: PORT FIRST END. It is born if FIRST is 0, and then reports these numbers by their aliases alone."""

import sys

import pysparkplug as psp

port, first, end = map(int, sys.argv[1:])
client = psp.Client(client_id="press")
client.connect("127.0.0.1", port=port)


def metrics(number, names=(None, None)):
    kinds = [(psp.DataType.INT16, -number), (psp.DataType.FLOAT, number + 0.5)]
    return tuple(
        psp.Metric(timestamp=number, name=name, alias=alias, datatype=kind, value=value)
        for alias, (name, (kind, value)) in enumerate(zip(names, kinds, strict=True), 1)
    )


def send(topic, payload, is_birth):
    message = psp.Message(topic=psp.Topic.from_str(topic), payload=payload, qos=psp.QoS.AT_LEAST_ONCE, retain=False)
    client.publish(message, include_dtypes=is_birth)


if first == 0:
    send("spBv1.0/plant/NBIRTH/line", psp.NBirth(timestamp=0, seq=0, metrics=()), True)
    send("spBv1.0/plant/DBIRTH/line/press", psp.DBirth(timestamp=0, seq=1, metrics=metrics(0, ("depth", "oil/heat"))), True)
for number in range(first, end):
    send("spBv1.0/plant/DDATA/line/press", psp.DData(timestamp=number, seq=number + 2, metrics=metrics(number)), False)
# It stays until the test has seen its messages.
sys.stdin.read()
