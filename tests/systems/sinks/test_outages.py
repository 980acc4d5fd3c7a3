"""Checks sinks against real servers, with three nodes that have default settings and data directories.

Rows flow while the target is stopped, a node is killed and another loses its disk. Then come awkward texts, and a change of
the configuration.
"""

import base64
import collections
import json
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from kit.mqtt import WINDOW, Client, windows
from kit.nodes import until
from servers import SERVERS

pytestmark = [pytest.mark.heavy, pytest.mark.timed, pytest.mark.needs("openssl")]

RULES = """
[[rule]]
name = "air"
sql = '''SELECT clientid, topic, timestamp, payload.n AS n, payload.t AS t FROM "farm/+/air"'''
to = ["air"]

[[rule]]
name = "texts"
sql = '''SELECT clientid, topic, int(last(tokens(topic, '/'))) AS n, payload AS text FROM "texts/#"'''
to = ["air"]

[[sink]]
name = "air"
"""
TEXTS = ["plain", "it's \"so\"", "a\\", 'a\\"b\\\\', "a, b=c d", "${topic}", "'); DROP TABLE air; --", "%00 ü€😀", "\\u0000"]
PAYLOADS = [text.encode() for text in TEXTS] + [b"a\0b", b"a\nair n=1i\r\n", b"\xff\xfe\0"]


class Trial:
    """Three nodes with a sink, and its target."""

    def __init__(self, binary, cluster, server):
        self.binary, self.cluster, self.nodes, self.server = binary, cluster, cluster.nodes, server
        self.file = server.directory / "rumormq.toml"
        self.file.write_text(RULES + server.sink)
        self.resent = set()

    def sink(self):
        view = self.nodes[2].view("sinks?scope=cluster")
        return None if view["missing"] else view["sinks"][0]

    def await_empty(self):
        return until("no row waits", lambda: (sink := self.sink()) and sink["waiting"] == 0 and sink, 300)

    def command(self, words):
        return subprocess.run([self.binary, *words.split()], capture_output=True, text=True, check=False)

    def feed(self, index, numbers, seconds):
        """Publishes to one node for this time. After a break it sends the unacknowledged messages again."""
        messages = [(f"farm/{n % 50}/air", b'{"n":%d,"t":21.5}' % n) for n in numbers]
        began, publisher, parts = time.monotonic(), None, windows(messages)
        for at, window in enumerate(parts):
            time.sleep(max(0, began + seconds * at / len(parts) - time.monotonic()))
            while True:
                assert time.monotonic() < began + seconds + 300, "the node takes no messages"
                try:
                    publisher = publisher or Client(self.nodes[index].mqtt).connect(f"gateway-{index}")
                    publisher.exchange(*window)
                    break
                except OSError:
                    self.resent.update(numbers[at * WINDOW : (at + 1) * WINDOW] if publisher else [])
                    publisher = None
                    time.sleep(0.2)

    def faults(self, count, outage):
        first, second, _ = self.nodes
        with ThreadPoolExecutor() as pool:
            feeds = [pool.submit(self.feed, index, range(index, count, 3), outage + 10) for index in range(3)]
            time.sleep(2)
            self.server.disturb()
            written = until("all nodes answer", self.sink)["written"]
            until("rows are written", lambda: (sink := self.sink()) and sink["written"] > written + count // 20)
            self.server.stop()
            stopped = time.monotonic()
            for node in (first, second):
                time.sleep(outage / 4)
                node.end()
                if node is second:
                    shutil.rmtree(node.disk)
                self.cluster.start(node)
            assert self.command("check --sinks").returncode == 2, "check finds that the target is away"
            time.sleep(max(0, stopped + outage - time.monotonic()))
            for feed in feeds:
                feed.result()
        waiting = until("the sink fails", lambda: (sink := self.sink()) and sink["failing"] and sink)["waiting"]
        # The backlog outlives a configuration without its sink.
        for content in ("", RULES + self.server.sink):
            self.file.write_text(content)
            for node in self.nodes:
                node.process.send_signal(signal.SIGHUP)
            until("the change counts", lambda known=bool(content): (sink := self.sink()) and bool(sink["kind"]) == known)
        self.server.start()
        assert self.await_empty()["dead_letters"] == 0
        assert (checked := self.command("check --sinks")).returncode == 0, checked.stderr
        return waiting

    def awkward(self, first):
        """Publishes awkward texts. Returns what was sent by number, and the dead letters."""
        sent = [("plain", "plain", payload) for payload in PAYLOADS] + [(text, text, b"x") for text in TEXTS]
        sent = {n: (client, f"texts/{level}/{n}", payload) for n, (client, level, payload) in enumerate(sent, first)}
        sent[-1] = ("plain", "texts/plain/-1", b"refused by some")
        for client, topic, payload in sent.values():
            Client(self.nodes[2].mqtt).connect(client).publish([(topic, payload)])
        self.await_empty()
        shown = self.command(f"sinks --show air --json --http 127.0.0.1:{self.nodes[0].http}")
        return sent, [letter["row"] for letter in json.loads(shown.stdout)["letters"]]


def content(row):
    text = row["text"]
    return row["clientid"], row["topic"], text.encode() if isinstance(text, str) else base64.b64decode(text["base64"])


def check_rows(trial, kind, count, outage):
    trial.cluster.start(*trial.nodes)
    waiting = trial.faults(count, outage)
    sent, letters = trial.awkward(count)
    rows = trial.server.rows()
    copies = collections.Counter(row["n"] for row in rows)
    missing = [n for n in range(count) if not copies[n]]
    assert not missing, f"{len(missing)} rows are missing, the first is {missing[0]}"
    # A message that its publisher has sent again is a new row.
    ids = collections.Counter(n for n, _ in {(row["n"], row.get("id") or row["time"]) for row in rows})
    assert all(ids[n] == 1 for n in range(count) if n not in trial.resent), "a row has several identifiers"
    repeated = len(rows) - ids.total()
    assert repeated == 0 or kind in ("http", "kafka"), f"{repeated} rows are there twice"
    undisturbed = list(dict.fromkeys(row["n"] for row in rows if row["clientid"] == "gateway-2"))
    assert undisturbed == sorted(undisturbed), "the rows of one connection keep their order"
    arrived = {row["n"]: content(row) for row in [*rows, *letters] if row["n"] in sent}
    assert arrived == sent, [(sent[n], arrived.get(n)) for n in sent if arrived.get(n) != sent[n]]
    assert len(letters) < len(sent) / 2
    again = ids.total() - len(ids)
    print(
        f"{kind}: {count} rows, {waiting} waited, none missing, {repeated} repeated with their id, {again} published twice;"
        f" {len(sent) - len(letters)} awkward rows arrived, {len(letters)} are dead letters",
        flush=True,
    )


def check_slow_table(trial):
    """A trigger takes 10 ms for each row, and refuses one with the error code of a wrong statement."""
    trial.server.query(
        "TRUNCATE air; CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.01);"
        " IF NEW.n = 7 THEN PERFORM ('a & (' || NEW.n)::tsquery; END IF; RETURN NEW; END $$;"
        " CREATE TRIGGER slow BEFORE INSERT ON air FOR EACH ROW EXECUTE FUNCTION slow()"
    )
    trial.file.write_text(f"{RULES}timeout_secs = 1\nbatch_wait_ms = 500\n{trial.server.sink}")
    trial.nodes[2].process.send_signal(signal.SIGHUP)
    before = trial.await_empty()["dead_letters"]
    Client(trial.nodes[2].mqtt).connect("slow").publish([("farm/1/air", b'{"n":%d}' % n) for n in range(300)])
    assert trial.await_empty()["dead_letters"] == before + 1
    assert [row["n"] for row in trial.server.rows()] == [n for n in range(300) if n != 7]


def check_changed_table(trial):
    """The table gets a column, a deferrable constraint, and a trigger with an error code of its own."""
    publisher = Client(trial.nodes[2].mqtt).connect("changed")
    trial.server.query("TRUNCATE air; ALTER TABLE air DROP t")
    publisher.publish([("farm/1/air", b'{"n":0}')])
    before = trial.await_empty()["dead_letters"]
    trial.server.query(
        "ALTER TABLE air ADD t numeric, ADD UNIQUE (n) DEFERRABLE; CREATE OR REPLACE FUNCTION slow() RETURNS trigger"
        " LANGUAGE plpgsql AS $$ BEGIN IF NEW.n = 2 THEN RAISE USING errcode = '45000'; END IF; RETURN NEW; END $$"
    )
    publisher.publish([("farm/1/air", b'{"n":%d,"t":%d}' % (n, 10**20 + n)) for n in (1, 2, 3)])
    assert trial.await_empty()["dead_letters"] == before + 1
    assert [row["t"] for row in trial.server.rows()] == [None, 10**20 + 1, 10**20 + 3]


@pytest.mark.parametrize("length", ["short", pytest.param("long", marks=[pytest.mark.long, pytest.mark.timeout(2400)])])
@pytest.mark.parametrize("kind", [pytest.param(kind, marks=pytest.mark.needs(*it.NEEDS)) for kind, it in SERVERS.items()])
def test_rows_outlive_an_outage(pytestconfig, monkeypatch, binary, stand, cluster, kind, length):
    rows, seconds = (9000, 8) if length == "short" else (pytestconfig.option.rows, pytestconfig.option.outage)
    trial = Trial(binary, cluster, stand.start(SERVERS[kind]))
    monkeypatch.setenv("RUMORMQ_CONFIG", str(trial.file))
    check_rows(trial, kind, rows, seconds)
    if kind == "postgres":
        check_slow_table(trial)
        check_changed_table(trial)
