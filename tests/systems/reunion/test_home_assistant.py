"""Checks that a real Home Assistant shows the truth after partitions. It needs `tests/systems/install applications`."""

import json
import os
import random
import subprocess
import threading
import time
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from invited import LOGIN, PATIENCE, InvitedCluster
from kit.lan import LanNode
from kit.mqtt import Client, connect_packet, packet, read_packet, text
from kit.network import end_with_parent, full_mesh
from kit.nodes import poll

HERE = Path(__file__).resolve().parent
PYTHON = Path(os.environ.get("CARGO_TARGET_DIR") or HERE.parents[2] / "target").resolve() / "clients/home-assistant/bin/python"
DEVICES, ENTITIES_PER_DEVICE, PARTITIONS = 50, 4, 20
KEEP_ALIVE = 8
PINGREQ, PINGRESP = b"\xc0\0", b"\xd0\0"


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.needs("root", "ip", "iptables", "home-assistant/.installed")
def test_entities_equal_their_devices(invited: InvitedCluster, make_network, directory: Path, stack: ExitStack, seed: int) -> None:
    """Compares after each heal, since a later change would hide a wrong state. Some partitions follow another without a heal."""
    chance, network = random.Random(seed), make_network(full_mesh(3))
    nodes = invited.start(network.hosts)
    home = stack.enter_context(closing(HomeAssistant(nodes[0], directory)))
    devices = [stack.enter_context(closing(Sensor(number, chance.choice(nodes)))) for number in range(DEVICES)]

    def differences() -> list[str]:
        shown = home.states()
        truth = {entity: str(value) if it.node else "unavailable" for it in devices for entity, value in it.values.items()}
        return [f"{entity} shows {shown.get(entity)}, not {state}" for entity, state in truth.items() if shown.get(entity) != state]

    def expect_truth(when: str) -> None:
        began = time.monotonic()
        invited.await_converged()
        assert poll(lambda: not differences(), PATIENCE, 0.5), f"{when}: {differences()}"
        print(f"all entities are right {time.monotonic() - began:.1f} s after {when}")

    expect_truth("the start")
    for number in range(1, PARTITIONS + 1):
        alone, seconds = chance.choice([{0}, {1}, {2}, {0, 1, 2}]), chance.choice([2, 6, 6, 13, 20])
        print(f"partition {number} isolates {', '.join(nodes[it].name for it in alone)} for {seconds} s")
        network.set(broken=[link for link in network.links if alone & set(link)])
        for _ in range(seconds):
            for device in chance.sample(devices, 8):
                device.values[chance.choice(list(device.values))] += 1
            device = chance.choice(devices)
            device.node = chance.choice([it for it in [*nodes, *nodes, None] if it is not device.node])
            time.sleep(1)
        if number == PARTITIONS or chance.random() < 0.7:
            network.set()
            expect_truth(f"partition {number}")
    assert not poll(differences, 3 * KEEP_ALIVE, 0.5), "a late message has changed an entity"
    assert "connected=False" not in home.log.read_text(), "Home Assistant has lost its connection"


class HomeAssistant:
    """The program `home_assistant.py`, on the host of a node."""

    def __init__(self, node: LanNode, directory: Path) -> None:
        (directory / "configuration.yaml").touch()
        self.log, command = directory / "home-assistant.log", [PYTHON, HERE / "home_assistant.py", directory, *LOGIN]
        with node.namespace.entered(), self.log.open("w") as log:
            options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": log, "preexec_fn": end_with_parent}
            self.process = subprocess.Popen(command, text=True, **options)

    def states(self) -> dict[str, str]:
        print(file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, "Home Assistant has ended"
        return json.loads(line)

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()


class Sensor:
    """A device that retains its `values` on its `node`, and has no power while that is `None`.

    It leaves a node without closing the connection. After each connect it retains `online`, but repeats no value that a node
    has read. Half of the devices have a persistent session, and half of the entities have QoS 0.
    """

    def __init__(self, number: int, node: LanNode | None) -> None:
        self.name, self.is_persistent, self.node = f"device{number}", number % 2 == 1, node
        self.qos = {f"{self.name}_{at}": at % 2 for at in range(ENTITIES_PER_DEVICE)}
        self.values, self.availability = dict.fromkeys(self.qos, 0), f"availability/{self.name}"
        self.published: dict[str, int] = {}
        self.ended, self.thread = threading.Event(), threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self) -> None:
        with ExitStack() as connections:
            while not self.ended.wait(0.3):
                if node := self.node:
                    node.namespace.enter()
                    try:
                        self.serve(node, connections.enter_context(closing(Client(node.mqtt, timeout=PATIENCE))))
                    except OSError as error:
                        self.report(f"loses {node.name}: {error}")

    def serve(self, node: LanNode, client: Client) -> None:
        client.send(connect_packet(self.name, self.is_persistent, self.availability, KEEP_ALIVE, LOGIN))
        if code := read_packet(client.stream)[1][1]:
            raise ConnectionRefusedError(f"return code {code}")
        client.publish([(self.availability, b"online")], retain=True)
        self.report(f"is online on {node.name}")
        while self.node is node and not self.ended.is_set():
            changes = {entity: value for entity, value in self.values.items() if self.published.get(entity) != value}
            for entity, value in changes.items():
                self.publish(client, entity, b"%d" % value)
            client.exchange(PINGREQ, PINGRESP)
            self.published |= changes
            self.ended.wait(0.5)
        if not self.ended.is_set():
            self.report(f"falls silent on {node.name}")

    def publish(self, client: Client, entity: str, payload: bytes) -> None:
        topic = f"state/{entity}"
        if entity not in self.published:
            config = {"name": entity, "state_topic": topic, "availability_topic": self.availability, "qos": self.qos[entity]}
            client.publish([(f"homeassistant/sensor/{entity}/config", json.dumps(config).encode())], retain=True)
        if self.qos[entity]:
            client.publish([(topic, payload)], retain=True)
        else:
            client.send(packet(0x31, text(topic) + payload))

    def report(self, event: str) -> None:
        print(f"{time.strftime('%T', time.gmtime())} {self.name} {event}\n", end="")

    def close(self) -> None:
        self.ended.set()
        self.thread.join()
