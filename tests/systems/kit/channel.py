"""The medium of a named network: its rate, delay and loss, and the count of what each host sends."""

import contextlib
import heapq
import multiprocessing
import os
import random
import select
import socket
import time
from collections import Counter, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from kit.network import Carrier, Topology, end_with_parent

# A frame that has waited for this many seconds is dropped.
LONGEST_WAIT = 1
ETHERNET_HEADER, MDNS_PORT = 14, (5353).to_bytes(2, "big")
KINDS = ("udp", "tcp", "arp", "mdns", "other")
# The counters of a host. `bytes` and `packets` have all frames that it sends, also those that are dropped or lost later.
COUNTERS = [f"{kind}{unit}" for kind in ("", *(f"{it}_" for it in KINDS), "dropped_") for unit in ("bytes", "packets")]


@dataclass(frozen=True)
class Profile:
    """An entry of `src/emulation/networks.toml`, which explains the fields."""

    nodes: int
    bits_per_second: int | None = None
    shared: bool = False
    round_trip_ms: float = 0
    jitter_ms: float = 0
    loss_percent: float = 0
    behind_nat: int = 0
    mtu: int = 1500


class Transmitter:
    """The queues of the hosts that share a rate. The hosts take turns, one frame each."""

    def __init__(self, bits_per_second: int | None) -> None:
        self.seconds_per_byte, self.free_at = 8 / bits_per_second if bits_per_second else 0, 0.0
        # The hosts with waiting frames, in the order of their turns. Each frame has the time since which it waits.
        self.queues: dict[int, deque[tuple[float, bytes]]] = {}

    def handle_frame(self, sender: int, frame: bytes, now: float) -> None:
        self.queues.setdefault(sender, deque()).append((now, frame))

    def poll_frames(self, now: float) -> Iterator[tuple[int, bytes, float | None]]:
        """Yields each frame whose turn has come: its sender, its bytes, and when its last bit is sent, or `None` if it is dropped."""
        while self.queues and self.free_at <= now:
            sender, queue = next(iter(self.queues.items()))
            since, frame = queue.popleft()
            # The times do not depend on `now`, so a late call does not lower the rate.
            is_sent = self.free_at - since < LONGEST_WAIT
            if is_sent:
                self.free_at = max(self.free_at, since) + len(frame) * self.seconds_per_byte
                self.queues[sender] = self.queues.pop(sender)
            if not queue:
                del self.queues[sender]
            yield sender, frame, self.free_at if is_sent else None


class Channel(Carrier):
    """A medium with a tap device for each host. A frame reaches only its sender's neighbours.

    A lost frame takes its time on the channel, too. A broadcast is sent once, and each receiver loses it independently.
    """

    def __init__(self, taps: Sequence[int], topology: Topology, profile: Profile) -> None:
        self.profile, self.chance = profile, random.Random()
        macs = [bytes.fromhex(host.mac.replace(":", "")) for host in topology.hosts]
        self.neighbours = [{macs[other]: other for other in topology.neighbours(number)} for number in range(len(taps))]
        self.counters = [multiprocessing.RawArray("q", len(COUNTERS)) for _ in taps]
        self.is_unplugged = multiprocessing.RawArray("b", len(taps))
        self.is_lan, self.hosts_on_lan = multiprocessing.RawValue("b"), multiprocessing.RawValue("i")
        super().__init__(taps)

    def sent(self) -> list[Counter[str]]:
        """Returns the `COUNTERS` of each host."""
        return [Counter(dict(zip(COUNTERS, counters, strict=True))) for counters in self.counters]

    def unplug(self, number: int, is_unplugged: bool = True) -> None:
        """Loses all further frames from and to a host, or ends that. No kernel notices that."""
        self.is_unplugged[number] = is_unplugged

    def act_as_lan(self, is_lan: bool) -> None:
        """Lifts the profile's rate, delay and loss, or ends that."""
        self.is_lan.value = is_lan

    def share_lan(self, hosts: int) -> None:
        """Lifts the profile's rate, delay and loss among the first hosts."""
        self.hosts_on_lan.value = hosts

    def carry(self) -> None:
        end_with_parent()
        # This one process serves all nodes. With only a node's share of a busy machine, it would add seconds of delay.
        with contextlib.suppress(PermissionError):
            os.setpriority(os.PRIO_PROCESS, 0, -20)
        transmitters = [Transmitter(self.profile.bits_per_second) for _ in range(1 if self.profile.shared else len(self.taps))]
        # A heap of the time of arrival, the receiver and the frame.
        in_flight: list[tuple[float, int, bytes]] = []
        while True:
            deadlines = [it.free_at for it in transmitters if it.queues] + [it[0] for it in in_flight[:1]]
            for tap in select.select(self.taps, [], [], max(0, min(deadlines) - time.monotonic()) if deadlines else None)[0]:
                sender = self.taps.index(tap)
                for frame in self.read(sender):
                    receiver = self.neighbours[sender].get(frame[:6], len(self.taps))
                    if self.is_lan.value or max(sender, receiver) < self.hosts_on_lan.value:
                        for receiver in self.receivers(sender, frame, 0):
                            heapq.heappush(in_flight, (time.monotonic(), receiver, frame))
                    else:
                        transmitters[sender % len(transmitters)].handle_frame(sender, frame, time.monotonic())
            now = time.monotonic()
            for sender, frame, sent_at in (sent for it in transmitters if it.queues for sent in it.poll_frames(now)):
                if sent_at is None:
                    self.count(sender, "dropped_bytes", frame)
                    continue
                for receiver in self.receivers(sender, frame, self.profile.loss_percent):
                    heapq.heappush(in_flight, (sent_at + self.delay(), receiver, frame))
            while in_flight and in_flight[0][0] <= now:
                _, receiver, frame = heapq.heappop(in_flight)
                os.write(self.taps[receiver], frame)

    def read(self, sender: int) -> Iterator[bytes]:
        """Yields and counts a host's new frames, but not so many that the other hosts wait."""
        with contextlib.suppress(BlockingIOError):
            for _ in range(64):
                frame = os.read(self.taps[sender], 2048)
                if not self.is_unplugged[sender]:
                    self.count(sender, "bytes", frame)
                    self.count(sender, f"{kind_of(frame)}_bytes", frame)
                    yield frame

    def count(self, sender: int, counter: str, frame: bytes) -> None:
        """Adds a frame to a counter of bytes, and to the counter of packets that follows it."""
        at = COUNTERS.index(counter)
        self.counters[sender][at] += len(frame)
        self.counters[sender][at + 1] += 1

    def receivers(self, sender: int, frame: bytes, loss_percent: float) -> list[int]:
        if len(frame) > ETHERNET_HEADER + self.profile.mtu:
            return []
        destination, is_multicast = frame[:6], frame[0] & 1
        addressed = (number for mac, number in self.neighbours[sender].items() if is_multicast or mac == destination)
        return [it for it in addressed if not self.is_unplugged[it] and 100 * self.chance.random() >= loss_percent]

    def delay(self) -> float:
        """Returns the seconds that a frame takes in one direction."""
        return (self.profile.round_trip_ms + self.profile.jitter_ms * self.chance.uniform(-1, 1)) / 2000


def kind_of(frame: bytes) -> str:
    ether_type, packet = frame[12:ETHERNET_HEADER], frame[ETHERNET_HEADER:]
    if ether_type != b"\x08\0":
        return "arp" if ether_type == b"\x08\x06" else "other"
    if packet[9] != socket.IPPROTO_UDP:
        return "tcp" if packet[9] == socket.IPPROTO_TCP else "other"
    datagram, is_later_fragment = packet[4 * (packet[0] & 15) :], packet[6] & 31 or packet[7]
    return "mdns" if not is_later_fragment and MDNS_PORT in (datagram[:2], datagram[2:4]) else "udp"
