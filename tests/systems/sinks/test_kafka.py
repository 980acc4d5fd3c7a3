"""Sinks against a real Kafka."""

import json

import pytest
from servers import Kafka
from stand import Node, sink

pytestmark = [pytest.mark.heavy, pytest.mark.timed, pytest.mark.needs("openssl", *Kafka.NEEDS)]


def test_rows_for_missing_topics_hold_up_no_others_and_wait_if_all_are_missing(stand):
    server = stand.start(Kafka)
    target, fields = server.sink.replace('topic = "air"', 'topic = "${to}"'), "payload.n AS n, payload.t AS to"
    node = Node(stand, sink("some", target, fields) + sink("all", target, fields)).start()
    node.publish("all", [{"n": n, "t": "later"} for n in range(10)])
    # A wait of three seconds for each missing topic would outlast the test.
    node.publish("some", [{"n": n, "t": "air" if n % 2 else f"missing{n}"} for n in range(200)])
    assert node.await_empty("some")["dead_letters"] == 100
    assert "UnknownTopicOrPartition of the topic (later)" in node.await_failures("all")["last_error"]["text"]
    server.create("later")
    assert (state := node.await_empty("all"))["written"] == 10, state
    assert [json.loads(record[3])["n"] for record in server.records("air")] == list(range(1, 200, 2))
