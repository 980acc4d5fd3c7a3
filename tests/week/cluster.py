"""Three node processes on loopback, and the firewall between them."""

import ctypes
import json
import os
import random
import socket
import subprocess
import time
from datetime import UTC, datetime
from http.client import HTTPConnection, HTTPException

CLONE_NEWNET = 0x40000000


def enter_namespace():
    """Moves this process to a new network namespace. Returns whether it can use iptables there."""
    if subprocess.call("command -v ip && command -v iptables", shell=True, stdout=subprocess.DEVNULL):
        return False
    if ctypes.CDLL(None).unshare(CLONE_NEWNET):
        return False
    subprocess.check_call(["ip", "link", "set", "lo", "up"])
    return subprocess.call(["iptables", "-F"]) == 0


def free_ports():
    """Yields free ports below the ephemeral range, where no connection takes the port of a stopped node."""
    for port in random.SystemRandom().sample(range(20000, 32000), 1000):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        yield port


def clock(at):
    """Returns a time as the nodes' logs have it."""
    return datetime.fromtimestamp(at, UTC).strftime("%H:%M:%S.%f")[:-3]


class Node:
    def __init__(self, number, directory, ports):
        self.name, self.group = f"node{number}", 60000 + number
        self.mqtt, self.cluster, self.http = next(ports), next(ports), next(ports)
        self.disk, self.log = directory / self.name, directory / f"{self.name}.log"
        self.process = None
        self.is_serving = False  # A load balancer would send clients here.

    def get(self, path):
        """Returns the body of an answer with status 200, or None."""
        connection = HTTPConnection("127.0.0.1", self.http, timeout=5)
        try:
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.read() if answer.status == 200 else None
        except (OSError, HTTPException):
            return None
        finally:
            connection.close()

    def view(self, path):
        return json.loads(self.get(f"/api/v1/{path}") or "{}")


class Cluster:
    def __init__(self, binary, directory, has_disks, has_firewall):
        self.binary, self.directory, self.has_disks, self.has_firewall = binary, directory, has_disks, has_firewall
        ports = free_ports()
        self.nodes = [Node(number, directory, ports) for number in (1, 2, 3)]

    def note(self, text):
        with open(self.directory / "history.log", "a") as history:
            print(clock(time.time()), text, file=history)

    def spawn(self, node):
        command = [self.binary, "run", "--node", f"{node.name}@127.0.0.1"]
        for listener in ("mqtt", "cluster", "http"):
            command += [f"--{listener}", f"127.0.0.1:{getattr(node, listener)}"]
        command += ["--join", ",".join(f"127.0.0.1:{other.cluster}" for other in self.nodes if other is not node)]
        command += ["--data-dir", node.disk] if self.has_disks else []
        group = node.group if self.has_firewall else os.getegid()
        with open(node.log, "a") as log:
            node.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, group=group)
        if self.has_firewall:
            # All nodes have one address, so the process's group tells which node has opened a link.
            links = f"-p tcp -m multiport --dports {','.join(str(other.cluster) for other in self.nodes)}"
            self.firewall(f"-A OUTPUT {links} -m owner --gid-owner {group} -j CONNMARK --set-mark {group}")

    def cut(self, node):
        """Drops all packets between a node and the other nodes. Clients still reach it."""
        self.firewall(f"-A INPUT -m connmark --mark {node.group} -j DROP")
        for protocol in ("tcp", "udp"):
            self.firewall(f"-A INPUT -p {protocol} -m multiport --ports {node.cluster} -j DROP")

    def heal(self):
        self.firewall("-F INPUT")

    def firewall(self, rule):
        assert self.has_firewall, "iptables runs only in the namespace of this process"
        subprocess.check_call(["iptables", *rule.split()])

    def close(self):
        for node in self.nodes:
            if node.process:
                node.process.kill()
                node.process.wait()
