"""Clusters as the README and the Helm chart make them keep their messages: through a kill of all nodes, and through an upgrade."""

import os
import shutil
import subprocess
from contextlib import closing

import pytest
from kit.device import Device
from kit.hosted import secret
from kit.lan import LanNode
from kit.nodes import until
from kit.stream import Stream

pytestmark = pytest.mark.needs("root", "ip")

LOGIN = ("alice", "secret")
NOBODY = 65534


@pytest.fixture
def make_nodes(lan, directory, stack):
    def make(binary):
        nodes = [LanNode(binary, lan.add_host(), directory / f"n{number}") for number in (1, 2, 3)]
        for node in nodes:
            stack.callback(node.end)
        return nodes

    return make


@pytest.fixture
def connect(stack):
    def connect(node, name):
        device = stack.enter_context(closing(Device(name)))
        device.login = LOGIN
        device.connect(node.namespace)
        return device

    return connect


def await_formed(nodes):
    def has_joined(node):
        view = node.view("cluster")
        live = [member for member in view.get("members", []) if member["state"] == "alive"]
        return node.get("/readyz") and len(live) == len(nodes) and view["converged"]

    until("the nodes have converged", lambda: all(map(has_joined, nodes)))


def run_four_commands(nodes):
    """Makes a cluster with a user. Returns the flags of each node."""
    flags = [("--new-cluster",), *[("--invite-file", "invitation")] * 2]
    for count, node in enumerate(nodes):
        if count:
            (node.folder / "invitation").write_text(nodes[0].command("invite"))
        node.start(*flags[count])
        await_formed(nodes[: count + 1])
    nodes[0].command("users", "add", LOGIN[0], typed=f"{LOGIN[1]}\n")
    return flags


def run_as_in_the_chart(nodes):
    """Starts all nodes at once, with the flags of the chart's pods. Returns the flags of each node."""
    files = nodes[0].folder.parent
    nodes[0].command("passwd", str(files / "users"), LOGIN[0], typed=f"{LOGIN[1]}\n")
    issue = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=rumormq -keyout tls.key -out tls.crt"
    subprocess.run(issue.split(), cwd=files, check=True, capture_output=True)
    common = [f"--join={node.namespace.address}:7883" for node in nodes]
    common += ["--mqtt=[::]:1883", "--mqtts=[::]:8883", "--wss=[::]:8084", "--http=[::]:18083", "--log-format=json"]
    common += [f"--{name}-file={secret(files / name)}" for name in ("cookie", "http-token", "http-read-token")]
    common += [f"--password-file={files}/users", f"--tls-certificate-file={files}/tls.crt", f"--tls-key-file={files}/tls.key"]
    flags = []
    for node in nodes:
        address = node.namespace.address
        own = [f"--cluster=[{address}]:7883", f"--advertise-cluster=[{address}]:7883", f"--advertise-http=[{address}]:18083"]
        flags.append((f"--node={node.name}@{node.name}.rumormq-nodes.invalid", *own, *common))
        node.headers = {"Authorization": f"Bearer {(files / 'http-read-token').read_text()}"}
        node.start(*flags[-1])
    await_formed(nodes)
    return flags


@pytest.mark.needs("setpriv")
def test_an_ordinary_account_keeps_a_message_through_a_kill_of_all_nodes(binary, directory, make_nodes, connect):
    directory.chmod(0o755)
    program, wrapper = shutil.copy(binary, directory), directory / "as-nobody"
    wrapper.write_text(f'#!/bin/sh\nHOME=$PWD exec setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups --pdeathsig=keep {program} "$@"\n')
    wrapper.chmod(0o755)
    nodes = make_nodes(wrapper)
    for node in nodes:
        os.chown(node.folder, NOBODY, NOBODY)
    flags = run_four_commands(nodes)
    assert {node.disk.stat().st_uid for node in nodes} == {NOBODY}
    display, publisher = connect(nodes[0], "display"), connect(nodes[1], "door")
    display.subscribe("door", 1)
    display.close()
    publisher.publish("door", 7, 1)
    until("the message is acknowledged", lambda: publisher.acknowledged)
    for node in nodes:
        node.process.kill()
    for node, own in zip(nodes, flags, strict=True):
        node.end()
        node.start(*own)
    await_formed(nodes)
    assert display.connect(nodes[2].namespace), "the session is present"
    assert until("the message arrives", display.numbers)[0] == 7
    assert [node.view("backlogs")["losses"] for node in nodes] == [[]] * 3


@pytest.mark.needs("openssl")
@pytest.mark.parametrize("run", [run_four_commands, run_as_in_the_chart])
def test_the_last_release_is_upgraded_node_by_node_under_traffic(run, released, binary, make_nodes, connect, stack):
    nodes = make_nodes(released)
    flags = run(nodes)
    sleeper = connect(nodes[0], "sleeper")
    sleeper.subscribe("t/1", 1)
    sleeper.close()
    streams = [
        stack.enter_context(closing(Stream(connect(node, f"from{at}"), connect(nodes[at - 1], f"to{at}"), f"t/{at}", 1 + at % 2)))
        for at, node in enumerate(nodes)
    ]
    for stream in streams:
        stream.start(10)

    def await_flow():
        before = [stream.published + 10 for stream in streams]
        until("messages flow", lambda: all(number in it.subscriber.numbers() for it, number in zip(streams, before, strict=True)))

    await_flow()
    for node, own in zip(nodes, flags, strict=True):
        node.end(politely=True)
        assert node.process.returncode == 0
        node.binary = binary
        node.start(*own)
        await_formed(nodes)
        await_flow()
    for stream in streams:
        stream.close()
        until("all messages arrive", stream.is_complete)
        _, _, _, repeated, out_of_order = stream.count()
        assert (out_of_order, repeated if stream.qos == 2 else 0) == (0, 0)
    assert sleeper.connect(nodes[2].namespace), "the session is present"
    until("the offline client gets all messages", lambda: set(sleeper.numbers()) == streams[1].publisher.acknowledged)
    assert [node.view("backlogs")["losses"] for node in nodes] == [[]] * 3
