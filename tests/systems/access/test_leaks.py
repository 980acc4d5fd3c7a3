"""Payloads and secrets reach only those who may see them. A payload has PLANTED in it, and a secret MARKED."""

import base64
import itertools
import json
import os
import pty
import subprocess
from urllib.parse import quote

import pytest
from kit import mqtt
from kit.nodes import PORTS, until
from operated import PASSWORD, table
from servers import Postgres
from stand import sink

PAYLOAD = '{"v": "PLANTED-payload"}'
# A route gets each of these that it takes. The parameters of its query come from the API's own description.
NAMES = ["x", "hook", "db", "sleeper"]
QUERY = {"topic": "hook/1", "filter": "#", "text": "", "seconds": 1, "client": "sleeper"}
BODIES = [{}, {"action": "show"}, {"action": "peek"}, {"list": "access"}, {"list": "retained"}]


def bearer(token):
    return {"Authorization": f"Bearer {token.strip()}"}


def forms(secret):
    """Returns a text, with its forms within hexadecimal and Base64."""
    return [secret, secret.encode().hex(), *(base64.b64encode(secret[at:].encode()).decode()[:-4] for at in range(3))]


def configuration(site):
    """Returns tables of every kind. Their targets fail, and quote what they get."""
    database = site.start(Postgres)
    database.query("CREATE TABLE numbers (v int)")
    echo = site.serve(lambda request, body: (503 if "away" in request.path else 422, f"{request.path} {request.headers['X-Key']} {body}", {}))
    hook = f"http = 'http://127.0.0.1:{echo}/%s/MARKED-in-a-path?to=MARKED-in-a-query'\nheaders = {{ X-Key = '${{file:{site.file('key', 'MARKED-header')}}}' }}"
    targets = {
        "hook": hook % "bad",
        "away": hook % "away",
        "db": f"postgres = '{database.url}'\ntable = 'numbers'\n{database.secrets}",
        "influx": f"influxdb = 'http://127.0.0.1:{echo}/MARKED-in-a-prefix'\ndatabase = 'd'",
        "kafka": f"kafka = ['127.0.0.1:{next(PORTS)}']\ntopic = 't'\ntimeout_secs = 3",
        "again": "republish = 'out/${missing}'",
    }
    return [*targets, "rule"], "\n".join([
        *(sink(name, target, "payload.v AS v") for name, target in targets.items()),
        sink("rule", hook % "bad", "int(payload.v) AS v"),
        table("queue", "hook/#") + "max_deliveries = 1\nack_wait = '100ms'",
        table("history", "#"),
        "[[grant]] # MARKED-comment\nname = 'g'\nprefix = 'e/${edge}/'\nup = ['#']",
        f"[[bridge]]\nname = 'b'\naddress = '127.0.0.1:{echo}'\nusername = 'u'\npassword_file = '{site.file('bridge', 'MARKED-bridge')}'",
        "topics = [{ filter = 'hook/#', direction = 'out', qos = 1 }]",
        "[access]\nacl = '''\npattern readwrite #\npattern read $SYS/#\npattern deny closed'''",
    ])  # fmt: skip


def requests(node, names):
    """Yields requests for each route that the node describes."""
    for path, methods in node.view("openapi.json")["paths"].items():
        for method, about in methods.items():
            taken = [it["name"] for it in about["parameters"] if it["name"] in QUERY and (it["required"] or it["name"] == "seconds")]
            query = "&".join(f"{name}={quote(str(QUERY[name]))}" for name in taken)
            for name, body in itertools.product(names if "{id}" in path else [""], BODIES if "requestBody" in about else [None]):
                yield method.upper(), f"{path.replace('{id}', quote(name))}?{query}".rstrip("?"), body


@pytest.mark.needs(*Postgres.NEEDS)
def test_no_route_and_no_log_gives_a_payload_or_a_secret_away(site):
    flags = [f"--http-token-file={site.file('token', 'MARKED-admin-token')}", f"--secret-sources=file:{site.directory}", "--log-level=debug"]
    flags.append("--http-guests=read")
    a = site.node("a", "--new-cluster", *flags)
    b = site.node("b", a.invite("first"), *flags)
    a.headers = b.headers = bearer("MARKED-admin-token")
    sinks, text = configuration(site)
    revision = a.apply(text)
    a.add_user("ann")
    roles = {"viewer": ["viewer"], "publisher": ["publisher"], "support": ["viewer", "--payloads"]}
    tokens = {name: a.run("operators", "add", name, "--password", "--role", *role, given=PASSWORD).strip() for name, role in roles.items()}
    edge = json.loads(a.ask("POST", "/api/v1/edges", {"name": "x", "grant": "g", "addresses": ["wss://hub.invalid"]})[1])["token"]
    credentials = [*tokens.values(), edge, a.run("invite").strip()]
    cookie = (a.disk / "cluster-cookie").read_text().strip()

    system, device = b.client("ann", "$SYS/#", name="system"), a.client("ann")
    a.client("ann", "hook/#", name="sleeper", lasts=True).close()
    a.client("ann", "$queue/x", name="hanging").send = lambda _: None
    for topic in [*(f"{name}/1" for name in sinks), "closed", "$delayed/600/later", "spBv1.0/g/NBIRTH/n"]:
        device.post(topic, PAYLOAD.encode(), retain=True)
    device.send(mqtt.publish_packet("bad/#", PAYLOAD.encode(), 99, False))
    for mistaken in [*credentials, cookie, PASSWORD]:
        for kind, token in itertools.product(["operators", "invitations", "users", "edges"], [tokens["viewer"], "wrong", "MARKED-admin-token"]):
            assert a.ask("DELETE", f"/api/v1/{kind}/{quote(mistaken)}", headers=bearer(token))[0] >= 400
        a.ask("POST", "/api/v1/login", {"name": mistaken, "password": mistaken}, {})
    for mistaken in [*credentials, cookie, "MARKED-admin-token"]:
        assert a.ask("DELETE", f"/api/v1/clients/{quote(mistaken)}")[0] == 404
    for mistaken in credentials:
        a.client(mistaken, name="mistaken")
        a.ask("POST", "/api/v1/operators", {"name": mistaken, "role": "viewer"}, bearer(tokens["viewer"]))
    assert a.ask("POST", "/api/v1/config", {"text": text + "\nMARKED-syntax"})[0] == 400
    until("all sinks fail", lambda: all(it["last_error"] or it["dead_letters"] for it in a.view("sinks")["sinks"]))
    until("the job and a row fail", lambda: "The queue x has 1 dead" in (it := str(b.view("overview"))) and "The sink hook has 1 dead" in it)
    assert "PLANTED" in str(a.view("sinks")) and "PLANTED" in str(b.view("overview")), "an admin sees the errors"

    secrets = ["MARKED", *forms(PASSWORD), cookie, "$argon2", *(it[-40:-10] for it in credentials)]
    everything, leaks, seen = [*secrets, *forms("PLANTED-payload")], [], set()

    def search(place, text, forbidden):
        leaks.extend(f"{place}: {text[max(0, at - 150) : at + 50]}" for it in forbidden if (at := text.find(it)) >= 0)

    for node, role in itertools.product([a, b], ["guest", *tokens]):
        for request in requests(node, [*NAMES, revision]):
            answer = node.ask(*request, headers=bearer(tokens[role]) if role in tokens else {})[1]
            search(f"{role} {request}", answer, secrets if role == "support" else everything)
            seen |= {request[1]} if "PLANTED" in answer else set()
    assert len(seen) >= 5, "the search finds the payloads where they may be"
    assert system.pairs
    search("$SYS", str(system.pairs.copy()), everything)
    search("the audit log", b.fetch("/api/v1/audit?limit=1000", 30).decode(), everything)
    for node in (a, b):
        node.end(politely=True)
        search("the log", "\n".join(node.logged()), everything)
    assert not leaks, "\n".join(leaks)


@pytest.mark.parametrize("form", ["--csv", "--json"])
def test_no_control_character_of_a_record_reaches_a_terminal(site, form):
    node = site.node("a")
    node.apply(table("history", "#"))
    node.publish("t", "a\x1b[2J\x9b\x7fz")
    master, terminal = pty.openpty()
    subprocess.run(node.words("history", "x", form), stdout=terminal, check=True)
    shown = os.read(master, 4096).decode()
    assert r"a\u001b[2J\u009b\u007fz" in shown and shown.isascii() and "\x1b" not in shown
