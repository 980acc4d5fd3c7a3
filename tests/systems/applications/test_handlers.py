"""Counts what reaches the handlers of real applications. docs/reference/platforms.md has the result.

Each program in this folder takes a port and filters, and prints a line `FILTER PAYLOAD` when a filter's handler is called.
"""

import os
import sys
from pathlib import Path

import pytest
from kit.lan import start_process
from kit.nodes import PORTS, listens, poll, until
from operated import table

HERE = Path(__file__).parent
CLIENTS = Path(os.environ.get("CARGO_TARGET_DIR") or HERE.parents[2] / "target").resolve() / "clients"
JAVA, NODE_RED = ["java", "-cp", CLIENTS / "java/*"], "node-red/node_modules/.bin/node-red"
SHARED, JOBS, REPLAY = "$share/group/shared/#", "$jobs/x/#", "$replay/x/1h/farm/+/air"
# Each filter with a topic that it reads.
TOPICS = {"plain/+": "plain/7", "home/#": "home/7/temp", "home/+/temp": "home/7/temp", SHARED: "shared/7", JOBS: "orders/7", REPLAY: "farm/7/air"}


def row(name, needs, *command, flags=(), is_long=True, reads_shared=True, has_session=True):
    marks = [pytest.mark.needs("root", "ip", "haproxy", needs), *[pytest.mark.long] * is_long]
    return pytest.param(command, flags, reads_shared, has_session, id=name, marks=marks)


@pytest.mark.parametrize(
    ("command", "flags", "reads_shared", "has_session"),
    [
        row("paho-python", "python3", sys.executable, HERE / "paho_python.py", is_long=False),
        row("mqtt.js", "node_modules/mqtt", "node", HERE / "mqtt_js.cjs", is_long=False),
        row("node-red", NODE_RED, sys.executable, HERE / "node_red.py", CLIENTS / NODE_RED, flags=["--overlapping-subscriptions=each"]),
        row("hivemq", "java/*.jar", *JAVA, HERE / "HiveMq.java"),
        # These two compare topics with the whole text `$share/...`, so no broker's message reaches that handler.
        row("paho-java", "java/*.jar", *JAVA, HERE / "PahoJava.java", reads_shared=False),
        row(
            "home-assistant", "home-assistant/bin", CLIENTS / "home-assistant/bin/python", "-B", HERE / "home_assistant_handlers.py",
            reads_shared=False, has_session=False,
        ),
    ],
)
def test_messages_reach_their_handlers(namespace, site, command, flags, reads_shared, has_session):
    a, port, output = site.node("a", *flags), next(PORTS), site.directory / "application.log"
    b = site.node("b", f"--join={a.address('cluster')}", *flags)
    b.apply(table("queue", "orders/#") + table("history", "farm/#"))
    until("both have the history", lambda: all(it.view("match?topic=farm/7").get("histories") for it in (a, b)))
    expected = {it: [] for it in TOPICS}

    def publish(phase, filters):
        payloads = [f"{phase}-{number}" for number in range(20)]
        for topic in {TOPICS[it] for it in filters}:
            for payload in payloads:
                b.publish(topic, payload)
        for it in filters:
            expected[it] += payloads if reads_shared or it != SHARED else []

    def handled(may_repeat=False):
        lines = output.read_text().splitlines()
        return {it: [line.split()[1] for line in (dict.fromkeys(lines) if may_repeat else lines) if line.startswith(f"{it} ")] for it in TOPICS}

    def await_subscriptions(node):
        until("it has subscribed", lambda: any(it["subscriptions"] >= len(TOPICS) for it in node.view("clients").get("clients", [])))
        until("the routes are known", lambda: all(b.view(f"match?topic={it}")["matches"] for it in ("plain/7", "home/7", "shared/7")))

    publish("stored", [JOBS, REPLAY])
    servers = f"server a {a.address('mqtt')} check inter 300\nserver b {b.address('mqtt')} backup\n"
    run(site, ["haproxy", "-q", "-f", site.file("haproxy.cfg", f"listen mqtt\nbind 127.0.0.1:{port}\n{servers}")])
    until("the proxy listens", lambda: listens(port))
    paths = {"NODE_PATH": str(CLIENTS / "node_modules"), "PYTHONPATH": str(HERE.parent / "reunion")}
    with output.open("w") as file:
        run(site, [*command, str(port), *TOPICS], stdout=file, env=os.environ | paths)
    await_subscriptions(a)
    publish("live", TOPICS)
    poll(lambda: handled() == expected, 40)
    assert handled() == expected

    until("the session has a replica", lambda: not has_session or a.view("clients")["clients"][0]["copy"])
    a.end()
    publish("meanwhile", TOPICS if has_session else [JOBS, REPLAY])
    await_subscriptions(b)
    publish("after", TOPICS)
    poll(lambda: handled(may_repeat=True) == expected, 60)
    assert handled(may_repeat=True) == expected


def run(site, command, **options):
    process = site.stack.enter_context(start_process(command, cwd=site.directory, **options))
    site.stack.callback(process.kill)
