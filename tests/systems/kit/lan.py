"""A local network with ARP and multicast, whose machines change their addresses and run `rumormq` as a user types it."""

import contextlib
import socket
import subprocess
import threading
from pathlib import Path
from typing import Any

from kit.network import Host, Namespace, end_with_parent
from kit.nodes import Node

ETH_P_ALL = 3


class LanHost(Host):
    """A host with a leased address on `eth0`. It also has Docker's address, on an earlier interface that leads nowhere."""

    def __init__(self, number: int, has_ipv6: bool, switch: Namespace) -> None:
        super().__init__(number, has_ipv6)
        self.has_ipv6, self.switch, self.port = has_ipv6, switch, f"port{number}"
        self.ip(
            "link add docker0 up type veth peer name container",
            "link set container up",
            "address add 172.17.0.1/16 dev docker0",
            f"link add eth0 up address {self.mac} type veth peer name {self.port} netns {switch.path}",
        )
        self.plug()
        self.lease(number + 1)

    def lease(self, number: int) -> None:
        """Replaces the host's address by the one that ends with this number, and announces it by ARP or Neighbor Discovery."""
        self.assign(f"fd77::{number}" if self.has_ipv6 else f"192.168.1.{number}")

    def assign(self, address: str) -> None:
        """Like `lease`, with any address."""
        self.address = address
        self.ip("address flush dev eth0 scope global")
        self.ip("neighbour flush dev eth0", f"address add {self.address}/{'64 nodad' if self.has_ipv6 else '24'} dev eth0")
        # Otherwise the neighbours' kernels may go on sending to the address's former host, for most of a minute.
        with self.entered():
            Path("/proc/sys/net", "ipv6/conf/eth0/ndisc_notify" if self.has_ipv6 else "ipv4/conf/eth0/arp_notify").write_text("1")
        self.ip(f"link set eth0 address {self.mac}")

    def plug(self) -> None:
        self.switch.ip(f"link set {self.port} master switch up")

    def unplug(self) -> None:
        self.switch.ip(f"link set {self.port} nomaster")

    def has_address(self, address: str) -> bool:
        with self.entered():
            return bool(subprocess.check_output(["ip", "-oneline", "address", "show", "to", address]))


class Lan:
    """A switch without a way out. With `has_ipv6`, its hosts have no IPv4 on it."""

    def __init__(self, has_ipv6: bool = False) -> None:
        self.has_ipv6, self.switch = has_ipv6, Namespace()
        self.hosts: list[LanHost] = []
        self.switch.ip("link add switch up type bridge mcast_snooping 0")

    def add_host(self) -> LanHost:
        self.hosts.append(LanHost(len(self.hosts), self.has_ipv6, self.switch))
        return self.hosts[-1]

    def close(self) -> None:
        for namespace in [*self.hosts, self.switch]:
            namespace.close()


class LanNode(Node):
    """A node that gets no flag but `--data-dir` and those of `start`. It has a host and a folder to itself."""

    def __init__(self, binary: Path, namespace: LanHost, folder: Path) -> None:
        super().__init__(binary, folder.name, folder.parent, ports=(1883, 7883, 18083))
        self.namespace, self.folder, self.disk = namespace, folder, folder / "data"
        folder.mkdir()

    def start(self, *flags: str) -> None:
        """Starts the process, and does not wait."""
        assert self.log
        command = [str(self.binary), "run", "--data-dir", "data", *flags]
        with self.namespace.entered(), self.log.open("a") as log:
            self.process = start_process(command, cwd=self.folder, stdout=log, stderr=log)

    def command(self, *words: str, typed: str = "") -> str:
        """Runs a command of `rumormq` in the node's folder. Returns its output, or raises an error if it fails."""
        with self.namespace.entered():
            ended = subprocess.run(
                [self.binary, *words], cwd=self.folder, input=typed, capture_output=True, text=True, timeout=30, check=False
            )
        if ended.returncode:
            raise ChildProcessError(f"rumormq {words[0]} fails on {self.name}: {ended.stderr.strip()}")
        return ended.stdout

    def fetch(self, path: str, timeout: float) -> bytes:
        if self.process.poll() is not None:
            raise subprocess.SubprocessError(f"{self.name} has ended: {' '.join(self.logged()[-4:])}")
        with self.namespace.entered():
            return super().fetch(path, timeout)

    def cut_power(self) -> None:
        """Ends the node so that no other host gets a FIN or a RST."""
        self.namespace.unplug()
        self.end()


class Capture:
    """The Ethernet frames that a host sends and receives."""

    def __init__(self, host: LanHost) -> None:
        with host.entered():
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            self.socket.bind(("eth0", ETH_P_ALL))
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8 << 20)
        self.socket.settimeout(0.1)
        self.frames: list[bytes] = []
        self.ended, self.thread = threading.Event(), threading.Thread(target=self.read, daemon=True)
        self.thread.start()

    def payloads(self, protocol: int, source: str, port: int | None = None) -> list[bytes]:
        """Returns the payloads of TCP or UDP over IPv4 from this address, and from this port unless that is `None`."""
        payloads = []
        for packet in [frame[14:] for frame in self.frames if frame[12:14] == b"\x08\0"]:
            segment = packet[4 * (packet[0] & 15) :]
            sender, sender_port = socket.inet_ntoa(packet[12:16]), int.from_bytes(segment[:2], "big")
            if packet[9] == protocol and sender == source and port in (None, sender_port):
                payloads.append(segment[8 if protocol == socket.IPPROTO_UDP else 4 * (segment[12] >> 4) :])
        return payloads

    def close(self) -> None:
        self.ended.set()
        self.thread.join()
        self.socket.close()

    def read(self) -> None:
        while not self.ended.is_set():
            with contextlib.suppress(TimeoutError):
                frame, (_, _, kind, _, _) = self.socket.recvfrom(1 << 17)
                if kind != socket.PACKET_OTHERHOST:  # The switch floods frames for a host that is unplugged.
                    self.frames.append(frame)


def start_process(command: list[str], **options: Any) -> subprocess.Popen[bytes]:
    """Starts a process that ends with this thread, with these options of `Popen`."""
    options.update(stdin=subprocess.DEVNULL, preexec_fn=end_with_parent)
    return subprocess.Popen(command, **options)
