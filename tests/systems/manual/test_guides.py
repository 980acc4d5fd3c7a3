"""Runs the commands of every guide in docs/guides, verbatim and in order, and checks their results.

Each guide gets machines with its own addresses, in namespaces, so nothing changes on this machine. They have the files of the
Debian package. `systemctl` and `apt` are the stand-ins in this folder: the first runs the unit's ExecStart as the unit's user,
without its sandbox, and the second only sets up programs that are installed. So an upgrade installs the same binary again.
`journalctl` prints the service's log file, and each `users add` gets the password `secret`.

A guide fails if it has no function here, or a code block or an inline command that its function does not use.
"""

import contextlib
import json
import os
import re
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from kit.lan import Lan
from kit.machine import Machine
from kit.nodes import poll

pytestmark = pytest.mark.needs("root", "ip", "iptables", "nsenter", "systemd-sysusers", "mosquitto_sub", "curl")

TOP = Path(__file__).resolve().parents[3]
# Seconds after which a command or a wait fails.
PATIENCE = 90
CODE_BLOCK = re.compile(r"^( *)```(\w*)\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
INLINE_COMMAND = re.compile(r"`((?:rumormq|systemctl|ip|curl|journalctl|mosquitto_[ps]ub)\s[^`]*)`")
# The files of each machine: their sources, their paths and their modes.
FILES = [
    ("examples/deploy/packages/rumormq.toml", "/etc/rumormq/rumormq.toml", 0o640),
    ("examples/deploy/packages/debian/postinst", "/run/postinst", 0o644),
    ("examples/deploy/systemd/rumormq.service", "/usr/lib/systemd/system/rumormq.service", 0o644),
    ("examples/deploy/systemd/rumormq.sysusers", "/usr/lib/sysusers.d/rumormq.conf", 0o644),
    ("tests/systems/manual/systemctl", "/usr/local/sbin/systemctl", 0o755),
    ("tests/systems/manual/apt", "/usr/local/sbin/apt", 0o755),
]
ALICE = "-u alice -P secret -q 1"
TLS = "-p 8883 --cafile ca.pem"


class Page:
    """The code blocks and inline commands of a guide that have not been used yet."""

    def __init__(self, name: str) -> None:
        text = (TOP / f"docs/guides/{name}.md").read_text()
        self.name, self.prose = name, " ".join(CODE_BLOCK.sub("", text).split())
        self.blocks = [(language, re.sub(f"(?m)^{indent}", "", code)) for indent, language, code in CODE_BLOCK.findall(text)]
        self.commands = dict.fromkeys(INLINE_COMMAND.findall(self.prose))

    def block(self, language: str = "") -> str:
        """Returns the next code block. Those with commands have no language."""
        if not self.blocks or self.blocks[0][0] != language:
            pytest.fail(f"the next code block of {self.name}.md is not {language or 'shell'}: {self.blocks[:1]}")
        return self.blocks.pop(0)[1]

    def quote(self, code: str) -> str:
        """Returns a command, a name or an output, which the prose must have as inline code."""
        if f"`{code}`" not in self.prose:
            pytest.fail(f"{self.name}.md does not mention `{code}`")
        self.commands.pop(code, None)
        return code


class Case:
    """The network and the machines of one guide."""

    def __init__(self, binary: Path, lan: Lan, stack: contextlib.ExitStack) -> None:
        self.binary, self.lan, self.stack = binary, lan, stack
        self.machines: list[Machine] = []
        self.latest = ""  # The latest command and its output.

    def add_machine(self, address: str) -> Machine:
        """Returns a new machine on which the package is installed."""
        host = self.lan.add_host()
        host.assign(address)
        host.ip("link delete docker0", "route add default dev eth0")
        machine = self.stack.enter_context(contextlib.closing(Machine(host, f"m{len(self.lan.hosts)}", self.binary)))
        self.machines.append(machine)
        for source, path, mode in FILES:
            machine.write(path, (TOP / source).read_text(), mode)
        self.run(machine, "mkdir -p /run/systemd/system; chmod 750 /etc/rumormq; touch rumormq_1.deb; apt install ./rumormq_1.deb")
        return machine

    def attempt(self, machine: Machine, script: str) -> subprocess.CompletedProcess[str]:
        # A block may have several `users add`, and each needs an input of its own.
        typing = 'rumormq() { if [ "$1 ${2:-}" = "users add" ]; then command rumormq "$@" <<< secret; else command rumormq "$@"; fi; }\n'
        ended = machine.run(typing + script, PATIENCE)
        self.show(f"{machine.name}# {script.strip()}\n{ended.stdout}(exit code {ended.returncode})")
        return ended

    def run(self, machine: Machine, script: str) -> str:
        """Runs a script, which must succeed. Returns its output."""
        if (ended := self.attempt(machine, script)).returncode:
            pytest.fail("a command fails")
        return ended.stdout

    def prints(self, what: str, machine: Machine, script: str, *lines: str) -> None:
        """Checks that a script prints exactly these lines."""
        self.check(what, self.run(machine, script).splitlines() == list(lines))

    def shows(self, what: str, machine: Machine, script: str, pattern: str, count: int = 1) -> None:
        """Repeats a script that changes nothing, until its output has a pattern this many times."""

        def matches() -> bool:
            ended = self.attempt(machine, script)
            return not ended.returncode and len(re.findall(pattern, ended.stdout, re.MULTILINE)) == count

        self.wait(what, matches)

    def view(self, machine: Machine, command: str) -> Any:
        return json.loads(self.run(machine, f"{command} --json"))

    def start(self, machine: Machine, script: str, pattern: str = "^ready ") -> subprocess.Popen[bytes]:
        """Starts a script in another terminal, and waits until its output has a pattern."""
        terminal = machine.open_terminal(script, "/var/log/terminal.log")
        is_ready = lambda: re.search(pattern, terminal_output(machine), re.MULTILINE)
        poll(lambda: is_ready() or terminal.poll() is not None, PATIENCE)
        self.show(f"{machine.name}# {script.strip()}\n{terminal_output(machine)}")
        if not is_ready():
            pytest.fail("a command does not start")
        return terminal

    def wait(self, what: str, holds: Callable[[], Any]) -> None:
        self.check(what, poll(holds, PATIENCE, 0.3))

    def check(self, what: str, holds: Any) -> None:
        assert holds, what

    def show(self, transcript: str) -> None:
        """Prints a command and its output, unless a wait only repeats them."""
        if transcript != self.latest:
            print(transcript, flush=True)
        self.latest = transcript


def home(case: Case, page: Page) -> None:
    machine = case.add_machine("192.168.1.10")
    case.run(machine, page.block())
    case.run(machine, page.block())
    case.run(machine, page.quote("systemctl restart rumormq"))
    case.prints("a message survives a restart", machine, page.block(), page.quote("home/door open"))
    case.run(machine, page.block())
    case.run(machine, "rumormq import backup --check home.backup; mosquitto_pub -u thermostat -P secret -q 1 -t t -n")
    case.shows("the console answers", machine, f"curl -fs {console(page)}", "<title>")
    case.run(machine, page.block())
    keys = dict(re.findall(r"(\w+): (.+)", page.block("yaml")))
    url = keys["server"].replace("//", f"//{keys['user']}:{keys['password']}@")
    case.run(machine, f"mosquitto_pub -L {url}/homeassistant/lamp -q 1 -r -m on")
    read = "mosquitto_sub -u homeassistant -P secret -t homeassistant/lamp -C 1"
    case.prints("the logins of Zigbee2MQTT and Home Assistant work", machine, read, "on")

    plain = case.add_machine("192.168.1.11")
    case.start(plain, page.quote("rumormq run --new-cluster"))
    case.run(plain, "rumormq users add alice")
    case.prints("a node runs without systemd", machine, f"mosquitto_pub -h 192.168.1.11 {ALICE} -t t -n")


def failover(case: Case, page: Page) -> None:
    pair = first, second = start_home(case), case.add_machine("192.168.1.11")
    visitor, floating = case.add_machine("192.168.1.12"), page.quote("192.168.1.250")
    case.run(first, page.quote("rumormq invite > invitation"))
    copy(first, second, "invitation")
    case.run(second, page.block())
    await_members(case, page, *pair)
    setup = page.block()
    for machine in pair:
        machine.write("keepalived.conf", (TOP / "examples/deploy/keepalived/keepalived.conf").read_text())
        case.run(machine, f"mkdir /etc/keepalived\n{setup}")
    holders = lambda: [machine for machine in pair if f" {floating}/" in case.run(machine, page.quote("ip address"))]
    case.wait("one machine has the floating address", lambda: len(holders()) == 1)
    # `stdbuf` has it print each line at once, as on a terminal.
    case.start(visitor, f"stdbuf -oL {page.block()}", "received SUBACK")
    await_settled(case, *pair)
    case.shows("both nodes have the same settings", first, "rumormq status", "differs", 0)
    case.wait("the address stays on one machine", lambda: len(holders()) == 1)
    (holder,) = holders()
    holder.host.unplug()
    survivor = second if holder is first else first
    case.wait("the address moves", lambda: survivor in holders())
    case.run(survivor, f"mosquitto_pub {ALICE} -t home/door -m open")
    case.wait("the client reconnects, and gets its message", lambda: "\nopen\n" in terminal_output(visitor))


def production(case: Case, page: Page) -> None:
    first, _, third = machines = start_production(case, page, 3)
    case.run(first, page.block())
    for machine in machines:
        case.shows(f"{machine.name} has the user", machine, "rumormq users list", r"^alice\b")
    case.run(first, page.block())
    case.run(third, page.quote("systemctl stop rumormq"))
    case.prints("the message is on another node", first, page.block(), page.quote("on"))
    case.run(third, "systemctl start rumormq")
    denied = case.attempt(first, f"mosquitto_pub -h 10.0.0.1 {TLS} {ALICE} -V 5 -t devices/bob/set -n").stdout
    case.check("the access rule denies another user's topic", "Not authorized" in denied)
    case.shows("the console answers", third, f"curl -fs {console(page)}", "<title>")
    third.write("prometheus.yml", job := page.block("yaml"))
    case.run(third, "promtool check config prometheus.yml")
    for url in re.findall(r"url: (.+)", job):
        case.shows(f"{url} lists all nodes", third, f"curl -fs {url}", r'"10\.0\.0\.[123]:18083"', 3)


def sites(case: Case, page: Page) -> None:
    cloud, plant = case.add_machine("10.0.0.1"), case.add_machine("10.1.0.1")
    node = case.start(cloud, start := page.block())
    case.run(cloud, page.block())
    copy(cloud, plant, "invitation")
    case.start(plant, page.block())
    for machine, other in (cloud, "plant"), (plant, "cloud"):
        case.shows(f"the site {other} is listed", machine, page.quote("rumormq sites"), rf"^{other}\b")
    case.run(cloud, page.block())
    case.shows("the plant has the route", plant, page.quote("rumormq routes"), f"^{page.quote('plant/#')}")
    os.killpg(node.pid, signal.SIGINT)
    case.wait("Ctrl-C stops the cloud's node", lambda: case.attempt(cloud, "pidof rumormq").returncode)
    case.run(plant, page.block())
    case.start(cloud, start)
    case.prints("the message arrives after the outage", cloud, page.block(), page.quote("plant/oven 180"))


def poor_networks(case: Case, page: Page) -> None:
    machine = case.add_machine("192.168.1.10")
    case.start(machine, f"touch typed; tail -f typed | {page.block()}", "^The cluster is up")
    case.run(machine, page.block())
    machine.open_terminal(f"stdbuf -oL {page.block()}", "/var/log/office.log")
    vehicle = page.quote("rumormq routes --http 127.0.0.1:18084")
    case.shows("the vehicle has the route", machine, vehicle, f"^{page.quote('fleet/#')}")
    case.run(machine, f"echo {page.quote('cut 2')} >> typed")
    case.wait("the vehicle is out of range", lambda: "node2 is partitioned" in terminal_output(machine))
    case.run(machine, page.block())
    case.wait("the office knows", lambda: "node2@127.0.0.1 is unreachable" in case.run(machine, page.quote("rumormq status")))
    case.run(machine, f"echo {page.quote('heal')} >> typed")
    got = lambda kind: re.findall(rf"(?m)^fleet/truck2/{kind} .*", machine.path("/var/log/office.log").read_text())
    case.wait("all messages arrive", lambda: len(got("log")) >= 200 and page.quote("fleet/truck2/position 200") in got("position"))
    case.check("the log is in order", got("log") == [f"fleet/truck2/log {number + 1}" for number in range(200)])
    case.check("the alarm is ahead of the log", got("(?:alarm|log)")[0] == page.quote("fleet/truck2/alarm fire"))
    # The positions that were sent before the node noticed the cut are not replaced.
    case.check("most positions are replaced", len(got("position")) < 100)
    case.wait("the loss shows", lambda: re.search(r" [1-9]\d* %", case.run(machine, page.quote("rumormq nodes"))))
    for dashboard, panel in re.findall(r"\| (\w+): \*([^*]+)\*", page.prose):
        panels = json.loads((TOP / f"dashboards/grafana/dashboards/{dashboard.lower()}.json").read_text())["panels"]
        case.check(f"{dashboard} has the panel {panel}", panel in (it["title"] for it in panels))


def edge(case: Case, page: Page) -> None:
    (hub,), shop = start_production(case, Page("production"), 1), case.add_machine("10.1.0.1")
    case.run(hub, "rumormq users add alice")
    hub.write(page.quote("grant.toml"), page.block("toml"))
    case.run(hub, page.block())
    copy(hub, shop, page.quote("token"))
    case.start(shop, page.block())
    case.shows("the edge is connected", hub, page.quote("rumormq edges"), r"^shop17 .*\bconnected\b")
    case.run(shop, page.block())
    case.prints("the message reaches the hub", hub, page.block(), page.quote("shops/shop17/sales/till1 9.90"))
    case.run(hub, page.quote("rumormq edges revoke shop17"))
    case.shows("a revoked edge is disconnected", hub, "rumormq edges", r"^shop17 .*\bconnected\b", 0)


def database(case: Case, page: Page) -> None:
    machine = start_home(case)
    case.run(machine, page.block())
    machine.write(page.quote("database.toml"), page.block("toml"))
    case.run(machine, page.block())
    case.shows("the reading is in the table", machine, select := page.block(), rf"farm/barn/air \| {page.quote('21.5')}$")
    case.run(machine, page.block())
    case.wait("a row waits during the outage", lambda: case.view(machine, page.quote("rumormq sinks"))["sinks"][0]["waiting"] == 1)
    case.run(machine, page.quote("systemctl start postgresql"))
    case.shows("both readings are in the table", machine, select, r"farm/barn/air \| 2[12]\.5$", 2)


def work_queue(case: Case, page: Page) -> None:
    machine = start_home(case)
    machine.write(page.quote("queue.toml"), page.block("toml"))
    case.run(machine, page.block())
    queue = lambda: case.view(machine, page.quote("rumormq queues"))["queues"][0]
    case.wait("two jobs wait", lambda: queue()["waiting"] == 2)
    case.prints("a worker gets both", machine, page.block(), page.quote("$jobs/billing/orders/1 tea"), "$jobs/billing/orders/2 coffee")
    page.block("python")  # applications/test_forms.py runs it.
    case.wait("the queue is empty", lambda: queue()["waiting"] == queue()["in_flight"] == 0)
    for option in "show", "retry":
        case.run(machine, page.quote(f"rumormq queues --{option} billing"))


def replay(case: Case, page: Page) -> None:
    machine = start_home(case)
    machine.write(page.quote("history.toml"), page.block("toml"))
    case.run(machine, page.block())
    case.prints("both readings are replayed", machine, page.block(), *(f"$replay/farm/1h/farm/barn/temperature {it}" for it in (18, 19)))
    case.run(machine, page.block())
    case.shows("both are in the CSV file", machine, "cat farm.csv", r"farm/barn/temperature.*\b1[89]\b", 2)
    case.shows("the history is listed", machine, page.quote("rumormq history"), r"^farm\b")


def from_mosquitto(case: Case, page: Page) -> None:
    machine, display = case.add_machine("192.168.1.10"), f"mosquitto_sub {ALICE} -i display -c -t home/door"
    settings = "listener 1883", "password_file /etc/mosquitto/users", "persistence true", "persistence_location /var/lib/mosquitto/"
    machine.write("/etc/mosquitto/mosquitto.conf", "".join(f"{line}\n" for line in settings))
    case.run(machine, "mosquitto_passwd -c -b /etc/mosquitto/users alice secret; chown mosquitto /etc/mosquitto/users")
    case.run(machine, f"install -d -o mosquitto /var/lib/mosquitto; systemctl start mosquitto; {display} -E")
    case.run(machine, f"mosquitto_pub {ALICE} -t home/door -m open; mosquitto_pub {ALICE} -r -t home/mode -m night")
    case.run(machine, page.block())
    case.run(machine, page.block())
    case.prints("the user and the retained message are imported", machine, page.block(), "home/mode night")
    case.shows("the session is listed", machine, page.quote("rumormq clients --config /etc/rumormq/rumormq.toml"), r"^display\b")
    case.prints("the session has its message", machine, f"{display} -C 1", "open")


def backup(case: Case, page: Page) -> None:
    old, new = start_home(case), case.add_machine("192.168.1.11")
    case.run(old, page.block())
    case.run(old, f"mkdir -p /etc/cron.daily /var/backups\n{page.block()}")
    case.run(old, "env -i PATH=$PATH /etc/cron.daily/rumormq-backup; rumormq import backup --check /var/backups/rumormq/*.backup")
    copy(old, new, "cluster.backup")
    old.close()
    case.run(new, page.block())
    case.prints("the user and the retained message are restored", new, page.block(), page.quote("night"))


def maintenance(case: Case, page: Page) -> None:
    first, second, third = start_production(case, setup := Page("production"), 3)
    case.run(first, setup.block())
    gauge = f"{ALICE} -t devices/alice/set"
    case.shows("the third node has the user", third, "rumormq users list", r"^alice\b")
    case.run(third, f"mosquitto_sub {gauge} -i gauge -c -E; mosquitto_pub {gauge} -m on")
    case.run(third, shell := page.block())
    page.quote("rumormq status --check")  # `await_settled` runs it.
    for what in "a restart", "an upgrade":
        before = case.run(third, "pidof rumormq")
        case.run(third, page.block())
        case.check(f"{what} starts a new process", case.run(third, "pidof rumormq") != before)
        await_settled(case, first, second, third)

    name = case.view(third, "rumormq status")["node"]
    third.host.unplug()
    third.close()
    case.shows("the lost node is listed", first, page.quote("rumormq nodes"), rf"^{re.escape(name)} .*\b(dead|down)\b")
    case.run(first, page.block().replace("NAME", name))
    new = case.add_machine("10.0.0.3")
    join_production(case, first, new)
    await_members(case, page, first, second, new)
    case.shows("the lost node is forgotten", first, "rumormq nodes", rf"^{re.escape(name)} ", 0)

    case.run(new, f"mosquitto_sub {gauge} -i meter -c -E; mosquitto_pub {gauge} -m off")
    case.run(new, shell + page.block())
    case.wait("the drained node exits", lambda: case.attempt(new, "systemctl is-active rumormq").returncode)
    await_members(case, page, first, second)
    case.prints("the lost node's session is whole", first, f"mosquitto_sub {gauge} -i gauge -c -C 2", "on", "off")
    case.prints("the drained node's session is whole", first, f"mosquitto_sub {gauge} -i meter -c -C 1", "off")


def grafana(case: Case, page: Page) -> None:
    first, second = case.add_machine("192.168.1.10"), case.add_machine("192.168.1.11")
    case.start(first, "rumormq run --data-dir data --new-cluster")
    case.run(first, "rumormq invite > invitation; mkdir -p dashboards/prometheus")
    copy(first, second, "invitation")
    case.start(second, "rumormq run --data-dir data --invite-file invitation")
    for name in ("prometheus.yml", "rumormq.rules.yml"):
        first.write(f"dashboards/prometheus/{name}", (TOP / "dashboards/prometheus" / name).read_text())
    case.shows("both nodes are listed", first, "curl http://127.0.0.1:18083/api/v1/prometheus/targets", '"targets"', 2)
    case.start(first, page.block(), "Server is ready")
    query = f"curl -fs {page.quote('http://127.0.0.1:9090')}/api/v1/query?query=rumormq_converged"
    case.shows("Prometheus has both nodes", first, query, '"instance"', 2)
    case.check("the dashboard exists", (TOP / page.quote("dashboards/grafana/dashboards/convergence.json")).exists())


def troubleshooting(case: Case, page: Page) -> None:
    """Checks that a healthy cluster accepts each command, with real names for the placeholders."""
    machine, _ = start_production(case, Page("production"), 2)
    machine.write("/usr/local/sbin/journalctl", '#!/bin/sh\n[ "$1" = -u ] && cat "/var/log/$2.log"\n', 0o755)
    machine.write("c.toml", '[[sink]]\nname = "a"\ntopics = ["in"]\nrepublish = "out"\n[[queue]]\nname = "a"\nfilter = "jobs"\n')
    case.run(machine, "rumormq users add alice; rumormq apply c.toml")
    case.run(machine, f"mosquitto_sub {ALICE} -i gauge-7 -c -t 'plant/#' -E")
    revision = re.findall(r"\b[0-9a-f]{16}\b", case.run(machine, "rumormq revisions"))[0]
    values = {"--revision ID": f"--revision {revision}", "ID": "gauge-7", "NAME": "a"}
    publish = f"mosquitto_pub {ALICE} -i gauge-7 -c -t plant/1 -m on; cat /var/log/terminal.log"
    lines = [line for _ in range(len(page.blocks)) for line in page.block().replace("\\\n", "").splitlines() if line]
    for line in [*lines, *map(page.quote, list(page.commands))]:
        written = line.partition(" #")[0].strip()
        command = re.sub(rf"(?<= )({'|'.join(values)})\b", lambda placeholder: values[placeholder[0]], written)
        if re.match("rumormq (apply|check --data-dir|edges add|forget|kick|top)", command):
            # These need a fault or a terminal, or are only named. The parser still refuses a wrong word before `--help`.
            case.run(machine, f"{command} --help")
        elif command.startswith("rumormq trace"):
            trace = case.start(machine, f". /run/shell; {command}", ".")
            case.wait(f"`{written}` shows a publish", lambda: re.search(r"(?m)^\d.*plant/1", case.run(machine, publish)))
            os.killpg(trace.pid, signal.SIGKILL)
        else:
            case.run(machine, command)
    case.check("all commands are accepted", lines)


def start_home(case: Case) -> Machine:
    """Returns a machine after step 1 of home.md."""
    machine = case.add_machine("192.168.1.10")
    case.run(machine, Page("home").block())
    return machine


def start_production(case: Case, page: Page, count: int) -> list[Machine]:
    """Follows steps 1 and 2 of production.md with this many machines."""
    first, *others = machines = [case.add_machine(f"10.0.0.{number + 1}") for number in range(count)]
    case.run(first, page.block())
    case.run(first, page.block())
    first.write(page.quote("rumormq.toml"), page.block("toml"))
    case.run(first, page.block())
    case.run(first, page.block())
    page.block()  # `join_production` runs this block.
    for machine in others:
        join_production(case, first, machine)
    await_members(case, page, *machines)
    return machines


def join_production(case: Case, first: Machine, machine: Machine) -> None:
    """Follows step 2 of production.md on a further machine."""
    _, _, _, install, _, join, *_ = (code for _, code in Page("production").blocks)
    copy(first, machine, "rumormq.toml", "http-token", "node.pem", "node.key", "invitation")
    case.run(machine, install)
    case.run(machine, join)


def await_members(case: Case, page: Page, *machines: Machine) -> None:
    alive = lambda machine: len(re.findall(r"(?m)^\S+ +alive\b", case.run(machine, page.quote("rumormq nodes"))))
    names = ", ".join(machine.name for machine in machines)
    case.wait(f"the live nodes are {names}", lambda: all(alive(machine) == len(machines) for machine in machines))


def await_settled(case: Case, *machines: Machine) -> None:
    for machine in machines:
        script = "rumormq status --check && curl -fs 127.0.0.1:18083/metrics | grep session_copies"
        case.shows(f"{machine.name} has converged, with a replica", machine, script, "^(converged +yes|rumormq_session_copies 2)$", 2)


def copy(source: Machine, target: Machine, *names: str) -> None:
    for name in names:
        target.path(name).write_bytes(source.path(name).read_bytes())


def console(page: Page) -> str:
    return re.findall(r"<(http://[^>]+)>", page.prose)[0]


def terminal_output(machine: Machine) -> str:
    return machine.path("/var/log/terminal.log").read_text()


# The slow guides are first.
GUIDES: dict[str, Callable[[Case, Page], None]] = {
    "maintenance": maintenance,
    "failover": failover,
    "production": production,
    "poor-networks": poor_networks,
    "troubleshooting": troubleshooting,
    "sites": sites,
    "database": database,
    "edge": edge,
    "grafana": grafana,
    "home": home,
    "from-mosquitto": from_mosquitto,
    "backup": backup,
    "work-queue": work_queue,
    "replay": replay,
}
NEEDS = {
    "maintenance": ["openssl"],
    "failover": ["keepalived"],
    "production": ["openssl", "promtool"],
    "troubleshooting": ["openssl"],
    "database": ["psql", "pg_ctlcluster"],
    "edge": ["openssl"],
    "grafana": ["prometheus"],
    "from-mosquitto": ["mosquitto"],
}
NAMES = dict.fromkeys([*GUIDES, *sorted(page.stem for page in TOP.glob("docs/guides/*.md"))])


@pytest.mark.parametrize("name", [pytest.param(name, marks=pytest.mark.needs(*NEEDS.get(name, []))) for name in NAMES])
def test_guide(binary, directory, lan, stack, name):
    assert name in GUIDES, "this file has no function for the guide"
    case, page = Case(binary, lan, stack), Page(name)
    try:
        GUIDES[name](case, page)
    finally:
        # The files of a machine end with it.
        for machine in case.machines:
            if machine.process.poll() is None:
                for log in machine.path("/var/log").glob("*.log"):
                    (directory / f"{machine.name}-{log.name}").write_bytes(log.read_bytes())
    assert not page.blocks and not page.commands, "the test uses all code blocks and inline commands"
