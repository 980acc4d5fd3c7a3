"""Checks what Mosquitto's clients get after a partition, and what an operator is told about them."""

import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack

import pytest
from invited import LOGIN, PATIENCE, InvitedCluster, name_of, wait
from kit.lan import Lan, LanNode, start_process
from kit.nodes import poll

pytestmark = pytest.mark.needs("root", "ip", "mosquitto_sub")

ALICE = f"-u {LOGIN[0]} -P {LOGIN[1]}"
RULES = '''[access]
acl = """
user alice
topic readwrite lamp/#
topic write safe/#
"""
[[grant]]
name = "shop"
prefix = "shops/${edge}/"
common = ["lamp/#"]
'''
BRIDGE = """[[bridge]]
name = "up"
address = "127.0.0.1:1883"
username = "alice"
password_file = "password"
topics = [{ filter = "lamp/#", direction = "both", qos = 1 }]
"""


@pytest.fixture
def pair(invited: InvitedCluster, lan: Lan) -> list[LanNode]:
    nodes = invited.start([lan.add_host(), lan.add_host()])
    wait("both have the user", lambda: LOGIN[0] in nodes[1].command("users", "list"))
    return nodes


def test_a_correction_obeys_rules_and_passes_an_edge_and_a_bridge(invited: InvitedCluster, pair: list[LanNode], stack: ExitStack) -> None:
    hub, far = pair
    apply(hub, RULES)
    token = hub.command("edges", "add", "e", "--grant", "shop", "--address", "mqtt://127.0.0.1:1883")
    for name, text in {"token": token, "bridge.toml": BRIDGE, "password": LOGIN[1]}.items():
        (hub.folder / name).write_text(text)
    readers = [reader(node, stack, f"{ALICE} -t #") for node in pair]
    for port, flags in {1884: "--edge-token-file token", 1885: "--config bridge.toml --cluster-name other"}.items():
        command = f"{hub.binary} run --data-dir {port} --mqtt 127.0.0.1:{port} --cluster 127.0.0.1:0 --http 127.0.0.1:0 {flags}"
        background(hub, stack, command, "ready ")
        readers.append(reader(hub, stack, f"-p {port} -t #"))
    publish(far, "-r -t lamp/1 -m ON")
    assert poll(lambda: all(read() for read in readers), PATIENCE), [read() for read in readers]

    far.namespace.unplug()
    wait("the nodes are apart", lambda: all(node.members()[name_of(other)]["state"] == "dead" for node, other in (pair, pair[::-1])))
    publish(far, "-r -t safe/code -m 1234")
    publish(far, "-r -t lamp/1 -m OFF")
    far.namespace.plug()
    invited.await_converged()
    wait("all have OFF", lambda: all("lamp/1 OFF" in read() for read in readers))
    time.sleep(3)  # An echo would come now.
    assert [read() for read in readers] == [["lamp/1 ON", "lamp/1 OFF"]] * 4


def test_only_a_killed_worker_is_a_loss_and_any_node_clears_it(pair: list[LanNode], stack: ExitStack) -> None:
    first, second = pair
    background(first, stack, f"mosquitto_pub {ALICE} -q 2 -t jobs -m job --repeat 100000 --repeat-delay 0.01")
    for node in pair:
        for qos in (1, 2):
            run(node, f"mosquitto_sub {ALICE} -q {qos} -t $share/{node.name}-{qos}/jobs -C 20")
    time.sleep(12)  # Messages would wait ten seconds for a member.
    assert not any("no_member" in line for node in pair for line in node.logged())

    worker, _ = background(second, stack, f"stdbuf -oL mosquitto_sub {ALICE} -q 1 -t $share/g/jobs", "job")
    worker.send_signal(signal.SIGSTOP)
    time.sleep(2)
    worker.kill()
    wait("a loss is reported", lambda: "LOST" in second.command("status"))
    first.command("backlogs", "--seen")
    assert "LOST" not in second.command("status")
    name = name_of(second)
    second.end()
    assert name in run(first, f"{first.binary} backlogs --seen")


def test_rules_that_deny_everything_are_a_finding(pair: list[LanNode]) -> None:
    apply(pair[0], '[access]\nacl = "user bob\\ntopic #"')

    def is_found() -> bool:
        publish(pair[0], "-t lamp/1 -m ON")
        return "Access rules deny" in pair[1].command("status")

    wait("status names the rules", is_found)


def apply(node: LanNode, configuration: str) -> None:
    (node.folder / "cluster.toml").write_text(configuration)
    node.command("apply", "cluster.toml")


def run(node: LanNode, command: str) -> str:
    with node.namespace.entered():
        return subprocess.check_output(command.split(), cwd=node.folder, stderr=subprocess.STDOUT, text=True, timeout=PATIENCE)


def publish(node: LanNode, flags: str) -> None:
    run(node, f"mosquitto_pub {ALICE} {flags}")


def background(node: LanNode, stack: ExitStack, command: str, ready: str = "") -> tuple[subprocess.Popen[bytes], Callable[[], str]]:
    """Starts a command, and waits until it has printed `ready`. Returns its process, and a function that reads its output."""
    path = node.folder.with_name(f"{len(list(node.folder.parent.iterdir()))}.log")
    with node.namespace.entered(), path.open("w") as log:
        process = stack.enter_context(start_process(command.split(), cwd=node.folder, stdout=log, stderr=log))
    stack.callback(process.kill)
    wait(f"`{command}` runs", lambda: ready in path.read_text() or process.poll() is not None)
    assert process.poll() is None, path.read_text()
    return process, path.read_text


def reader(node: LanNode, stack: ExitStack, flags: str) -> Callable[[], list[str]]:
    """Subscribes. Returns a function that lists the topic and the payload of each message so far."""
    _, read = background(node, stack, f"stdbuf -oL mosquitto_sub -d -v -q 1 {flags}", "received SUBACK")
    return lambda: [line for line in read().splitlines() if line.startswith(("lamp/", "safe/"))]
