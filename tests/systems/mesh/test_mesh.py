"""Checks that any connected network delivers: real nodes, each in a network namespace, while links break and lose packets.

Nodes have default settings, a cookie and data directories. Each node reaches only its neighbours, and joins one of them.
Clients lose no packets.
"""

import contextlib
import os
import random
import re
import subprocess
import time
from collections.abc import Iterable
from datetime import datetime
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
from kit.device import Device
from kit.hosted import HostedCluster, HostedNode
from kit.mqtt import Client
from kit.network import Link, Network, chain, full_mesh, grid, ring
from kit.nodes import poll
from kit.stream import Stream

pytestmark = [pytest.mark.timed, pytest.mark.needs("root", "ip", "iptables")]

# The promises, in seconds: traffic takes another path, a lossy link changes to QUIC, and a silent node is taken for dead.
REROUTE, DEATH = 5, 3
# Seconds. At 30 % loss, a handshake's time is a matter of chance; the simulator checks the usual 2 s with fixed seeds.
CHANGE_TO_QUIC = 15
# Seconds after which a message that is owed counts as lost.
PATIENCE = 10
# The messages that wait for a client while it moves.
QUEUED = 5


class Case:
    """The network, the nodes and the clients of one case, and its verdicts."""

    def __init__(self, binary, directory, stack, make_network, check, seed) -> None:
        self.binary, self.directory, self.stack, self.make_network, self.check = binary, directory, stack, make_network, check
        self.chance, self.began = random.Random(seed), time.monotonic()
        self.streams: list[Stream] = []
        self.devices = 0

    def set_up(self, links: list[Link], binary: Path | None = None, **settings: Any) -> None:
        """Makes the network with these settings, and nodes that do not run yet."""
        self.network = self.make_network(links, **settings)
        self.cluster = HostedCluster(binary or self.binary, self.network, self.directory)
        self.stack.callback(self.cluster.close)
        self.nodes, self.hosts = self.cluster.nodes, self.network.hosts

    def start(self, pairs: Iterable[Link], **load: Any) -> None:
        """Starts the nodes, and streams with QoS 1 and 2 from the first node of each pair to the second."""
        self.cluster.start()
        self.say(f"{len(self.nodes)} nodes have formed a cluster")
        for source, to in pairs:
            for qos in (1, 2):
                stream = Stream(self.connect(source), self.connect(to), f"stream/{source}/{to}/{qos}", qos)
                self.streams.append(self.stack.enter_context(contextlib.closing(stream)))
        for stream in self.streams:
            stream.start(**load)
        self.check("messages flow before the first fault", self.await_flow())

    def connect(self, number: int, is_persistent: bool = True) -> Device:
        self.devices += 1
        device = Device(f"client-{self.devices}", is_persistent)
        self.stack.callback(device.close)
        device.connect(self.hosts[number])
        return device

    def await_flow(self) -> bool:
        """Waits until each stream has delivered a message that is published from now on."""
        marks = [(stream.subscriber, stream.published) for stream in self.streams]
        return bool(poll(lambda: all(max(device.numbers(), default=-1) >= mark for device, mark in marks), PATIENCE))

    def check_gap(self, what: str, since: float = 0) -> None:
        gap = max(stream.longest_gap(since) for stream in self.streams)
        self.check(f"{what} within {REROUTE} s", gap <= REROUTE, f"the longest gap is {gap:.2f} s")

    def check_streams(self, seconds: float = PATIENCE) -> None:
        """Stops the publishers, and checks what has arrived after at most this time."""
        for stream in self.streams:
            stream.close()
        poll(lambda: all(stream.is_complete() for stream in self.streams), seconds)
        time.sleep(0.3)  # A duplicate may follow.
        for qos, promise in [(1, "every QoS 1 message arrives"), (2, "every QoS 2 message arrives once and in order")]:
            counts = [stream.count() for stream in self.streams if stream.qos == qos]
            sent, unacknowledged, lost, twice, late = map(sum, zip(*counts, strict=True))
            figures = f"{sent} sent, {unacknowledged} unacknowledged, {lost} missing, {twice} twice, {late} out of order"
            self.check(promise, sent > 0 and not (unacknowledged or lost or qos == 2 and (twice or late)), figures)
        if ended := [node.name for node in self.nodes if node.process.poll() is not None]:
            self.check("all nodes still run", False, f"{', '.join(ended)} ended")
        if reconnects := sum(stream.reconnects for stream in self.streams):
            self.say(f"clients have reconnected {reconnects} times")

    def transports(self) -> dict[Link, tuple[str, float]]:
        """Returns the transport and the time of the latest link that each node has logged for each peer."""
        latest = {}
        for number, node in enumerate(self.nodes):
            for line in node.logged():
                if "link up" in line and (peer := re.search(r'peer="?n(\d+)@', line)):
                    transport = "quic" if re.search(r'transport="?quic', line) else "tcp"
                    latest[number, int(peer[1])] = transport, datetime.fromisoformat(line.split()[0]).timestamp()
        return latest

    def check_transport(self, what: str, transport: str, since: float, seconds: float) -> None:
        """Checks that both ends of all links have this transport at most `seconds` after `since`, a time of day."""
        ends = 2 * len(self.network.links)
        times = lambda: [at for used, at in self.transports().values() if used == transport]
        poll(lambda: len(times()) == ends, seconds + 3, 0.1)
        changes = times()
        took = max([since, *changes]) - since
        figures = f"{len(changes)} of {ends} ends" + (f", the last after {took:.2f} s" if changes else "")
        self.check(what, len(changes) == ends and took <= seconds, figures)

    def say(self, what: str) -> None:
        print(f"  {time.monotonic() - self.began:5.1f} s: {what}", flush=True)


class Roamer:
    """A client with a persistent session, which moves between two nodes while messages wait for it."""

    def __init__(self, case: Case, here: int, there: int) -> None:
        self.case, self.here, self.there, self.published = case, here, there, 0
        self.device = case.connect(here)
        self.device.subscribe("roamer", 1)
        self.publishers = [case.connect(here), case.connect(there)]

    def leave(self) -> None:
        """Disconnects the client, and has publishers on both nodes queue messages for it."""
        self.device.close()
        self.queued = set(range(self.published, self.published + QUEUED))
        self.published += QUEUED
        for number in sorted(self.queued):
            self.publishers[number % 2].publish("roamer", number, 1)
        poll(lambda: not any(publisher.in_flight for publisher in self.publishers), PATIENCE)

    def arrive(self, when: str) -> None:
        """Connects the client to the other node, and checks its session."""
        self.here, self.there, began = self.there, self.here, time.monotonic()
        is_present = self.device.connect(self.case.hosts[self.here])
        poll(lambda: self.queued <= set(self.device.numbers()), PATIENCE, 0.01)
        arrived = len(self.queued & set(self.device.numbers()))
        figures = f"Session Present {is_present:d}, {arrived} of {QUEUED} messages after {time.monotonic() - began:.2f} s"
        self.case.check(f"a session follows from n{self.there} to n{self.here} {when}", is_present and arrived == QUEUED, figures)


@pytest.fixture
def case(binary, directory, stack, make_network, check, seed):
    return Case(binary, directory, stack, make_network, check, seed)


@pytest.mark.parametrize(
    "links",
    [
        pytest.param(full_mesh(4), id="full"),
        # These need an optimised build.
        pytest.param(chain(8), id="chain", marks=pytest.mark.long),
        pytest.param(ring(8), id="ring", marks=pytest.mark.long),
        pytest.param(grid(4), id="grid", marks=pytest.mark.long),
    ],
)
def test_breaking_links(links: list[Link], case: Case) -> None:
    """Breaks and repairs links between the first node and the node that is farthest from it."""
    case.set_up(links)
    hops = distances(case.network)
    far = max(hops, key=lambda number: (hops[number], number))
    case.start([(0, far), (far, 0)])
    check_suback(case, 0, far, "before the first fault")
    roamer = Roamer(case, 0, far)
    roamer.leave()
    roamer.arrive("before the first fault")
    # Every path between the two ends has one of the links that lead from one distance to the next.
    layers = [[link for link in links if {hops[end] for end in link} == {at, at + 1}] for at in range(hops[far])]
    if len(layers[0]) == 1:
        for layer in case.chance.sample(layers, 2):
            roamer.leave()
            case.network.set(broken=layer)
            case.say(f"a partition at {names(layer)}")
            time.sleep(case.chance.uniform(2, 5))
            repair(case, layer)
            roamer.arrive("after a partition")
            check_suback(case, roamer.here, roamer.there, "after a partition")
    else:
        # One link of a layer stays, and then another one. So at least the second break hits the path of the traffic.
        layer = case.chance.choice(layers)
        for kept in case.chance.sample(layer, 2):
            broken = [link for link in layer if link != kept]
            roamer.leave()
            case.network.set(broken=broken)
            case.say(f"broken: {names(broken)}")
            roamer.arrive("right after a break")
            case.await_flow()
            check_suback(case, roamer.here, roamer.there, "during a break")
            time.sleep(case.chance.uniform(0.5, 2))
            repair(case, broken)
        case.check_gap("traffic takes another path")
    case.check_streams()
    check_commands(case)


def repair(case: Case, links: list[Link]) -> None:
    """Ends all faults, and waits until the nodes use these links again."""
    case.network.set()
    began, ends = time.monotonic(), [(case.nodes[a], case.nodes[b]) for link in links for a, b in permutations(link)]
    is_direct = poll(lambda: all(a.members().get(b.full_name, {}).get("link") == "direct" for a, b in ends), 2 * PATIENCE, 0.1)
    flows = case.await_flow()
    figures = f"links {'are' if is_direct else 'are not'} direct, and messages {'flow' if flows else 'do not flow'}"
    case.check("repaired links return", is_direct and flows, f"{figures} after {time.monotonic() - began:.2f} s")


def check_suback(case: Case, here: int, there: int, when: str) -> None:
    subscriber, publisher = case.connect(here, is_persistent=False), case.connect(there, is_persistent=False)
    count, slowest = 5, 0.0
    for number in range(count):
        began = time.monotonic()
        subscriber.subscribe(f"{subscriber.name}/{number}", 1)
        publisher.publish(f"{subscriber.name}/{number}", number, 1)
        slowest = max(slowest, time.monotonic() - began)
    poll(lambda: len(set(subscriber.numbers())) == count, PATIENCE)
    arrived = len(set(subscriber.numbers()))
    figures = f"{arrived} of {count} from n{there} to n{here}, the slowest SUBACK after {1000 * slowest:.0f} ms"
    case.check(f"SUBACK means routed {when}", arrived == count, figures)


def check_commands(case: Case) -> None:
    end, count = case.nodes[0], len(case.nodes)
    listed = end.command("nodes")
    rows = [line.split() for line in listed.stdout.splitlines()]
    alive = sum(any(node.full_name in row[:1] and "alive" in row for row in rows) for node in case.nodes)
    case.check("`rumormq nodes` lists all members", not listed.returncode and alive == count, f"{alive} of {count} alive")
    witnesses = [case.connect(number) for number in range(count)]
    exported = end.command("export", str(backup := case.directory / "backup"), seconds=30)
    saved = backup.read_text() if backup.exists() else ""
    found = sum(f'"{witness.name}"' in saved for witness in witnesses)
    error = f": {exported.stderr.strip().splitlines()[:1]}" if exported.returncode else ""
    case.check("`rumormq export` has the sessions of all nodes", not error and found == count, f"{found} of {count}{error}")


@pytest.mark.parametrize(
    ("has_tls", "settings"),
    [
        pytest.param(False, {}, id="plain"),
        pytest.param(True, {}, id="tls", marks=pytest.mark.needs("openssl")),
        pytest.param(False, {"mtu": 1280}, id="mtu"),
        pytest.param(False, {"mtu": 1280, "has_ipv6": True}, id="ipv6", marks=pytest.mark.needs("ip6tables")),
    ],
)
def test_heavy_loss(case: Case, has_tls: bool, settings: dict[str, Any]) -> None:
    """Loses 30 % of the packets between three nodes, until all messages have arrived."""
    case.set_up(full_mesh(3), **settings)
    if "mtu" in settings:
        case.network.drop_fragments()
    if has_tls:
        issue_certificates(case)
    start_losing(case)
    time.sleep(3)
    case.say(f"the longest gap is {max(stream.longest_gap(0) for stream in case.streams):.2f} s")
    case.check_streams()


def start_losing(case: Case) -> None:
    case.start([(0, 1), (1, 2), (2, 0)])
    case.network.set(loss=0.3)
    case.check_transport(f"at 30 % loss, links change to QUIC within {CHANGE_TO_QUIC} s", "quic", time.time(), CHANGE_TO_QUIC)


@pytest.mark.parametrize("deaf", [[0, 1, 2], [0]], ids=["blocked", "one-way"])
def test_without_udp(deaf: list[int], case: Case) -> None:
    """Lets no datagram reach these nodes, while loss makes QUIC look better."""
    case.set_up(full_mesh(3))
    case.network.set(no_udp_to=deaf)
    case.start([(0, 1), (1, 2), (2, 0)])
    case.network.set(no_udp_to=deaf, loss=0.1)
    time.sleep(3)
    case.check("messages flow at 10 % loss", case.await_flow())
    case.network.set(no_udp_to=deaf)
    used = [transport for link, (transport, _) in case.transports().items() if set(link) & set(deaf)]
    case.check("links without UDP use TCP", set(used) == {"tcp"}, f"{used.count('tcp')} of {len(used)} ends")
    case.check_streams()


def test_udp_stops(case: Case) -> None:
    """Blocks UDP when the links have changed to QUIC."""
    case.set_up(full_mesh(3))
    start_losing(case)
    case.network.set(no_udp_to=range(3))
    blocked = time.monotonic()
    case.check_transport("TCP takes over when UDP is blocked", "tcp", time.time(), REROUTE)
    case.await_flow()
    case.check_gap("traffic goes on", blocked)
    case.check_streams()


def test_one_way(case: Case) -> None:
    """Has a link of a ring work in one direction only, so that the way between two neighbours has four hops."""
    case.set_up(ring(5))
    case.start([(0, 1), (1, 0)])
    case.network.set(one_way=[(0, 1)])
    case.await_flow()
    check_suback(case, 0, 1, "beside a one-way link")
    check_suback(case, 1, 0, "beside a one-way link")
    repair(case, [(0, 1)])
    case.check_gap("traffic takes another path")
    case.check_streams()


@pytest.mark.long
@pytest.mark.parametrize("direct", [[(0, 2)], [(2, 0)], [(0, 2), (2, 0)]], ids=["from-origin", "to-origin", "both"])
@pytest.mark.parametrize("relay", [[(1, 0)], [(0, 1), (1, 0)]], ids=["to-relay", "both"])
def test_a_relay_breaks_as_the_direct_link_returns(direct: list[Link], relay: list[Link], case: Case) -> None:
    """Has the origin use its link while the destination still answers through a broken relay. One message fills a new window."""
    case.set_up(full_mesh(3))
    for node in case.nodes:
        node.flags += ("--fsync=always",)  # Otherwise the next sync mostly repeats a lost acknowledgement.
    case.start([(2, 0)], rate=10, sizes=[70_000])
    for _ in range(7):
        case.network.set(one_way=direct)
        time.sleep(case.chance.uniform(1, 2.5))
        case.network.set(one_way=direct + relay)
        time.sleep(case.chance.uniform(0, 1.2))
        case.network.set(one_way=relay)
        case.check("traffic goes on over the link", case.await_flow() and case.await_flow())
        case.network.set()
        time.sleep(2)
    case.check_streams()


def test_thin_link(case: Case) -> None:
    """Has retained messages cross a link of 1 Mbit/s after a partition. That takes longer than a request waits for its answer."""
    case.set_up(chain(4))
    case.start([(0, 3)])
    case.network.limit(2, 1_000_000, 0.2)
    case.network.set(broken=[(1, 2)])
    # Otherwise a fast machine heals the link before it has broken, and TCP repeats what it had sent at the rate of a LAN.
    case.check("both sides see the partition", poll(lambda: all(deaths([node]) >= 2 for node in case.nodes), PATIENCE, 0.1))
    with case.hosts[0].entered(), contextlib.closing(Client(1883, case.hosts[0].address, PATIENCE).connect()) as publisher:
        for stream in case.streams:
            stream.close()
        publisher.publish([(f"retained/{number}", os.urandom(1000)) for number in range(500)], retain=True)
    before = case.hosts[2].received_bytes()
    case.network.set()
    poll(lambda: sum(case.nodes[3].samples("retained_messages", PATIENCE)) >= 500, 4 * PATIENCE, 0.5)
    carried = case.hosts[2].received_bytes() - before
    case.check("500 kB cross a thin link about once", 500_000 < carried < 1_250_000, f"{carried / 1000:.0f} kB")
    case.check_streams()


@pytest.mark.parametrize("links", [full_mesh(3), chain(3)], ids=["full", "chain"])
def test_upgrade(links: list[Link], case: Case, released: Path) -> None:
    """Upgrades a cluster of the previous release node by node under traffic, with no loss and no false death."""
    case.set_up(links, released)
    case.start([(0, 2), (2, 0), (1, 0)])
    for node in case.chance.sample(case.nodes, 3):
        others = [other for other in case.nodes if other is not node]
        before = deaths(others)
        node.process.terminate()
        status = node.process.wait(60)
        node.binary = case.binary
        node.start()
        case.cluster.await_formed()
        if links == chain(3) and node is case.nodes[1]:
            before = deaths(others)  # Without the middle node, the ends were in a partition.
        case.check(f"messages flow after the upgrade of {node.name}", case.await_flow() and not status, f"exit code {status}")
        time.sleep(DEATH)
        false = deaths(case.nodes) - before
        case.check("no node is taken for dead", not false, f"{false} deaths")
    case.check_streams()


def deaths(nodes: list[HostedNode]) -> int:
    return sum(node.deaths() for node in nodes)


def issue_certificates(case: Case) -> None:
    def issue(name: str, words: str = "") -> None:
        common = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        command = f"{common} -subj /CN={name} -keyout {name}.key -out {name}.pem {words}"
        subprocess.run(command.split(), cwd=case.directory, check=True, capture_output=True)

    issue("ca")
    for node in case.nodes:
        issue(node.name, f"-CA ca.pem -CAkey ca.key -addext subjectAltName=IP:{node.host} -addext basicConstraints=CA:FALSE")
        files = {"ca": "ca.pem", "certificate": f"{node.name}.pem", "key": f"{node.name}.key"}
        node.flags += tuple(f"--cluster-tls-{kind}-file={case.directory / file}" for kind, file in files.items())


def distances(network: Network) -> dict[int, int]:
    """Returns the hops from the first host to each host."""
    hops, reached = {0: 0}, [0]
    for number in reached:
        for other in network.neighbours(number):
            if other not in hops:
                hops[other] = hops[number] + 1
                reached.append(other)
    return hops


def names(links: list[Link]) -> str:
    return ", ".join(f"n{one}-n{other}" for one, other in links)
