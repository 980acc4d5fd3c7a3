"""Checks that nodes start with one command and work on any address: real nodes, each in a network namespace.

Nodes have default settings. All machines have the same host name, and 172.17.0.1 on an interface that leads nowhere.
"""

import base64
import contextlib
import hashlib
import json
import os
import re
import signal
import socket
import struct
import tempfile
import time
from collections.abc import Callable
from functools import partial
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
from kit.device import Device
from kit.lan import Capture, Lan, LanHost, LanNode, start_process
from kit.mqtt import CONNACK, Client, ThreadedClient, connect_packet, read_packet
from kit.network import Line
from kit.nodes import listens, poll
from kit.stream import Stream
from paho.mqtt import client as paho

pytestmark = [pytest.mark.timed, pytest.mark.needs("root", "ip", "iptables")]

TOP = Path(__file__).resolve().parents[3]
# The promises, in seconds: links are direct after a change of addresses, and a client of the floating address is back.
RELINK, FAILOVER = 15, 10
# Seconds after which any other wait fails.
PATIENCE = 30
# The messages a second from each node to each other node.
RATE = 10
LOGIN = ("alice", "secret")
# The address in examples/deploy/keepalived.
FLOATING = "192.168.1.250"
# The return codes of CONNACK for a bad login and for a client that is not authorised.
REFUSALS = {4, 5}


class Case:
    """The network, the nodes and the clients of one case, and its verdicts."""

    def __init__(self, binary: Path, directory: Path, stack: contextlib.ExitStack, lan: Lan, check: Callable[..., None]) -> None:
        self.binary, self.directory, self.stack, self.lan, self.check = binary, directory, stack, lan, check
        self.began, self.devices = time.monotonic(), 0

    def own(self, part: Any) -> Any:
        """Returns the part, and closes it at the end of the case."""
        return self.stack.enter_context(contextlib.closing(part))

    def add_node(self) -> LanNode:
        """Returns a node that does not run yet, on a new host."""
        host = self.lan.add_host()
        node = LanNode(self.binary, host, self.directory / f"n{len(self.lan.hosts)}")
        self.stack.callback(node.end)
        return node

    def start_cluster(self, count: int) -> list[LanNode]:
        """Starts a new cluster without users. Each node invites the next."""
        nodes = [self.add_node()]
        nodes[0].start("--new-cluster")
        await_formed(nodes)
        while len(nodes) < count:
            invite(nodes, self.add_node())
        return nodes

    def connect(self, node: LanNode) -> Device:
        """Connects a client with a persistent session and a will to a node's loopback address."""
        self.devices += 1
        device = self.own(Device(f"client-{self.devices}"))
        device.login, device.will, device.uses_loopback = LOGIN, f"will/{device.name}", True
        device.connect(node.namespace)
        return device

    def check_quiet(self, promise: str, nodes: list[LanNode]) -> None:
        lines = [line for node in nodes for line in node.logged() if re.search(r"\b(WARN|ERROR)\b|^warning", line)]
        # The cases cause refusals on purpose, and a busy machine causes pauses.
        lines = [line for line in lines if "client refused" not in line and "this node was paused" not in line]
        self.check(promise, not lines, "; ".join([f"{len(lines)} warnings", *lines[:3]]))


@pytest.fixture
def case(binary, directory, stack, lan, check):
    return Case(binary, directory, stack, lan, check)


def test_four_commands(case: Case) -> None:
    """Makes a cluster with the commands of the README, and destroys a machine."""
    nodes, visitor = case.start_cluster(3), case.lan.add_host()
    names, addresses = sorted(nodes[0].members()), [node.namespace.address for node in nodes]
    case.check("three nodes form a cluster", len(names) == 3, f"{', '.join(names)} after {time.monotonic() - case.began:.1f} s")
    codes = lambda login: {return_code(visitor, address, login) for address in addresses}
    case.check("no client gets in before there is a user", codes(None) | codes(LOGIN) <= REFUSALS)
    add_user(nodes)
    case.check("the user gets in from another machine", codes(LOGIN) == {0})
    case.check("an anonymous client and a wrong password are refused", codes(None) | codes((LOGIN[0], "wrong")) <= REFUSALS)
    with visitor.entered():
        case.check("the API stays on loopback", not any(listens(18083, address) for address in addresses))
    case.check_quiet("the nodes warn only of the refused clients", nodes)

    sleeper, publisher = case.connect(nodes[0]), case.connect(nodes[0])
    sleeper.subscribe("door", 1)
    sleeper.close()
    for number in range(20):
        publisher.publish("door", number, 1)
    wait("the messages are acknowledged", lambda: not publisher.in_flight)
    nodes[0].cut_power()
    cut, is_present = time.monotonic(), sleeper.connect(nodes[2].namespace)
    is_whole = poll(lambda: set(sleeper.numbers()) == publisher.acknowledged, PATIENCE)
    figures = f"Session Present {is_present:d}, {len(set(sleeper.numbers()))} of 20 messages after {time.monotonic() - cut:.1f} s"
    case.check("a persistent session survives the loss of its machine", is_present and is_whole, figures)


@pytest.mark.parametrize("lan", ["ipv4", "ipv6"], indirect=True)
def test_moves(case: Case) -> None:
    """Changes addresses under traffic: one by one, all at once, and while all nodes are down."""
    nodes = case.start_cluster(3)
    add_user(nodes)
    watchers = [watch_wills(node) for node in nodes]
    streams = [
        case.own(Stream(case.connect(source), case.connect(to), f"{source.name}/{to.name}", 1 + number % 2))
        for number, (source, to) in enumerate(permutations(nodes, 2))
    ]
    for stream in streams:
        stream.start(RATE)
    wait("messages flow", lambda: flows_directly(nodes, streams))
    incarnations = lambda: {(name, it["incarnation"]) for node in nodes for name, it in node.members().items()}
    before = incarnations()

    def check_links(when: str, since: float) -> None:
        works, took = poll(lambda: flows_directly(nodes, streams), 3 * RELINK, 0.2), time.monotonic() - since
        states = [[f"{it['state']} {it['link']}" for it in node.members().values()] for node in nodes]
        waiting = {it.topic: it.count() for it in streams if it.longest_gap(since) > RELINK}
        figures = f"{took:.1f} s" if works else f"not after {took:.1f} s: {states}, formed: {has_formed(nodes)}, waiting: {waiting}"
        case.check(f"direct links work within {RELINK} s {when}", works and took <= RELINK, figures)
        if not works:
            raise TimeoutError("the further changes need working links")

    for when, leases in [
        ("after n1 gets a new address", {0: 11}),
        ("after n2 gets the former address of n1", {1: 1}),
        ("after n3 gets a new address", {2: 13}),
        ("after all get new addresses at once", {0: 21, 1: 22, 2: 23}),
        ("after all exchange their addresses", {0: 22, 1: 23, 2: 21}),
    ]:
        began = time.monotonic()
        for index, number in leases.items():
            nodes[index].namespace.lease(number)
        check_links(when, began)
    case.check("no node begins a new incarnation", incarnations() == before)
    # This will shows that the watchers see wills.
    control = case.connect(nodes[0])
    control.abort()
    poll(lambda: all((control.will.encode(), b"offline") in it.pairs for it in watchers), PATIENCE)
    wills = {topic.decode() for watcher in watchers for topic, _ in watcher.pairs}
    case.check("no will is published", wills == {control.will}, f"{len(wills - {control.will})} wills")
    ended = sum(stream.reconnects for stream in streams) + sum(not watcher.is_open for watcher in watchers)
    case.check("no client is disconnected", not ended, f"{ended} disconnections")
    errors = [line for node in nodes for line in node.logged() if " ERROR " in line]
    case.check("no node logs an error", not errors, "; ".join(errors[:3]))

    for node in nodes:
        node.process.kill()
    for number, node in enumerate(nodes, 31):
        node.end()
        node.namespace.lease(number)
    # A publisher repeats these, and another node may have had them: see "Duplicates and ordering" in docs/reference/delivery.md.
    interrupted = [set(range(stream.published)) - stream.publisher.acknowledged for stream in streams]
    began = time.monotonic()
    for node in nodes:
        node.start()
    check_links("after all start with new addresses", began)

    for stream in streams:
        stream.close()
    poll(lambda: all(stream.is_complete() for stream in streams), PATIENCE)
    sent, unacknowledged, lost, _, _ = map(sum, zip(*(stream.count() for stream in streams), strict=True))
    repeats = [(stream.repeated(), cut) for stream, cut in zip(streams, interrupted, strict=True) if stream.qos == 2]
    twice, resent = sum(len(repeated - cut) for repeated, cut in repeats), sum(len(repeated & cut) for repeated, cut in repeats)
    figures = f"{sent} sent, {unacknowledged} unacknowledged, {lost} missing, {twice} twice with QoS 2"
    figures += f", and {resent} whose node was killed before its PUBREC"
    case.check("every message arrives", not (unacknowledged or lost or twice), figures)


def test_docking(case: Case) -> None:
    """Lets a vehicle with a cable and a radio leave its dock and return, twice."""
    nodes = office, vehicle = case.start_cluster(2)
    add_user(nodes)
    radio = case.own(Line([node.namespace.open_tap("radio") for node in nodes]))
    radio.set(round_trip=0.04, bits=150e3)
    for number, node in enumerate(nodes, 1):
        node.namespace.ip("link set radio addrgenmode none", f"address add 10.9.0.{number}/24 dev radio", "link set radio up")
    watcher, stream = watch_wills(office), case.own(Stream(case.connect(vehicle), case.connect(office), "position", 1))
    stream.start(RATE)
    time.sleep(3)

    def uses(is_radio: bool) -> bool:
        before, mark = radio.total(), stream.published
        arrives = poll(lambda: mark + RATE // 2 in stream.subscriber.numbers(), 1)
        return bool(arrives) and is_radio == (radio.total() - before > 500)

    case.check("a link stays on the cable when a radio appears", uses(is_radio=False))
    for is_away in [True, False, True, False]:
        case.lan.switch.ip(f"link set {vehicle.namespace.port} {'down' if is_away else 'up'}")
        began = time.monotonic()
        works, took = poll(partial(uses, is_away), PATIENCE), time.monotonic() - began
        case.check(f"messages take the {'radio' if is_away else 'cable'} within {RELINK} s", works and took <= RELINK, f"{took:.1f} s")
        time.sleep(5)
    stream.close()
    case.check("every message arrives", poll(stream.is_complete, PATIENCE), str(stream.count()))
    case.check("no will is published", not watcher.pairs)


def flows_directly(nodes: list[LanNode], streams: list[Stream]) -> bool:
    """Returns whether each stream delivers a new message while no node relays. The nodes' views alone may be stale."""
    if not has_formed(nodes):
        return False
    relayed = lambda: [re.findall(rb"\nrumormq_(?:forward_relayed|relay_passed)_total.*", node.fetch("/metrics", PATIENCE)) for node in nodes]
    before, marks = relayed(), [(stream.subscriber, stream.published) for stream in streams]
    flows = poll(lambda: all(max(device.numbers(), default=-1) > mark for device, mark in marks), 2)
    return flows and all(before) and relayed() == before and has_formed(nodes)


def watch_wills(node: LanNode) -> ThreadedClient:
    with node.namespace.entered():
        watcher = ThreadedClient(node.mqtt, node.host)
    watcher.exchange(connect_packet("", login=LOGIN), CONNACK)
    watcher.subscribe("will/#")
    return watcher


def test_two_clusters(case: Case) -> None:
    """Runs two clusters with the same name on one network, and restarts each at the addresses of the other."""
    clusters = [case.start_cluster(2), case.start_cluster(2)]
    nodes = [node for cluster in clusters for node in cluster]
    members = [set(node.members()) for node in nodes]
    answering = browse(case, "_rumormq", nodes, len(nodes))
    case.check("all nodes answer by mDNS", answering == nodes, f"{len(answering)} of {len(nodes)}")
    case.check_quiet("no node warns of the other cluster", nodes)
    for node in nodes:
        node.process.kill()
    for node, number in zip(nodes, (3, 4, 1, 2), strict=True):
        node.end()
        node.namespace.lease(number)
    began = time.monotonic()
    for node in nodes:
        node.start()
    for cluster in clusters:
        await_formed(cluster)
    took, is_same = time.monotonic() - began, members == [set(node.members()) for node in nodes]
    case.check("at the other's addresses, each cluster finds only its own", is_same and took <= RELINK, f"{took:.1f} s")
    case.check_quiet("no node warns of the other cluster at a member's former address", nodes)


def test_join_mdns(case: Case) -> None:
    """Starts nodes with a cookie file and no address of each other. Another program has port 5353 already, as Avahi does."""
    nodes, cookie = [case.add_node() for _ in range(3)], case.directory / "cookie"
    nodes[0].command("cookie", str(cookie))
    began = time.monotonic()
    for node in nodes:
        mdns_socket(case, node.namespace)
        flags = f"--node {node.name}@{node.namespace.address} --cluster 0.0.0.0:7883 --mqtt 0.0.0.0:1883 --allow-anonymous --join mdns"
        node.start(*flags.split(), f"--cookie-file={cookie}", *(["--announce-mqtt"] if node is nodes[1] else []))
    await_formed(nodes)
    took = time.monotonic() - began
    case.check("nodes with `--join mdns` find each other", took <= RELINK, f"{took:.1f} s")
    answering = browse(case, "_mqtt", nodes + case.start_cluster(1), 1)
    case.check("only the node with the setting answers for _mqtt._tcp", answering == [nodes[1]], f"{len(answering)} of 4 nodes")


def browse(case: Case, service: str, nodes: list[LanNode], expected: int) -> list[LanNode]:
    """Asks for a service from a new host. Returns the nodes that answer with their address, and gives unexpected ones 2 s."""
    host, label = case.lan.add_host(), bytes([len(service)]) + service.encode()
    asker, frames = mdns_socket(case, host), case.own(Capture(host))

    def has_answered(address: str) -> bool:
        answers = [it for it in frames.payloads(socket.IPPROTO_UDP, address, 5353) if it[2] & 0x80]
        return any(label in it and socket.inet_aton(address) in it for it in answers)

    def ask() -> list[LanNode]:
        asker.sendto(struct.pack("!6H", 0, 0, 1, 0, 0, 0) + label + b"\4_tcp\5local\0\0\x0c\0\1", ("224.0.0.251", 5353))
        return [node for node in nodes if has_answered(node.namespace.address)]

    poll(lambda: len(ask()) >= expected, PATIENCE, 0.5)
    poll(lambda: len(ask()) > expected, 2, 0.5)
    return ask()


def mdns_socket(case: Case, host: LanHost) -> socket.socket:
    with host.entered():
        udp = case.own(socket.socket(type=socket.SOCK_DGRAM))
    udp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    udp.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(host.address))
    udp.bind(("0.0.0.0", 5353))
    return udp


def test_capture(case: Case) -> None:
    """Searches all traffic of a new node for the cookie and for the secret of its invitation."""
    nodes, guest = case.start_cluster(1), case.add_node()
    frames = case.own(Capture(guest.namespace))
    invitation = invite(nodes, guest)
    # MQTT sends this password in clear, which shows that the search can find a secret.
    control = os.urandom(32)
    return_code(guest.namespace, nodes[0].namespace.address, ("control", base64.b64encode(b"x" + control).decode()))
    streams = lambda: [b"".join(frames.payloads(socket.IPPROTO_TCP, node.namespace.address)) for node in nodes]
    wait("the search finds a password in clear", lambda: reveals(b"".join(streams()), control))
    traffic = b"".join(frames.frames + streams())
    for name, secrets in secrets_of(guest, invitation).items():
        figures = f"{len(frames.frames)} frames, {sum(map(len, streams()))} bytes of TCP"
        case.check(f"a join does not show the {name}", not any(reveals(traffic, it) for it in secrets), figures)


def secrets_of(node: LanNode, invitation: str) -> dict[str, list[bytes]]:
    """Returns the secrets of a join, each as text and as bytes."""
    decode = lambda text: base64.urlsafe_b64decode(text + "==")
    secret, cookie = json.loads(decode(invitation.split(".")[1]))["secret"], (node.disk / "cluster-cookie").read_text().strip()
    return {
        "cookie": [cookie.encode(), bytes.fromhex(cookie) if re.fullmatch("[0-9a-f]+", cookie) else decode(cookie)],
        # The digest is the key of the handshake.
        "secret of the invitation": [secret.encode(), decode(secret), hashlib.sha256(secret.encode()).digest()],
    }


def reveals(traffic: bytes, secret: bytes) -> bool:
    """Returns whether the traffic has twelve bytes of the secret in a row: raw, in decimal, or in base 16, 32 or 64."""
    assert len(secret) >= 16
    traffic = traffic.lower()
    encodings = [bytes, base64.b16encode, base64.b64encode, base64.urlsafe_b64encode]
    encodings += [lambda it: base64.b32encode(it[:10]), lambda it: ",".join(map(str, it)).encode()]
    return any(encode(secret[at : at + 12]).lower() in traffic for at in range(len(secret) - 11) for encode in encodings)


def test_replay(case: Case) -> None:
    """Repeats a member's gossip from another host, while the member runs and after its power is cut."""
    (node, member), stranger = case.start_cluster(2), case.lan.add_host()
    heard, lured = case.own(Capture(node.namespace)), case.own(Capture(stranger))
    gossip = lambda: [it for it in heard.payloads(socket.IPPROTO_UDP, member.namespace.address, 7883) if it.startswith(b"RMQ")]
    remembered = lambda: re.findall(r'"address": "(.*):7883"', (node.disk / "identity").read_text())
    wait("the member gossips, and is remembered", lambda: len(gossip()) >= 6 and remembered() == [member.namespace.address])
    with stranger.entered():
        udp = case.own(socket.socket(type=socket.SOCK_DGRAM))
    udp.bind((stranger.address, 7883))

    def is_misled() -> bool:
        for datagram in gossip()[-6:]:
            udp.sendto(datagram, (node.namespace.address, 7883))
        is_dialled = lured.payloads(socket.IPPROTO_TCP, node.namespace.address)
        return bool(is_dialled) or stranger.address in str([remembered(), node.members()])

    was_misled = poll(is_misled, 2, 0.2)
    member.cut_power()
    was_misled |= poll(is_misled, 5, 0.2)
    node.end(politely=True)
    count = len(heard.payloads(socket.IPPROTO_UDP, stranger.address))
    holds = count > 0 and not was_misled and remembered() == [member.namespace.address]
    case.check("replayed gossip changes no remembered address", holds, f"{count} datagrams, remembers {remembered()}")


@pytest.mark.needs("keepalived", "curl")
def test_keepalived(case: Case) -> None:
    """Cuts the power of the machine with the floating address. After its return, kills only the node of the other machine."""
    nodes, visitor = case.start_cluster(2), case.lan.add_host()
    add_user(nodes)
    daemons = {node: case.own(Keepalived(node)) for node in nodes}
    holders = lambda: [node for node in nodes if node.namespace.has_address(FLOATING)]
    wait("one machine has the floating address", lambda: len(holders()) == 1 and not poll(lambda: len(holders()) != 1, 2, 0.2))
    first, second = nodes if holders() == nodes[:1] else nodes[::-1]
    # A client notices a failover when it sends: the display its PINGREQ, and the sensor its next message.
    display, sensor = case.own(Paho(visitor, "display", 5)), case.own(Paho(visitor, "sensor", 60))
    display.subscribe("door")
    sent: list[bytes] = []

    def publish() -> None:
        sent.append(b"%d" % len(sent))
        sensor.client.publish("door", sent[-1], 1)

    def check_return(fault: str, cause: Callable[[], None]) -> None:
        publish()
        wait("messages flow", lambda: set(sent) <= display.received)
        display.connacks.clear()
        sensor.connacks.clear()
        began = time.monotonic()
        cause()
        poll(lambda: publish() or display.connacks and sensor.connacks, PATIENCE, 1)
        for client in (display, sensor):
            at, is_present = client.connacks[0] if client.connacks else (float("inf"), False)
            promise = f"the {client.name} is back with its session within {FAILOVER} s of {fault}"
            case.check(promise, is_present and at - began <= FAILOVER, f"{at - began:.1f} s, Session Present {is_present:d}")
        is_whole = poll(lambda: set(sent) <= display.received, PATIENCE)
        case.check("every message arrives", is_whole, f"{len(display.received)} of {len(sent)} after {time.monotonic() - began:.1f} s")

    check_return("a power cut", first.cut_power)
    daemons[first].close()
    first.namespace.lease(11)
    first.namespace.plug()
    first.start()
    case.own(Keepalived(first))
    await_formed(nodes)
    has_moved = poll(lambda: holders() != [second], 4, 0.2)
    case.check("the machine's return disconnects no client", not has_moved and len(display.connacks + sensor.connacks) == 2)
    check_return("its node's crash", second.end)


class Keepalived:
    """The daemon beside a node, with the example's configuration."""

    def __init__(self, node: LanNode) -> None:
        folder, config = tempfile.mkdtemp(dir=node.folder), TOP / "examples/deploy/keepalived/keepalived.conf"
        command = ["keepalived", "--dont-fork", "--log-console", "--no-syslog", "--vrrp", f"--use-file={config}"]
        command += [f"--pid={folder}/pid", f"--vrrp_pid={folder}/vrrp"]
        environment = {"PATH": os.environ["PATH"], "TMPDIR": folder}
        with node.namespace.entered(), node.folder.with_suffix(".keepalived.log").open("a") as log:
            self.process = start_process(command, stdout=log, stderr=log, env=environment, start_new_session=True)

    def close(self) -> None:
        if self.process.returncode is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class Paho:
    """A client of the floating address with a persistent session. Paho reconnects it, with its default delays."""

    def __init__(self, host: LanHost, name: str, keep_alive: int) -> None:
        self.name, self.client = name, paho.Client(paho.CallbackAPIVersion.VERSION2, name, clean_session=False)
        self.connacks: list[tuple[float, bool]] = []  # The time and Session Present of each accepted connection.
        self.received: set[bytes] = set()
        self.client.username_pw_set(*LOGIN)
        self.client.on_connect = self.handle_connack
        self.client.on_message = lambda _client, _data, message: self.received.add(message.payload)
        with host.entered():  # Paho's thread stays in the namespace in which it starts.
            self.client.connect_async(FLOATING, keepalive=keep_alive)
            self.client.loop_start()
        wait(f"the {name} connects", lambda: self.connacks)

    def subscribe(self, topic: str) -> None:
        subacks = []
        self.client.on_subscribe = lambda *suback: subacks.append(suback)
        self.client.subscribe(topic, 1)
        wait(f"the {self.name} subscribes", lambda: subacks)

    def handle_connack(self, _client: Any, _data: Any, flags: Any, reason: Any, _properties: Any) -> None:
        if not reason.is_failure:
            self.connacks.append((time.monotonic(), flags.session_present))

    def close(self) -> None:
        self.client.disconnect()
        self.client.loop_stop()


def invite(nodes: list[LanNode], guest: LanNode) -> str:
    """Starts a node with an invitation of the last of these nodes, and adds it to them. Returns the invitation."""
    invitation = nodes[-1].command("invite")
    (guest.folder / "invitation").write_text(invitation)
    guest.start("--invite-file", "invitation")
    nodes.append(guest)
    await_formed(nodes)
    return invitation.strip()


def add_user(nodes: list[LanNode]) -> None:
    nodes[0].command("users", "add", LOGIN[0], typed=f"{LOGIN[1]}\n")
    wait("all nodes have the user", lambda: all(LOGIN[0] in node.command("users", "list") for node in nodes))


def return_code(host: LanHost, address: str, login: tuple[str, str] | None) -> int:
    """Connects from a host to the broker at an address, and returns the code in its CONNACK."""
    with host.entered(), contextlib.closing(Client(1883, address, PATIENCE)) as client:
        client.send(connect_packet("", login=login))
        return read_packet(client.stream)[1][1]


def has_formed(nodes: list[LanNode]) -> bool:
    """Returns whether each node is ready, and shows as many live members with direct links as there are other nodes."""

    def has_joined(node: LanNode) -> bool:
        members = node.members().values()
        direct = sum(it["state"] == "alive" and it["link"] == "direct" for it in members)
        return len(members) == direct + 1 == len(nodes) and node.get("/readyz") is not None

    return all(map(has_joined, nodes))


def await_formed(nodes: list[LanNode]) -> None:
    wait(f"a cluster of {', '.join(node.name for node in nodes)} is ready", lambda: has_formed(nodes))


def wait(what: str, holds: Callable[[], Any]) -> None:
    if not poll(holds, PATIENCE, 0.1):
        raise TimeoutError(f"not within {PATIENCE} s: {what}")
