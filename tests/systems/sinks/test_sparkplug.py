"""Metrics of Sparkplug B reach sinks with their names and values."""

import json
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
from kit import mqtt
from kit.nodes import until
from servers import TARGET, Postgres
from stand import Node

pytestmark = pytest.mark.needs("openssl")

PYTHON = TARGET / "clients/sparkplug/bin/python"
CONFIGURATION = """[broker]
sparkplug_aware = true

[[rule]]
name = "metrics"
sql = '''FOREACH spb_decode(payload).metrics DO item.name AS name, item.value AS value FROM "spBv1.0/+/DDATA/#"'''
to = ["metrics"]

[[sink]]
name = "metrics"
"""
# The values in TahuPayloads.java.
SCALARS = {
    "Int8": -128, "Int16": -32768, "Int32": -5, "Int64": -(2**63), "UInt8": 255, "UInt16": 65535, "UInt32": 2**32 - 1, "UInt64": 2**64 - 1,
    "Float": -0.1, "Double": 1e-300, "Boolean": True, "String": "grün", "DateTime": 1700000000000, "Text": "",
}  # fmt: skip
PLAIN = SCALARS | {
    "UUID": "0-1", "Bytes": "AP8=", "File": "AQID", "missing": None,
    "Int8Array": [-23, 123], "Int16Array": [-30000, 30000], "Int32Array": [-1, 315338746], "Int64Array": [-(2**63), 1],
    "UInt8Array": [23, 250], "UInt16Array": [30, 52360], "UInt32Array": [52, 3293969225], "UInt64Array": [2, 2**64 - 1],
    "FloatArray": [1.23, -89.341], "DoubleArray": [12.354213, -1022.9123213], "BooleanArray": [bit == "1" for bit in "001101001101"],
    "StringArray": ["ABC", "", "grün"], "DateTimeArray": [1256102875335, -1000],
}  # fmt: skip


@pytest.mark.needs("javac", "tahu/*.jar")
def test_all_types_of_eclipse_tahu_keep_their_values(stand):
    command = ["java", "-cp", f"{TARGET}/clients/tahu/*", Path(__file__).with_name("TahuPayloads.java")]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    messages = [(topic, bytes.fromhex(payload)) for topic, payload in (it.split() for it in lines if it.startswith("spBv1.0/"))]
    rows = []
    port = stand.serve(lambda _, body: rows.extend(json.loads(body)) or (200, "", {}))
    rule = """[[rule]]\nname = 'r'\nsql = 'SELECT topic, spb_decode(payload).metrics AS metrics FROM "spBv1.0/#"'\nto = ['s']\n"""
    node = Node(stand, f"[broker]\nsparkplug_aware = true\n{rule}[[sink]]\nname = 's'\nhttp = 'http://127.0.0.1:{port}/'\n").start()
    with closing(mqtt.Client(node.node.mqtt).connect("device")) as device:
        for message in messages:
            device.publish([message])
    until("all payloads are decoded", lambda: len(rows) == len(messages) == 8, 30)
    for row in rows:
        metrics = {it["name"]: it for it in row["metrics"]}
        values = {name: it.get("value") for name, it in metrics.items()}
        assert values == PLAIN | {"DataSet": [SCALARS], "Template": {"inner": PLAIN}}, row["topic"]
        template, properties = metrics["Template"]["template_value"], metrics["Int8"]["properties"]
        for found in [
            {it["name"]: it["value"] for it in template["parameters"]} | {"UInt32": SCALARS["UInt32"]},
            {key: it["value"] for key, it in zip(properties["keys"], properties["values"], strict=True)},
            {key: it["value"] for key, it in zip(SCALARS, metrics["DataSet"]["dataset_value"]["rows"][0]["elements"], strict=True)},
        ]:
            assert found == SCALARS, row["topic"]
        assert {it["name"]: it.get("value") for it in template["metrics"][0]["template_value"]["metrics"]} == PLAIN


@pytest.mark.needs(*Postgres.NEEDS, "sparkplug/bin/python")
def test_aliases_get_their_names_on_another_node_and_after_a_restart(stand, cluster):
    server = stand.start(Postgres)
    server.query("CREATE TABLE metrics (name text, value real)")
    (file := stand.directory / "rumormq.toml").write_text(CONFIGURATION + server.sink.replace('"air"', '"metrics"'))
    for node in cluster.nodes:
        node.flags = (f"--config={file}",)

    def rows():
        return {tuple(json.loads(line)) for line in server.query("SELECT json_build_array(name, value) FROM metrics").splitlines()}

    def report(node, first, end):
        command = [PYTHON, "-B", Path(__file__).with_name("sparkplug_device.py"), *map(str, (node.mqtt, first, end))]
        with subprocess.Popen(command, stdin=subprocess.PIPE):
            until("the rows arrive", lambda: len(rows()) >= 2 * end)
        assert rows() == {row for n in range(end) for row in [("depth", -n), ("oil/heat", n + 0.5)]}

    first, second, _ = cluster.nodes
    cluster.start(*cluster.nodes)
    report(first, 0, 10)
    first.end()
    report(second, 10, 20)
    cluster.close()
    cluster.start(*cluster.nodes)
    report(first, 20, 30)

    certificate = "$sparkplug/certificates/spBv1.0/plant/DBIRTH/line/press"
    forger = mqtt.ThreadedClient(second.mqtt, second.host)
    stand.stack.callback(forger.socket.close)
    forger.connect("forger").send(mqtt.publish_packet(certificate, b"", 1, True))
    forger.wait()
    shown = second.view("retained/messages?filter=$sparkplug/certificates/%23")["messages"]
    assert [it["topic"] for it in shown] == [certificate, "$sparkplug/certificates/spBv1.0/plant/NBIRTH/line"]
    assert [it["name"] for it in json.loads(shown[0]["sparkplug"])["metrics"]] == ["depth", "oil/heat"]
