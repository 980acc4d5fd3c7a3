"""Node processes, their ports and their HTTP interface, and waiting for conditions."""

import json
import os
import random
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, nullcontext, suppress
from http.client import HTTPConnection, HTTPException
from itertools import islice
from pathlib import Path
from typing import Any

from kit.network import end_with_parent

LISTENERS = ("mqtt", "cluster", "http")


class Node:
    """A node that keeps its ports, its data directory and its log from start to start.

    `ports` are those of `LISTENERS`; by default they are free ones. A change of an attribute counts from the next start.
    """

    process: subprocess.Popen[bytes]

    def __init__(self, binary: str | Path, name: str, directory: Path, *flags: str, ports: Iterable[int] = ()) -> None:
        self.binary, self.name, self.host, self.flags = binary, name, "127.0.0.1", flags
        self.mqtt, self.cluster, self.http = ports or islice(PORTS, 3)
        self.disk, self.has_disk = directory / name, True
        self.log: Path | None = directory / f"{name}.log"  # With None, the node writes to this program's output.
        self.seeds: list[Node] = []
        self.headers: dict[str, str] = {}  # Those of each HTTP request.

    @property
    def full_name(self) -> str:
        return f"{self.name}@{self.host}"

    def address(self, listener: str) -> str:
        return f"{self.host}:{getattr(self, listener)}"

    def spawn(self, **options: Any) -> None:
        """Starts the process with these options of `Popen`, and does not wait."""
        command = [str(self.binary), "run", "--node", self.full_name, *self.flags]
        command += [f"--{listener}={self.address(listener)}" for listener in LISTENERS]
        command += [f"--join={seed.address('cluster')}" for seed in self.seeds]
        command += [f"--data-dir={self.disk}"] if self.has_disk else []
        if not self.has_disk:
            # Earlier releases lack the flag, and ignore the variable.
            options["env"] = {**options.get("env", os.environ), "RUMORMQ_IN_MEMORY": "true"}
        # Without a token, a test is a guest on any address but loopback.
        command += [] if self.headers or self.host.startswith("127.") else ["--http-guests=read"]
        # Another thread may end while the node is still needed.
        if threading.current_thread() is threading.main_thread():
            options.setdefault("preexec_fn", end_with_parent)
        with self.log.open("a") if self.log else nullcontext() as log:
            options.setdefault("stdout", log)
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=log, **options)

    def spawn_and_wait(self, **options: Any) -> bool:
        """Like `spawn`, but waits for the line `ready`, which also tells what port 0 has become. Returns whether it came."""
        self.spawn(stdout=subprocess.PIPE, **options)
        assert self.process.stdout
        if said := dict(word.split("=") for word in self.process.stdout.readline().decode().split()[1:]):
            self.mqtt, self.cluster, self.http = (int(said[listener].split(":")[1]) for listener in LISTENERS)
        return bool(said)

    def end(self, politely: bool = False) -> None:
        """Sends SIGKILL, or SIGTERM if `politely`, and waits for the process. Does nothing if none runs."""
        if hasattr(self, "process"):
            with self.process as process:
                (process.terminate if politely else process.kill)()

    def fetch(self, path: str, timeout: float) -> bytes:
        """Returns the body of an answer with status 200, and raises an error otherwise."""
        with closing(HTTPConnection(self.host, self.http, timeout=timeout)) as connection:
            connection.request("GET", path, headers=self.headers)
            if (answer := connection.getresponse()).status != 200:
                raise HTTPException(f"{self.name} answers {path} with status {answer.status}")
            return answer.read()

    def get(self, path: str) -> bytes | None:
        """Like `fetch`, but returns None after an error."""
        with suppress(OSError, HTTPException):
            return self.fetch(path, 5)
        return None

    def view(self, path: str) -> Any:
        """Returns an answer of the API, which is empty after an error."""
        return json.loads(self.get(f"/api/v1/{path}") or "{}")

    def members(self) -> dict[str, Any]:
        return {member["name"]: member for member in self.view("cluster").get("members", [])}

    def logged(self) -> list[str]:
        assert self.log
        return self.log.read_text(errors="replace").splitlines() if self.log.exists() else []

    def samples(self, name: str, timeout: float) -> list[float]:
        """Returns the values of a metric. The name includes its labels, if it has any."""
        lines = self.fetch("/metrics", timeout).decode().splitlines()
        return [float(line.split()[-1]) for line in lines if line.startswith(f"rumormq_{name} ")]

    def deaths(self) -> int:
        """Returns how often the running process has taken a member for dead."""
        (count,) = self.samples('member_transitions_total{to="dead"}', 20)
        return int(count)


class Cluster:
    """Three nodes on loopback, each of which joins the other two."""

    def __init__(self, binary: str | Path, directory: Path) -> None:
        self.nodes = [Node(binary, f"node{number}", directory) for number in (1, 2, 3)]
        for node in self.nodes:
            node.seeds = [other for other in self.nodes if other is not node]

    def start(self, *nodes: Node) -> None:
        for node in nodes:
            node.spawn()
        until("the nodes are ready", lambda: all(node.get("/readyz") for node in nodes))

    def close(self) -> None:
        for node in self.nodes:
            node.end()


def poll(holds: Callable[[], Any], seconds: float, pause: float = 0.05) -> Any:
    """Returns the first true result of `holds`, or its last result when the time is over."""
    end = time.monotonic() + seconds
    while not (result := holds()) and time.monotonic() < end:
        time.sleep(pause)
    return result


def until(what: str, holds: Callable[[], Any], seconds: float = 120) -> Any:
    """Like `poll`, but fails when the time is over."""
    result = poll(holds, seconds)
    assert result, f"not within {seconds} s: {what}"
    return result


def listens(port: int, host: str = "127.0.0.1") -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


def free_ports() -> Iterator[int]:
    """Yields free ports below the ephemeral range, where no connection takes the port of a stopped node."""
    # Each worker of pytest has its own share of the ports.
    worker = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
    ports = range(20000 + worker, 32000, int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1")))
    for port in random.SystemRandom().sample(ports, len(ports)):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        yield port


# One source for the whole program, so that no port is handed out twice.
PORTS = free_ports()
