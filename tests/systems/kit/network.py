"""Network namespaces, lines of delay, loss and rate between them, and hosts whose links break and lose packets.

The namespaces have no names, so they cannot collide with those of another run, and they end with this process.
"""

import collections
import contextlib
import ctypes
import fcntl
import multiprocessing
import os
import random
import select
import shutil
import signal
import struct
import subprocess
import sys
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations, pairwise
from pathlib import Path

CLONE_NEWNET, PR_SET_PDEATHSIG = 0x40000000, 1
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
LIBC = ctypes.CDLL(None, use_errno=True)
# A router drops what would wait for longer than this, unless the queue has fewer than ten full packets.
QUEUE_SECONDS = 0.3
# The numbers of two hosts.
Link = tuple[int, int]

os.environ["PATH"] += ":/usr/sbin:/sbin"


class Namespace:
    """A network namespace with a loopback device."""

    def __init__(self) -> None:
        with returning():
            if LIBC.unshare(CLONE_NEWNET):
                raise SystemExit("network namespaces need root")
            self.descriptor = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.descriptor}"
        self.ip("link set lo up")

    def enter(self) -> None:
        """Has this thread open its next sockets and start its next processes here."""
        set_namespace(self.descriptor)

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Like `enter`, until the block ends."""
        with returning():
            self.enter()
            yield

    def run(self, command: str, lines: Iterable[str] = ()) -> None:
        """Runs a command here, with these lines as its input."""
        with self.entered():
            subprocess.run(command.split(), input="".join(f"{line}\n" for line in lines), text=True, check=True, timeout=60)

    def ip(self, *commands: str) -> None:
        self.run("ip -batch -", commands)

    def open_tap(self, name: str) -> int:
        """Creates a tap device, and returns the descriptor that has its frames."""
        with self.entered():
            tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TAP | IFF_NO_PI))
        return tap

    def close(self) -> None:
        os.close(self.descriptor)


class Carrier(ABC):
    """A process that carries the frames between tap devices."""

    def __init__(self, taps: Sequence[int]) -> None:
        self.taps, self.process = taps, multiprocessing.get_context("fork").Process(target=self.carry, daemon=True)
        self.process.start()

    def close(self) -> None:
        self.process.kill()
        self.process.join()
        for tap in self.taps:
            os.close(tap)

    @abstractmethod
    def carry(self) -> None:
        """Runs in the process until that is killed."""


class Line(Carrier):
    """A cable between two tap devices. It does little for each frame, so that benchmarks can measure high rates."""

    def __init__(self, taps: Sequence[int]) -> None:
        self.quality, self.bytes = multiprocessing.RawArray("d", 3), multiprocessing.RawArray("q", 2)
        self.set()
        super().__init__(taps)

    def set(self, round_trip: float = 0.15, loss: float = 0.0, bits: float = 10e6) -> None:
        self.quality[:] = [round_trip / 2, loss, bits / 8]

    def total(self) -> int:
        """Returns the bytes of all whole frames so far, in both directions."""
        return sum(self.bytes)

    def carry(self) -> None:
        end_with_parent()
        queues: list[collections.deque[tuple[float, bytes]]] = [collections.deque(), collections.deque()]
        taps, busy, chance = self.taps, [0.0, 0.0], random.Random(1)
        while True:
            due = min((queue[0][0] for queue in queues if queue), default=time.monotonic() + 1)
            ready = select.select(taps, [], [], max(0, due - time.monotonic()))[0]
            (delay, loss, rate), now = self.quality, time.monotonic()
            for side, tap in enumerate(taps):
                with contextlib.suppress(BlockingIOError):
                    while tap in ready:
                        frame = os.read(tap, 2048)
                        if busy[side] - now < max(QUEUE_SECONDS, 15_000 / rate):
                            busy[side] = max(busy[side], now) + len(frame) / rate
                            self.bytes[side] += len(frame)
                            if chance.random() >= loss:
                                queues[side].append((busy[side] + delay, frame))
                while queues[side] and queues[side][0][0] <= now:
                    os.write(taps[1 - side], queues[side].popleft()[1])


class Host(Namespace):
    """A namespace with one address, on the device `net`."""

    def __init__(self, number: int, has_ipv6: bool) -> None:
        super().__init__()
        self.address = f"fd77::{number + 1}" if has_ipv6 else f"10.77.0.{number + 1}"
        self.mac = f"02:77:00:00:00:{number + 1:02x}"
        self.rules: list[str] = []

    def received_bytes(self) -> int:
        """Returns the bytes of all whole frames that other hosts have sent here."""
        with self.entered():
            devices = Path("/proc/thread-self/net/dev").read_text()
        return int(devices.partition(" net:")[2].split()[0])


class Topology:
    """Hosts, and the pairs of them that have a link."""

    def __init__(self, links: Iterable[Link], has_ipv6: bool = False) -> None:
        self.links = sorted(links)
        self.hosts = [Host(number, has_ipv6) for number in range(1 + max(map(max, self.links)))]

    def neighbours(self, number: int) -> list[int]:
        return [other for link in self.links if number in link for other in link if other != number]


class Network(Topology):
    """Hosts on one switch, whose TCP uses CUBIC. Only hosts with a link reach each other.

    The receiving host drops the packets, because a drop in the chain OUTPUT would tell the sender. No fault affects
    connections within a host. With `has_offloads`, a packet may stand for many, which is right only without loss.
    """

    def __init__(
        self,
        links: Iterable[Link],
        round_trip: float = 0,
        has_ipv6: bool = False,
        mtu: int = 1500,
        has_offloads: bool = False,
    ) -> None:
        super().__init__(links, has_ipv6)
        self.iptables = "ip6tables" if has_ipv6 else "iptables"
        self.switch = Namespace()
        self.clients: list[Namespace] = []
        self.lines: list[Line] = []
        self.bursts: list[Bursts] = []
        self.switch.ip("link add switch type bridge mcast_snooping 0", "link set switch addrgenmode none", "link set switch up")
        for number, host in enumerate(self.hosts):
            port = f"port{number}"
            if round_trip:
                self.lines.append(Line([host.open_tap("net"), self.switch.open_tap(port)]))
                self.lines[-1].set(round_trip / 2, bits=10e9)
            else:
                self.switch.ip(f"link add {port} type veth peer name net netns {host.path}")
            settings = f"addrgenmode none mtu {mtu} txqueuelen 10000" + ("" if has_offloads else " gso_max_segs 1")
            self.switch.ip(f"link set {port} {settings} master switch", f"link set {port} up")
            host.ip(
                f"link set net {settings} address {host.mac}",
                "link set net up",
                f"address add {host.address}/64 dev net nodad noprefixroute" if has_ipv6 else f"address add {host.address}/32 dev net",
                # A namespace can have CUBIC as its default only if the machine lists it. A route can always have it.
                f"route add {'fd77::/64' if has_ipv6 else '10.77.0.0/24'} dev net congctl lock cubic",
                *(f"neighbour add {it.address} lladdr {it.mac} dev net nud permanent" for it in self.hosts if it is not host),
            )
        self.set()

    def set(
        self,
        broken: Iterable[Link] = (),
        one_way: Iterable[Link] = (),
        loss: float = 0,
        burst: float = 0,
        no_udp_to: Iterable[int] = (),
    ) -> None:
        """Replaces all faults.

        A link in `one_way` carries packets only from its first host to its second. `loss` is the share of packets that
        each direction of each link loses. With `burst`, it is a share of the time, in outages of that many seconds.
        """
        blocked = {(to, source) for source, to in one_way} | {way for link in broken for way in (link, link[::-1])}
        without_udp = set(no_udp_to)
        while self.bursts:
            self.bursts.pop().close()
        for number, host in enumerate(self.hosts):
            heard = {number} | {other for other in self.neighbours(number) if (other, number) not in blocked}
            rules = [f"-s {other.address}" for source, other in enumerate(self.hosts) if source not in heard]
            rules += ["-p udp"] if number in without_udp else []
            if loss:
                rules.append("-m devgroup --src-group 1" if burst else f"-m statistic --mode random --probability {loss}")
            if rules != host.rules:
                host.run(f"{self.iptables}-restore", ["*filter", *(f"-A INPUT -i net {it} -j DROP" for it in rules), "COMMIT"])
                host.rules = rules
            if loss and burst:
                self.bursts.append(Bursts(host, loss, burst, random.Random(number)))

    def add_clients(self, hosts: Iterable[Host]) -> Namespace:
        """Returns a namespace with a cable of its own to each of these hosts, which no fault affects. It needs IPv4."""
        self.clients.append(clients := Namespace())
        address, cable = f"10.78.0.{len(self.clients)}", f"clients{len(self.clients)}"
        for number, host in enumerate(hosts):
            clients.ip(
                f"link add host{number} up type veth peer name {cable} netns {host.path}",
                f"address add {address}/32 dev host{number}",
                f"route add {host.address} dev host{number}",
            )
            host.ip(f"link set {cable} up", f"route add {address} dev {cable}")
        return clients

    def drop_fragments(self) -> None:
        """Drops fragments in the chain PREROUTING, since INPUT sees them only after their reassembly."""
        match = "-m frag" if self.iptables == "ip6tables" else "--fragment"
        for host in self.hosts:
            host.run(f"{self.iptables} -t raw -A PREROUTING -i net {match} -j DROP")

    def limit(self, number: int, bits: int, queue_seconds: float) -> None:
        """Limits the rate from the switch to a host."""
        self.switch.run(f"tc qdisc add dev port{number} root tbf rate {bits} burst 4000 latency {1000 * queue_seconds:.0f}ms")

    def close(self) -> None:
        parts: list[Bursts | Line | Namespace] = [*self.bursts, *self.lines, *self.hosts, *self.clients, self.switch]
        for part in parts:
            part.close()


class Bursts:
    """Puts a host's device into group 1 at random times, for a share of the time. That is faster than changing a rule."""

    def __init__(self, host: Host, share: float, seconds: float, chance: random.Random) -> None:
        with host.entered():
            self.ip = subprocess.Popen(["ip", "-batch", "-"], stdin=subprocess.PIPE, bufsize=0)
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.alternate, args=(share, seconds, chance), daemon=True)
        self.thread.start()

    def alternate(self, share: float, seconds: float, chance: random.Random) -> None:
        assert self.ip.stdin
        while not self.ended.wait(chance.expovariate(share / (1 - share) / seconds)):
            self.ip.stdin.write(b"link set net group 1\n")
            time.sleep(seconds)
            self.ip.stdin.write(b"link set net group 0\n")

    def close(self) -> None:
        self.ended.set()
        self.thread.join()
        self.ip.communicate()


def full_mesh(count: int) -> list[Link]:
    return list(combinations(range(count), 2))


def chain(count: int) -> list[Link]:
    return list(pairwise(range(count)))


def ring(count: int) -> list[Link]:
    return [*chain(count), (0, count - 1)]


def grid(side: int) -> list[Link]:
    rows = [(at, at + 1) for at in range(side * side) if (at + 1) % side]
    return rows + [(at, at + side) for at in range(side * side - side)]


def missing(*programs: str) -> list[str]:
    """Returns what this machine lacks for a `Network`, and which of these further programs it lacks."""
    with returning():
        rights = ["root"] if LIBC.unshare(CLONE_NEWNET) else []
    return rights + [program for program in ("ip", "iptables", *programs) if not shutil.which(program)]


def clean_up_on_signals() -> None:
    """Has SIGTERM and SIGHUP unwind the stack, as Ctrl-C does."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))


def end_with_parent() -> None:
    """Has the kernel kill this process when the thread ends that has started it."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


@contextlib.contextmanager
def returning() -> Iterator[None]:
    """Returns this thread to its present namespace when the block ends."""
    with open("/proc/thread-self/ns/net", "rb") as home:
        try:
            yield
        finally:
            if not os.path.samestat(os.fstat(home.fileno()), os.stat(home.name)):
                set_namespace(home.fileno())


def set_namespace(descriptor: int) -> None:
    if LIBC.setns(descriptor, CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), "setns")
