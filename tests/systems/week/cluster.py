"""Three node processes on loopback, and the firewall between them."""

import os
import subprocess
import time
from datetime import UTC, datetime

from kit import nodes


def clock(at):
    """Returns a time as the nodes' logs have it."""
    return datetime.fromtimestamp(at, UTC).strftime("%H:%M:%S.%f")[:-3]


class Cluster(nodes.Cluster):
    def __init__(self, binary, directory, has_disks, has_firewall):
        super().__init__(binary, directory)
        self.directory, self.has_firewall = directory, has_firewall
        for group, node in enumerate(self.nodes, 60001):
            node.has_disk, node.group = has_disks, group
            node.is_serving = False  # A load balancer would send clients here.

    def note(self, text):
        with open(self.directory / "history.log", "a") as history:
            print(clock(time.time()), text, file=history)

    def spawn(self, node):
        group = node.group if self.has_firewall else os.getegid()
        node.spawn(group=group)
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
        assert self.has_firewall, "iptables runs only in the namespace of the test"
        subprocess.check_call(["iptables", *rule.split()])
