"""Checks that the emulated networks have the properties that their table gives."""

import socket
import time
from collections import Counter
from contextlib import ExitStack, closing, suppress

import pytest
from kit.channel import Transmitter
from kit.emulation import EmulatedNetwork, Layout

pytestmark = [pytest.mark.timed, pytest.mark.needs("root", "ip", "iptables")]

# The bytes that Ethernet, IP and UDP add to a payload, and those of a frame of ARP.
HEADERS, ARP_FRAME = 42, 42


def set_up(stack: ExitStack, name: str) -> tuple[EmulatedNetwork, list[socket.socket]]:
    """Returns a network, and a UDP socket on each host."""
    network, ends = stack.enter_context(closing(EmulatedNetwork(Layout.parse(name)))), []
    for host in network.hosts[:-1]:
        with host.entered():
            ends.append(stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)))
        ends[-1].bind((host.address, 9000))
    return network, ends


def receive(end: socket.socket, silence: float = 0.3) -> list[bytes]:
    """Returns the datagrams that arrive before a pause of this length."""
    end.settimeout(silence)
    datagrams = []
    with suppress(TimeoutError):
        while True:
            datagrams.append(end.recv(2000))
    return datagrams


def trip(source: socket.socket, target: socket.socket, size: int = 1) -> float:
    """Returns the seconds that a datagram takes."""
    began = time.monotonic()
    source.sendto(bytes(size), target.getsockname())
    target.settimeout(5)
    target.recv(2000)
    return time.monotonic() - began


def test_turns() -> None:
    transmitter = Transmitter(8 * 1024)
    for sender in [0] * 5 + [1] * 2:
        transmitter.handle_frame(sender, bytes(256), 10)
    assert [(sender, at) for sender, _, at in transmitter.poll_frames(10.3)] == [(0, 10.25), (1, 10.5)]
    assert [(sender, at) for sender, _, at in transmitter.poll_frames(20)] == [(0, 10.75), (1, 11), *[(0, None)] * 3]


def test_both_directions_share_the_rate_and_old_frames_are_dropped(stack: ExitStack) -> None:
    network, (one, other) = set_up(stack, "radio:2:0%")
    assert 0.02 < min(trip(one, other) for _ in range(5)) < 0.03
    sent = network.channel.sent()[0]
    assert (sent["bytes"], sent["arp_bytes"], sent["udp_packets"]) == (ARP_FRAME + 5 * (HEADERS + 1), ARP_FRAME, 5)
    for source, target in [(one, other)] * 60 + [(other, one)] * 30:
        source.sendto(bytes(625 - HEADERS), target.getsockname())  # The channel carries 30 of these in a second.
    arrived = [len(receive(other, 0.5)), len(receive(one, 0.01))]
    assert arrived == pytest.approx([16, 16], abs=3)
    assert sum(it["dropped_packets"] for it in network.channel.sent()) == 90 - sum(arrived)


def test_loss(stack: ExitStack) -> None:
    network, (one, other) = set_up(stack, "lan:2:30%")
    network.hosts[0].ip(f"neighbour add {network.hosts[1].address} lladdr {network.hosts[1].mac} dev net")
    arrived = 0
    for _ in range(20):
        for _ in range(50):
            one.sendto(b"x", other.getsockname())
        arrived += len(receive(other, 0.02))
    assert arrived + len(receive(other)) == pytest.approx(700, abs=70)


def test_only_neighbours_that_are_plugged_in_hear_a_host(stack: ExitStack) -> None:
    network, (first, middle, last) = set_up(stack, "lan:chain")
    trip(first, middle)
    trip(middle, last)
    network.channel.unplug(1)
    for source, target in [(first, last), (middle, last), (first, middle)]:
        source.sendto(b"x", target.getsockname())
    assert not receive(last) + receive(middle, 0.01)


def test_kinds_of_traffic(stack: ExitStack) -> None:
    network, (one, other) = set_up(stack, "lan:2")
    with network.hosts[1].entered():
        server = stack.enter_context(socket.create_server(other.getsockname()))
        stack.enter_context(socket.create_connection(other.getsockname()))
    assert network.channel.sent()[1] == Counter(), "a client on the host does not use the channel"
    one.sendto(b"x", ("224.0.0.251", 5353))
    with network.hosts[0].entered(), socket.create_connection(server.getsockname(), 5) as client:
        assert client.getsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, 16).startswith(b"cubic")
    sent = network.channel.sent()[0]
    assert sent["mdns_packets"] == 1 and sent["tcp_packets"] and not sent["udp_packets"]


def test_mobile(stack: ExitStack) -> None:
    _, (public, private, other) = set_up(stack, "mobile:0%")
    trip(private, public, 1400 - 28)
    private.sendto(bytes(1401 - 28), public.getsockname())
    for datagram in (datagrams := [bytes([number]) for number in range(30)]):
        private.sendto(datagram, public.getsockname())
    arrived = receive(public)
    assert arrived != sorted(arrived) == datagrams, "packets overtake each other, and the large one vanishes"
    private.sendto(b"question", public.getsockname())
    _, mapped = public.recvfrom(100)
    public.sendto(b"answer", mapped)
    public.sendto(b"to the private address", private.getsockname())
    other.sendto(b"from a stranger", mapped)
    assert receive(private, 0.5) == [b"answer"]
