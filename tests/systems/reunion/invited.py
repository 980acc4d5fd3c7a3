"""A cluster that is made with the four commands of the README, and has default settings."""

from collections.abc import Callable, Iterable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from kit.lan import LanNode
from kit.nodes import poll

LOGIN = ("alice", "secret")
# Seconds after which a wait fails.
PATIENCE = 90


class InvitedCluster:
    """The members, in the order in which they have joined."""

    def __init__(self, binary: Path, directory: Path, stack: ExitStack) -> None:
        self.binary, self.directory, self.stack = binary, directory, stack
        self.nodes: list[LanNode] = []

    def start(self, hosts: Iterable[Any]) -> list[LanNode]:
        """Starts a node on each host. Each node invites the next."""
        first, *others = hosts
        self.found(first, "--new-cluster")
        for host in others:
            self.join(host, self.nodes[-1].command("invite"))
        return self.nodes

    def found(self, host: Any, *flags: str) -> LanNode:
        """Starts the first node with these flags, and adds the user."""
        founder = self.add(host)
        founder.start(*flags)
        self.await_converged()
        founder.command("users", "add", LOGIN[0], typed=f"{LOGIN[1]}\n")
        return founder

    def join(self, host: Any, invitation: str) -> LanNode:
        guest = self.add(host)
        (guest.folder / "invitation").write_text(invitation)
        guest.start("--invite-file", "invitation")
        self.await_converged()
        return guest

    def add(self, host: Any) -> LanNode:
        """Adds a node that does not run yet."""
        self.nodes.append(node := LanNode(self.binary, host, self.directory / f"n{len(self.nodes) + 1}"))
        self.stack.callback(node.end)
        return node

    def await_converged(self) -> None:
        wait(f"{len(self.nodes)} nodes have converged", lambda: all(map(self.has_converged, self.nodes)))

    def has_converged(self, node: LanNode) -> bool:
        view = node.view("cluster")
        states = [member["state"] for member in view.get("members", [])]
        return states == ["alive"] * len(self.nodes) and view["converged"] and node.get("/readyz") is not None


def name_of(node: LanNode) -> str:
    """Returns the name that the node has given itself."""
    return wait(f"{node.name} answers", lambda: node.view("cluster"))["node"]


def wait(what: str, holds: Callable[[], Any], seconds: float = PATIENCE) -> Any:
    """Returns the first true result of `holds`."""
    if not (result := poll(holds, seconds, 0.25)):
        raise TimeoutError(f"not within {seconds} s: {what}")
    return result
