"""The forms `$jobs/` and `$replay/`, the names that are reserved, and workers with long jobs."""

import json
import re
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest
from kit import mqtt
from kit.lan import start_process
from kit.nodes import PORTS, until
from operated import acl, received, table

pytestmark = pytest.mark.needs("mosquitto_sub")

REWRITE = "[[rewrite]]\naction = 'all'\nsource = 'old/#'\nregex = '^old/(.*)$'\ndestination = 'farm/$1'\n"


def read(port, topics, *flags):
    command = ["mosquitto_sub", "-h", "127.0.0.1", "-p", str(port), "-q", "1", "-v", "-C", "1", "-W", "30", "-t", topics, *flags]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    return (result.stdout + result.stderr).strip()


def declare(node, topics, more=""):
    node.apply(more + table("queue", topics) + table("history", topics))
    until("it records", lambda: node.view(f"match?topic={topics.replace('#', 'x')}")["histories"])


def test_a_mountpoint_stands_behind_the_prefix(site):
    port = next(PORTS)
    node = site.node("a", "--config", site.file("a.toml", f"[[listener]]\nname = 'm'\nprotocol = 'mqtt'\naddress = '127.0.0.1:{port}'\nmountpoint = 'acme/'"))
    declare(node, "acme/#")
    node.publish("acme/7", "one")
    assert read(port, "$jobs/x/#") == "$jobs/x/7 one"
    assert read(port, "$replay/x/yesterday/+") == "$replay/x/yesterday/7 one"


def test_rights_and_rewrites_apply(site):
    node = site.node("a", "--config", site.file("a.toml", REWRITE))
    declare(node, "farm/#", acl("pattern read farm/open"))
    node.publish("farm/shut")
    node.publish("farm/open", "one")
    assert read(node.mqtt, "$history/x/1h/old/open") == "farm/open one"
    assert "denied" in read(node.mqtt, "$jobs/x/#")
    assert read(node.mqtt, "$replay/x/1h/#") == "$replay/x/1h/farm/open one"


def test_the_service_decides_about_the_rewritten_filter_of_a_replay(site):
    port = site.serve(lambda _, body: (204 if json.loads(body)["topic"] in ("old/shut", "farm/open") else 403, "", {}))
    node = site.node("a", "--config", site.file("a.toml", REWRITE), f"--acl-url=http://127.0.0.1:{port}/")
    declare(node, "farm/#")
    node.publish("farm/shut")
    node.publish("farm/open", "one")
    assert "denied" in read(node.mqtt, "$history/x/1h/old/shut")
    assert read(node.mqtt, "$history/x/1h/old/open") == "farm/open one"


def test_the_prefix_outlasts_a_restart(site):
    node = site.node("a")
    declare(node, "farm/#")
    for name, topics in ("worker", "$jobs/x/#"), ("reader", "$replay/x/latest/#"):
        read(node.mqtt, topics, "-c", "-i", name, "-E")
    node.publish("farm/7", "one")
    node.end(politely=True)
    node.start()
    assert read(node.mqtt, "other", "-c", "-i", "worker") == "$jobs/x/farm/7 one"
    assert read(node.mqtt, "other", "-c", "-i", "reader") == "$replay/x/latest/farm/7 one"


@pytest.mark.parametrize("first", ["$stream", "$history", "$replay", "$jobs"])
def test_only_declared_names_are_reserved(site, first):
    node = site.node("a")
    declare(node, "farm/#")
    client = node.client("u", f"{first}/#", f"{first}/y/#", name="c")
    client.publish([(f"{first}/x/a", b"forged"), (f"{first}/y", b"plain")])
    assert received(client, "plain") == ["plain"]
    node.await_log(f"{first}/y/#", "plain subscription")
    assert "plain subscription" in str(node.view("clients/c/diagnosis"))


@pytest.mark.parametrize("topics", ["$jobs/x/#", "$replay/x/earliest/#"])
@pytest.mark.parametrize("is_offline", [False, True])
def test_a_subscription_may_be_older_than_its_name(site, topics, is_offline):
    node = site.node("a")
    client = read(node.mqtt, topics, "-c", "-i", "c", "-E") if is_offline else node.client("c", topics)
    declare(node, "farm/#")
    node.publish("farm/7", "one")
    if is_offline:
        assert read(node.mqtt, "other", "-c", "-i", "c") == topics.replace("#", "farm/7 one")
    else:
        assert received(client, "one") == ["one"]


def test_the_older_form_does_not_end_the_newer(site):
    node = site.node("a")
    declare(node, "farm/#")
    read(node.mqtt, "$jobs/x/#", "-t", "$queue/x", "-U", "$queue/x", "-c", "-i", "c", "-W", "2")
    node.publish("farm/7", "one")
    assert read(node.mqtt, "other", "-c", "-i", "c") == "$jobs/x/farm/7 one"


def test_a_missed_keep_alive_is_named(site):
    node = site.node("a")
    node.apply(table("queue", "orders/#") + "max_deliveries = 2")
    node.publish("orders/1")
    for _ in range(3):
        with closing(mqtt.Client(node.mqtt)) as worker:
            worker.send(mqtt.connect_packet("busy", keep_alive=2) + mqtt.subscribe_packet("$jobs/x/#"))
            while worker.socket.recv(1000):
                pass
    until("the dead letter names it", lambda: "Keep Alive" in node.run("queues", "--show", "x"), 30)
    until("a finding names it", lambda: any("Keep Alive" in it["text"] and "busy" in it["text"] for it in node.view("overview")["findings"]), 30)


def test_the_worker_of_the_guide_outlasts_its_keep_alive(site):
    node = site.node("a")
    node.apply("[[queue]]\nname = 'billing'\nfilter = 'orders/#'")
    node.publish("orders/1", "tea")
    (code,) = re.findall("(?s)```python(.*?)```", (Path(__file__).parents[3] / "docs/guides/work-queue.md").read_text())
    code = code.replace("1883", f"{node.mqtt}, keepalive=4").replace("    print(", "    import time; time.sleep(10); print(")
    with start_process([sys.executable, "-u", "-c", code], stdout=subprocess.PIPE) as worker:
        try:
            until("the job is done", lambda: (it := node.view("queues")["queues"][0])["waiting"] == it["in_flight"] == 0)
        finally:
            worker.kill()
        assert worker.stdout.read() == b"b'tea'\n"


def test_a_record_that_is_too_large_for_the_reader_is_a_gap(site):
    node = site.node("a")
    declare(node, "farm/#")
    node.publish("farm/7", "x" * 500)
    assert '"until"' in read(node.mqtt, "$replay/x/1h/#", "-V", "5", "-D", "connect", "maximum-packet-size", "200")
