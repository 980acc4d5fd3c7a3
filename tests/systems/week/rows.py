"""What the operator does. `trial.nodes` is in random order, and its first node takes the first fault."""

import shutil
import signal
import time
from collections import namedtuple


def stop(trial, *nodes, how="stop"):
    trial.fault(how, " ".join(node.name for node in nodes))
    for node in nodes:
        node.is_serving = False
        node.process.send_signal(signal.SIGKILL if how == "kill" else signal.SIGTERM)
    trial.expect("stopped nodes end", lambda: all(node.process.poll() is not None for node in nodes))
    trial.cluster.note(f"OPERATOR sees exit codes {[node.process.returncode for node in nodes]}")
    if how == "stop" and any(node.process.returncode for node in nodes):
        raise RuntimeError("a stopped node did not end with code 0")


def start(trial, node):
    trial.fault("start", node.name)
    trial.cluster.spawn(node)
    trial.await_ready(node)


def keeper_of(trial, owner):
    def keeper():
        members = owner.view("cluster").get("members", [])
        return next((member["copy"] for member in members if member["name"].startswith(owner.name)), None)

    name = trial.ask(f"{owner.name} has a keeper", keeper)
    return next(node for node in trial.nodes if name.startswith(node.name))


def keeper_then_owner(trial, variant):
    owner = trial.nodes[0]
    keeper = keeper_of(trial, owner)
    stop(trial, keeper, how="kill" if variant == "kill" else "stop")
    if variant == "restart":
        start(trial, keeper)
    trial.wait(trial.choices.uniform(6, 45))
    stop(trial, owner, how="kill")


def restart_or_pause(trial, variant):
    if variant == "restart":
        rolling_restart(trial, variant)
    else:
        keeper = trial.paused = keeper_of(trial, trial.nodes[0])
        trial.fault("pause", keeper.name)
        keeper.process.send_signal(signal.SIGSTOP)
        trial.wait(5)
        keeper.process.send_signal(signal.SIGCONT)
        trial.fault("resume", keeper.name)
        trial.paused = None
        # A paused process cannot acknowledge: its own publisher's wait counts from here.
        for message in trial.publishers[trial.nodes.index(keeper)].waiting.values():
            message.sent = time.time()
    trial.wait(15)


def owner_then_keeper(trial, variant):
    keeper = keeper_of(trial, trial.nodes[0])
    stop(trial, trial.nodes[0], how="kill")
    trial.wait(20)
    stop(trial, keeper, how=variant)
    start(trial, keeper)


def rolling_restart(trial, _variant):
    for node in trial.nodes:
        stop(trial, node)
        start(trial, node)


def upgrade(trial, _variant):
    for node in trial.nodes:
        stop(trial, node)
        start(trial, node)
        trial.ask(f"{node.name} converges", lambda node=node: node.view("cluster").get("converged"))


def reconnect(trial, _variant):
    stop(trial, trial.nodes[0])


def stop_two(trial, variant):
    if variant == "together":
        stop(trial, *trial.nodes[:2])
    else:
        stop(trial, trial.nodes[0])
        stop(trial, trial.nodes[1])


def old_directory(trial, variant):
    node = trial.nodes[0]
    if variant == "restored":
        stop(trial, node)
        backup = shutil.copytree(node.disk, node.disk.with_suffix(".old"))
        start(trial, node)
        trial.wait(10)
        stop(trial, node, how=trial.choices.choice(["stop", "kill"]))
        shutil.rmtree(node.disk)
        backup.rename(node.disk)
    else:
        stop(trial, node, how="kill")
    start(trial, node)


def cut(seconds):
    def faults(trial, _variant):
        node = trial.nodes[0]
        trial.fault("cut", node.name)
        trial.cluster.cut(node)
        trial.wait(seconds)
        members = trial.ask("the members", lambda: node.view("cluster").get("members"))
        if sum(member["state"] == "dead" for member in members) != 2:
            raise RuntimeError("the node that is cut off does not take the others for dead")
        trial.fault("heal", node.name)
        trial.cluster.heal()

    return faults


# With `disks=None`, the seed says whether the nodes have data directories. The longest rows are first.
Row = namedtuple("Row", "faults variants disks cuts load", defaults=([""], None, False, {}))
ROWS = {
    "cut-90": Row(cut(90), cuts=True),
    "cut-30": Row(cut(30), cuts=True),
    "keeper-then-owner": Row(keeper_then_owner, ["stop", "kill", "restart"]),
    "owner-then-keeper": Row(owner_then_keeper, ["stop", "kill"]),
    "restart-or-pause": Row(restart_or_pause, ["restart", "pause"], disks=True),
    "old-directory": Row(old_directory, ["restored", "crashed"], disks=True, load={"rate": 50}),
    "upgrade": Row(upgrade, disks=False),
    "reconnect": Row(reconnect, load={"devices": 300, "devices_on": 1}),
    "stop-two": Row(stop_two, ["together", "in-turn"]),
    "big": Row(rolling_restart, disks=False, load={"offline": 3000, "rate": 100, "qos": (1,)}),
}
