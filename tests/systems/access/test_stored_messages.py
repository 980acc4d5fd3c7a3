"""Stored messages are checked by their own topics when they are handed out."""

import json

import pytest
from kit import mqtt
from kit.nodes import until
from operated import acl, received, table

RULES = acl("pattern readwrite %u/#", "superuser root")


def test_the_jobs_of_a_former_filter_wait_for_a_worker_that_may_read_them(site):
    a = site.node("a", "--new-cluster")
    b, c = (site.node(name, a.invite(f"{name}.invitation")) for name in "bc")
    a.add_user("bob")
    a.add_user("root")
    a.apply(RULES + table("queue", "+/jobs") + "max_deliveries = 1")
    for number in range(50):
        a.publish("ann/jobs", str(number))
    a.apply(RULES + table("queue", "bob/jobs") + "max_deliveries = 1")
    a.publish("bob/jobs")
    bob = b.client("bob", "$queue/x")
    assert received(bob, "bob/jobs") == ["bob/jobs"]
    until("a finding names the jobs", lambda: "no idle worker may read" in str(c.view("overview")["findings"]))
    near, root = a.client("bob", "$queue/x", name="near"), c.client("root", "$queue/x")
    until("all jobs are done", lambda: sorted(map(int, root.messages)) == list(range(50)))
    assert (bob.messages, near.messages) == ([b"bob/jobs"], [])


@pytest.mark.parametrize(("kind", "subscription"), [("history", "$stream/x"), ("queue", "$queue/x")])
def test_the_service_decides_about_the_topics_of_a_former_or_later_filter(site, kind, subscription):
    port = site.serve(lambda _, body: (204 if json.loads(body)["topic"].startswith("open/") else 403, "", {}))
    node = site.node("a", f"--acl-url=http://127.0.0.1:{port}/")
    node.apply(table(kind, "#"))
    node.publish("staff/1")
    node.publish("open/1")
    node.apply(table(kind, "open/#"))
    reader = node.client("reader", subscription)
    assert received(reader, "open/1") == ["open/1"]
    node.apply(table(kind, "#"))
    node.publish("staff/2")
    node.publish("open/2")
    assert received(reader, "open/2") == ["open/1", "open/2"]


def test_the_service_decides_about_a_replay_that_is_older_than_its_history(site):
    port = site.serve(lambda _, body: (204 if json.loads(body)["topic"].startswith(("open/", "$replay/")) else 403, "", {}))
    node = site.node("a", f"--acl-url=http://127.0.0.1:{port}/")
    reader = node.client("reader", "$replay/x/earliest/#")
    node.apply(table("history", "#"))
    node.publish("staff/1")
    node.publish("open/1")
    assert received(reader, "open/1") == ["open/1"]


def test_a_message_of_an_ended_subscription_is_checked_too(site):
    node = site.node("a", "--new-cluster", "--max-inflight=1")
    node.add_user("bob")
    node.apply(acl("pattern read #"))
    bob = node.client("bob", "ann/#", "bob/#", lasts=True)
    send, bob.send = bob.send, lambda _: None  # It acknowledges nothing, so the second message waits.
    for topic in ["bob/1", "ann/1", "bob/2"]:
        node.publish(topic)
    send(mqtt.packet(0xA2, b"\0\2" + mqtt.text("ann/#")))
    bob.wait()
    node.apply(RULES)
    assert received(node.client("bob", lasts=True), "bob/2") == ["bob/1", "bob/2"]
