"""Nodes on the hosts of a network, set up as an operator would: with a cookie, an API token and a data directory."""

import os
import secrets
import subprocess
from pathlib import Path

from kit.network import Host, Topology, end_with_parent
from kit.nodes import Node, poll


class HostedNode(Node):
    """A node that has a host to itself."""

    def __init__(self, binary: Path, number: int, namespace: Host, directory: Path, *flags: str) -> None:
        token = secret(directory / "token")
        self.token_flag = f"--http-token-file={token}"
        super().__init__(binary, f"n{number}", directory, self.token_flag, *flags, ports=(1883, 7883, 18083))
        self.headers = {"Authorization": f"Bearer {token.read_text()}"}
        self.namespace, self.host = namespace, namespace.address

    def address(self, listener: str) -> str:
        return f"[{self.host}]:{getattr(self, listener)}" if ":" in self.host else super().address(listener)

    def fetch(self, path: str, timeout: float) -> bytes:
        with self.namespace.entered():
            return super().fetch(path, timeout)

    def start(self, processor: int | None = None) -> None:
        """Starts the process, and does not wait."""
        with self.namespace.entered():
            self.spawn(preexec_fn=lambda: confine(processor))

    def command(self, *words: str, seconds: float = 20) -> subprocess.CompletedProcess[str]:
        """Runs a command of `rumormq` on the node's host, and has it ask the node."""
        command = [str(self.binary), *words, f"--http={self.address('http')}", self.token_flag]
        with self.namespace.entered():
            return subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False)


class HostedCluster:
    """A node on each host. Each node but the first joins one neighbour."""

    def __init__(self, binary: Path, network: Topology, directory: Path, *flags: str, node_type: type[HostedNode] = HostedNode) -> None:
        flags = (f"--cookie-file={secret(directory / 'cookie')}", "--allow-anonymous=true", *flags)
        self.nodes = [node_type(binary, number, host, directory, *flags) for number, host in enumerate(network.hosts)]
        for number, node in enumerate(self.nodes[1:], 1):
            node.seeds = [self.nodes[min(network.neighbours(number))]]

    def start(self, processor: int | None = None) -> None:
        for node in self.nodes:
            node.start(processor)
        self.await_formed()

    def await_formed(self, seconds: float = 40) -> None:
        """Waits until each node is ready, and has converged with all others."""
        waiting = list(self.nodes)

        def has_formed() -> bool:
            for node in self.nodes:
                if node.process.poll() is not None:
                    raise ChildProcessError(f"{node.name} has ended: {' '.join(node.logged()[-6:])}")
            while waiting and self.has_joined(waiting[-1]):
                waiting.pop()
            return not waiting

        if not poll(has_formed, seconds, 0.1):
            raise TimeoutError(f"{waiting[-1].name} is not ready with all members after {seconds} s")

    def has_joined(self, node: HostedNode) -> bool:
        view = node.view("cluster")
        # A member is suspect while its answer to a probe is late, and is served all the same.
        live = [member for member in view.get("members", []) if member["state"] in ("alive", "suspect")]
        return len(live) == len(self.nodes) and view["converged"] and node.get("/readyz") is not None

    def close(self) -> None:
        for node in self.nodes:
            node.end()


def secret(file: Path) -> Path:
    """Writes a new secret to the file unless that exists. Returns the file."""
    if not file.exists():
        file.touch(0o600)
        file.write_text(secrets.token_hex(32))
    return file


def confine(processor: int | None) -> None:
    """Has a new process end with this one, and keeps it on a processor unless that is `None`."""
    end_with_parent()
    if processor is not None:
        os.sched_setaffinity(0, {processor})
