"""Sinks against a real Kafka."""

import json

from kit.nodes import PORTS
from servers import Kafka
from stand import Case, Node, require, sink


class KafkaCases(Case):
    def test_rows_for_missing_topics_hold_up_no_others_and_wait_if_all_are_missing(self):
        require(Kafka.is_there(), "Kafka")
        server = Kafka(self.directory, PORTS)
        self.addCleanup(server.stop)
        server.start()
        target, fields = server.sink.replace('topic = "air"', 'topic = "${to}"'), "payload.n AS n, payload.t AS to"
        node = Node(self, sink("some", target, fields) + sink("all", target, fields)).start()
        node.publish("all", [{"n": n, "t": "later"} for n in range(10)])
        # A wait of three seconds for each missing topic would outlast the test.
        node.publish("some", [{"n": n, "t": "air" if n % 2 else f"missing{n}"} for n in range(200)])
        self.assertEqual(node.await_empty("some")["dead_letters"], 100)
        self.assertIn("UnknownTopicOrPartition of the topic (later)", node.await_failures("all")["last_error"]["text"])
        server.create("later")
        self.assertEqual((state := node.await_empty("all"))["written"], 10, state)
        self.assertEqual([json.loads(record[3])["n"] for record in server.records("air")], list(range(1, 200, 2)))
