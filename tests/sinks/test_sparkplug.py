"""Metrics of Sparkplug B reach PostgreSQL by name."""

import json
import subprocess
from pathlib import Path

from kit import mqtt
from kit.nodes import PORTS, Cluster, until
from servers import TARGET, Postgres
from stand import BINARY, Case, require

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


class SparkplugCases(Case):
    def test_aliases_get_their_names_on_another_node_and_after_a_restart(self):
        require(Postgres.is_there(), "PostgreSQL")
        require(PYTHON.exists(), "pysparkplug")
        server, cluster = Postgres(self.directory, PORTS), Cluster(BINARY, self.directory)
        self.addCleanup(server.stop)
        self.addCleanup(cluster.close)
        server.start()
        server.query("CREATE TABLE metrics (name text, value real)")
        (file := self.directory / "rumormq.toml").write_text(CONFIGURATION + server.sink.replace('"air"', '"metrics"'))
        for node in cluster.nodes:
            node.flags = (f"--config={file}",)

        def rows():
            return {tuple(json.loads(line)) for line in server.query("SELECT json_build_array(name, value) FROM metrics").splitlines()}

        def report(node, first, end):
            command = [PYTHON, "-B", Path(__file__).with_name("sparkplug_device.py"), *map(str, (node.mqtt, first, end))]
            with subprocess.Popen(command, stdin=subprocess.PIPE):
                until("the rows arrive", lambda: len(rows()) >= 2 * end)
            self.assertEqual(rows(), {row for n in range(end) for row in [("depth", -n), ("oil/heat", n + 0.5)]})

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
        self.addCleanup(forger.socket.close)
        forger.connect("forger").send(mqtt.publish_packet(certificate, b"", 1, True))
        forger.wait()
        shown = second.view("retained/messages?filter=$sparkplug/certificates/%23")["messages"]
        self.assertEqual([it["topic"] for it in shown], [certificate, "$sparkplug/certificates/spBv1.0/plant/NBIRTH/line"])
        self.assertEqual([it["name"] for it in json.loads(shown[0]["sparkplug"])["metrics"]], ["depth", "oil/heat"])
