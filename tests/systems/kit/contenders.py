"""The clusters that are compared on a named network: RumorMQ, Serf, and a star of Mosquitto's bridges."""

import base64
import os
import re
import subprocess
from abc import ABC, abstractmethod
from pathlib import Path

from kit.emulation import EmulatedNetwork, Layout
from kit.hosted import HostedCluster
from kit.lan import start_process
from kit.nodes import listens, poll


class Contender(ABC):
    """A new network, and a node for each of its hosts but the spare one. The nodes' logs are in `directory`."""

    def __init__(self, layout: Layout, directory: Path) -> None:
        self.network, self.directory = EmulatedNetwork(layout), directory
        self.hosts = self.network.hosts[:-1]
        self.processes: list[subprocess.Popen[bytes]] = []

    @abstractmethod
    def start(self) -> None:
        """Starts all nodes."""

    @abstractmethod
    def has_converged(self) -> bool:
        """Returns whether each node has all its peers."""

    @abstractmethod
    def deaths(self, number: int) -> int:
        """Returns how often a node has taken a peer for dead."""

    def all_deaths(self) -> int:
        return sum(map(self.deaths, range(len(self.hosts))))

    def check_running(self) -> None:
        for number, process in enumerate(self.processes):
            if process.poll() is not None:
                raise ChildProcessError(f"n{number} has ended: {self.logged(number)[-400:]}")

    def spawn(self, number: int, *command: str) -> None:
        with self.hosts[number].entered(), (self.directory / f"n{number}.log").open("w") as log:
            self.processes.append(start_process(list(command), stdout=log, stderr=log))

    def logged(self, number: int) -> str:
        return (self.directory / f"n{number}.log").read_text(errors="replace")

    def close(self) -> None:
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()
        self.network.close()


class RumorMq(Contender):
    """Nodes with a cookie, a data directory, and default settings unless there are flags."""

    def __init__(self, layout: Layout, directory: Path, binary: Path, *flags: str) -> None:
        super().__init__(layout, directory)
        self.cluster = HostedCluster(binary, self.network, directory, *flags)
        for node in self.cluster.nodes if layout.has_sites else []:
            node.flags += (f"--site={node.name}",)
        self.nodes, self.guest = self.cluster.nodes, self.cluster.nodes.pop()

    def start(self) -> None:
        for node in self.nodes:
            node.start()
            self.processes.append(node.process)

    def invite(self) -> None:
        """Starts a node on the spare host with an invitation of a neighbour, in place of the cookie and a seed."""
        guest, file = self.guest, self.directory / "invitation"
        invited = self.nodes[min(self.network.neighbours(len(self.nodes)))].command("invite", seconds=60)
        if invited.returncode:
            raise ChildProcessError(f"rumormq invite fails: {invited.stderr.strip()}")
        file.touch(0o600)
        file.write_text(invited.stdout)
        guest.seeds = []
        guest.flags = (*(it for it in guest.flags if not it.startswith("--cookie-file")), f"--invite-file={file}")
        guest.start()
        self.nodes.append(guest)
        self.hosts.append(guest.namespace)
        self.processes.append(guest.process)

    def has_converged(self) -> bool:
        return all(map(self.cluster.has_joined, reversed(self.nodes)))

    def deaths(self, number: int) -> int:
        return self.nodes[number].deaths()

    def close(self) -> None:
        """Saves each node's metrics beside its log, and ends the nodes."""
        for node in self.nodes:
            (self.directory / f"{node.name}.metrics").write_bytes(node.get("/metrics") or b"")
        super().close()


class Serf(Contender):
    """Agents with encryption and the default profile. They carry no messages."""

    def start(self) -> None:
        key = base64.b64encode(os.urandom(32)).decode()
        for number, host in enumerate(self.hosts):
            join = [f"-retry-join={self.hosts[0].address}", "-retry-interval=1s"] if number else []
            self.spawn(number, "serf", "agent", f"-node=n{number}", f"-bind={host.address}", f"-encrypt={key}", *join)

    def has_converged(self) -> bool:
        for number in range(len(self.hosts)):
            latest = {name: event for event, name in re.findall(r"EventMember(Join|Failed): (\S+)", self.logged(number))}
            if list(latest.values()) != ["Join"] * len(self.hosts):
                return False
        return True

    def deaths(self, number: int) -> int:
        return self.logged(number).count("EventMemberFailed")


class MosquittoStar(Contender):
    """Brokers that each have a bridge to the first, without encryption or replicas. A bridge that ends counts as a death."""

    def start(self) -> None:
        hub = self.hosts[0]
        for number in range(len(self.hosts)):
            # After a change of its user, the process would no longer end with its parent.
            lines = ["user root", "listener 1883", "allow_anonymous true", "max_queued_messages 0", "set_tcp_nodelay true"]
            if number:
                lines += ["connection hub", f"address {hub.address}", f"remote_clientid bridge-{number}", "topic plant/# out 1"]
                lines += [f"topic reply/{number}/# in 1", "topic all/# both 1"]
            (file := self.directory / f"n{number}.conf").write_text("\n".join([*lines, ""]))
            self.spawn(number, "mosquitto", "-c", str(file))
            # A bridge that is refused waits for five seconds or more.
            with hub.entered():
                poll(lambda: listens(1883), 10)

    def has_converged(self) -> bool:
        return len(set(re.findall(r" as (bridge-\d+)", self.logged(0)))) == len(self.hosts) - 1

    def deaths(self, number: int) -> int:
        return len(re.findall(r"[Cc]lient bridge-\d+", self.logged(number)))
