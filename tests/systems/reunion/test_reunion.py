"""Checks that members meet again behind NAT and after operators' mistakes, or that `rumormq status` says why they cannot."""

import base64
import json
import shutil
import subprocess
import time
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from invited import LOGIN, PATIENCE, InvitedCluster, name_of, wait
from kit.device import Device
from kit.lan import Lan, LanHost, LanNode
from kit.nodes import listens, poll

pytestmark = pytest.mark.needs("root", "ip", "iptables")


class Nat:
    """A private network whose router is a host of `internet`. `subnet` is the first three numbers of its addresses."""

    def __init__(self, internet: Lan, stack: ExitStack, subnet: str) -> None:
        self.router, self.lan, self.subnet = internet.add_host(), stack.enter_context(closing(Lan())), subnet
        self.router.ip(f"link add inside up type veth peer name router netns {self.lan.switch.path}", f"address add {subnet}.1/24 dev inside")
        self.lan.switch.ip("link set router master switch up")
        sysctl(self.router, "ipv4/ip_forward", 1)
        self.router.run("iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE")

    def add_host(self, is_forwarded: bool = False) -> LanHost:
        """Adds a host. If `is_forwarded`, it gets all packets for the router's public address."""
        host = self.lan.add_host()
        host.assign(f"{self.subnet}.{len(self.lan.hosts) + 1}")
        host.ip(f"route add default via {self.subnet}.1")
        if is_forwarded:
            self.router.run(f"iptables -t nat -A PREROUTING -i eth0 -j DNAT --to-destination {host.address}")
        return host


def test_invited_nodes_restart_behind_nat(invited: InvitedCluster, lan: Lan, stack: ExitStack) -> None:
    """The founder has 1:1 NAT. It cannot dial the other nodes, which boot before their uplink works."""
    cloud, plant = Nat(lan, stack, "10.1.0"), Nat(lan, stack, "10.2.0")
    founder, *guests = start_behind_nat(invited, cloud, [plant.add_host(), plant.add_host()])
    assert_messages_pass(founder, guests[0])
    plant.router.unplug()
    guests[0].end(politely=True)
    guests[1].end()
    for guest in guests:
        guest.start("--invite-file", "invitation")
    wait("the nodes run", lambda: all(guest.members() for guest in guests))
    time.sleep(5)
    plant.router.plug()
    invited.await_converged()
    for guest in guests:
        assert_messages_pass(guest, founder)


def test_containers_link_through_forwarded_ports(invited: InvitedCluster, lan: Lan, stack: ExitStack) -> None:
    first, second, third = start_containers(invited, lan, stack, are_forwarded=True)
    wait("the invited nodes have a direct link", lambda: second.members().get(name_of(third), {}).get("link") == "direct")
    first.cut_power()
    assert_messages_pass(second, third)


def test_containers_without_forwarded_ports_get_advice(invited: InvitedCluster, lan: Lan, stack: ExitStack) -> None:
    for node in start_containers(invited, lan, stack, are_forwarded=False):
        assert_status_says(node, "advertise_cluster")


def start_containers(invited: InvitedCluster, lan: Lan, stack: ExitStack, are_forwarded: bool) -> list[LanNode]:
    """Starts three nodes that have the same private address, each behind its own NAT."""
    first, *others = (Nat(lan, stack, "172.18.0") for _ in range(3))
    return start_behind_nat(invited, first, [nat.add_host(are_forwarded) for nat in others])


def start_behind_nat(invited: InvitedCluster, nat: Nat, hosts: list[LanHost]) -> list[LanNode]:
    """Starts a founder behind this NAT. It invites a node on each host to its public address."""
    founder = invited.found(nat.add_host(is_forwarded=True), "--new-cluster")
    for host in hosts:
        invited.join(host, founder.command("invite", f"--address={nat.router.address}:7883"))
    return invited.nodes


def test_a_founder_that_has_left_refuses_to_start(invited: InvitedCluster, lan: Lan) -> None:
    founder, flag = start_with_file(invited, lan)
    founder.command("leave")
    founder.process.wait(PATIENCE)
    lines = len(founder.logged())
    founder.start(flag)
    output = lambda: "\n".join(founder.logged()[lines:])
    wait("the node ends or is ready", lambda: founder.process.poll() is not None or "ready node=" in output())
    assert founder.process.returncode, "the node has founded a second cluster"
    assert "left" in output()


def test_a_founder_with_an_empty_disk_reports_the_other_cluster(invited: InvitedCluster, lan: Lan) -> None:
    founder, flag = start_with_file(invited, lan)
    founder.end()
    shutil.rmtree(founder.disk)
    founder.start(flag)
    assert_status_says(founder, "another cluster")
    findings = wait("the node answers", lambda: founder.view("overview"))["findings"]
    assert any(it["critical"] and "another cluster" in it["text"].lower() for it in findings), findings


def start_with_file(invited: InvitedCluster, lan: Lan) -> tuple[LanNode, str]:
    """Starts three nodes. Returns the founder, and the flag for its file with `new_cluster`."""
    (file := invited.directory / "founder.toml").write_text("[cluster]\nnew_cluster = true\n")
    founder = invited.found(lan.add_host(), flag := f"--config={file}")
    for _ in range(2):
        invited.join(lan.add_host(), founder.command("invite"))
    return founder, flag


def test_a_copy_that_boots_offline_is_reported(invited: InvitedCluster, lan: Lan) -> None:
    founder, original = invited.start([lan.add_host(), lan.add_host()])
    original.end(politely=True)
    image = shutil.copytree(original.disk, invited.directory / "image")
    original.start()
    invited.await_converged()
    copy = invited.add(lan.add_host())
    image.rename(copy.disk)
    copy.namespace.unplug()
    copy.start()
    wait("the copy is ready", lambda: copy.get("/readyz"))
    copy.namespace.plug()
    assert_status_says(founder, "same name")


def test_bindv6only_does_not_close_ipv4(invited: InvitedCluster, lan: Lan) -> None:
    first, second = lan.add_host(), lan.add_host()
    for host in (first, second):
        sysctl(host, "ipv6/bindv6only", 1)
    founder = invited.found(first, "--new-cluster")
    with second.entered():
        assert listens(founder.cluster, first.address)
        assert listens(founder.mqtt, first.address)
    assert_messages_pass(founder, invited.join(second, founder.command("invite")))


@pytest.mark.parametrize("lan", ["ipv6"], indirect=True)
def test_temporary_addresses_come_last(invited: InvitedCluster, lan: Lan) -> None:
    host, stable = lan.add_host(), ["fd76::1", "fd78::1"]
    sysctl(host, "ipv6/conf/eth0/use_tempaddr", 2)
    host.ip(*(f"address add {address}/64 dev eth0 nodad mngtmpaddr" for address in stable))
    wait("the kernel has made temporary addresses", lambda: len(temporary_addresses(host)) == len(stable))
    invitation = invited.found(host, "--new-cluster").command("invite")
    announced = json.loads(base64.urlsafe_b64decode(invitation.split(".")[1] + "=="))["addresses"]
    addresses = [it.removesuffix(":7883").strip("[]") for it in announced]
    assert set(addresses[-len(stable) :]) == temporary_addresses(host), addresses
    assert set(addresses) >= {host.address, *stable}


def temporary_addresses(host: LanHost) -> set[str]:
    with host.entered():
        lines = subprocess.check_output(["ip", "-6", "-oneline", "address", "show", "temporary", "-tentative"], text=True)
    return {line.split()[3].partition("/")[0] for line in lines.splitlines()}


def sysctl(host: LanHost, name: str, value: int) -> None:
    with host.entered():
        Path("/proc/sys/net", name).write_text(str(value))


def assert_messages_pass(source: LanNode, to: LanNode) -> None:
    topic = f"{source.name}/{to.name}"
    with closing(Device(f"{topic}/publisher", False)) as publisher, closing(Device(f"{topic}/subscriber", False)) as subscriber:
        for device, node in ((publisher, source), (subscriber, to)):
            wait(f"{node.name} has the user", lambda node=node: LOGIN[0] in node.command("users", "list"))
            device.login = LOGIN
            device.connect(node.namespace)
        subscriber.subscribe(topic, 1)
        wait(f"{source.name} has the route", lambda: topic in source.command("routes"))
        for number in range(10):
            publisher.publish(topic, number, 1)
        wait(f"ten messages pass from {source.name} to {to.name}", lambda: set(subscriber.numbers()) == set(range(10)))


def assert_status_says(node: LanNode, words: str) -> None:
    def status() -> str:
        with node.namespace.entered():
            ended = subprocess.run([node.binary, "status"], cwd=node.folder, capture_output=True, text=True, timeout=PATIENCE, check=False)
        return ended.stdout + ended.stderr

    assert poll(lambda: words in " ".join(status().lower().split()), PATIENCE, 1), f"{node.name} does not say {words!r}:\n{status()}"
