"""Sinks against a real Kafka."""

import json
import random
import re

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


def test_rows_keep_their_order_in_a_topic_with_a_small_limit(stand):
    server, chance = stand.start(Kafka), random.Random(1)
    server.create("small", "--config max.message.bytes=32768")
    target = server.sink.replace('topic = "air"', 'topic = "small"\nheaders = { id = "constant", kind = "air" }')
    node = Node(stand, sink("s", target, "payload.n AS n, payload.text AS text")).start()
    too_large = {310, 450}
    rows = [{"n": n, "text": chance.randbytes(40_000 if n in too_large else 500).hex()} for n in range(600)]
    node.publish("s", rows)
    assert node.await_empty("s")["dead_letters"] == len(too_large)
    records = server.records("small")
    assert [json.loads(record[3])["n"] for record in records] == [n for n in range(600) if n not in too_large]
    assert all(re.fullmatch(rb"id:[0-9A-F]{32},kind:air", record[1]) for record in records)
