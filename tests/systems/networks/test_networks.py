"""Checks that a cluster is quiet when idle, and works on thin networks. The long variants need an optimised build."""

import math
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from kit import link_scenarios, scenarios
from kit.contenders import RumorMq, Serf
from kit.device import Device
from kit.emulation import Layout
from kit.nodes import poll
from kit.scenarios import Figures

pytestmark = [pytest.mark.timed, pytest.mark.needs("root", "ip", "iptables")]

# The seconds within which new nodes have converged.
CONVERGENCE = 60


@dataclass
class Case:
    binary: Path
    directory: Path
    stack: ExitStack
    check: Callable[[str, bool, str], None]

    def start(self, network: str, settle: float = 0, is_lan: bool = False) -> RumorMq:
        cluster = self.stack.enter_context(closing(RumorMq(Layout.parse(network), self.directory, self.binary)))
        cluster.network.channel.act_as_lan(is_lan)
        figures = scenarios.start(cluster, CONVERGENCE)
        assert figures["converged_after"] < math.inf, f"the nodes have not converged after {CONVERGENCE} s"
        self.at_most(figures, converged_after=CONVERGENCE, start_deaths=0)
        time.sleep(settle)
        return cluster

    def at_most(self, figures: Figures, **limits: float) -> None:
        for name, limit in limits.items():
            self.check(f"{name} is at most {limit:g}", figures[name] <= limit, f"{figures[name]:g}")

    def all_arrive(self, figures: Figures) -> None:
        self.check("all messages arrive", figures["arrived"] == figures["published"], f"{figures['arrived']} of {figures['published']}")
        self.at_most(figures, false_deaths=0, false_wills=0, disconnected=0)


@pytest.fixture
def case(binary: Path, directory: Path, stack: ExitStack, check: Callable[[str, bool, str], None]) -> Case:
    return Case(binary, directory, stack, check)


def long(*values: object) -> Any:
    return pytest.param(*values, marks=[pytest.mark.long, pytest.mark.timeout(1500)])


def test_idle_nodes_are_quiet_and_see_a_death(case: Case) -> None:
    cluster = case.start("lan", settle=5)
    # These seconds still have work of the start. `test_idle_processor_time` checks the 20 wake-ups of a settled node.
    case.at_most(scenarios.idle(cluster, 15), bytes=400, wakeups=25)
    case.at_most(scenarios.death(cluster, 10), all_see_after=3, false_deaths=0)


def test_death_under_loss(case: Case) -> None:
    case.at_most(scenarios.death(case.start("lan:30%", settle=3), 10), all_see_after=5, false_deaths=0)


@pytest.mark.long
@pytest.mark.parametrize("network", ["lan", "lan:16", "lan:30", "wifi", "radio", "narrow"])
def test_idle_bytes(case: Case, network: str) -> None:
    cluster = case.start(network, settle=30)
    bits, nodes = cluster.network.profile.bits_per_second, len(cluster.nodes)
    limit = bits / 8 / 5 / nodes if bits else 400 if nodes <= 16 else 600
    case.at_most(scenarios.idle(cluster, 120), busiest_bytes=limit, false_deaths=0)


@pytest.mark.long
@pytest.mark.needs("serf")
def test_idle_processor_time(case: Case, tmp_path: Path) -> None:
    serf = case.stack.enter_context(closing(Serf(Layout.parse("lan"), tmp_path)))
    assert scenarios.start(serf, CONVERGENCE)["converged_after"] < math.inf
    cluster = case.start("lan", settle=30)
    case.at_most(scenarios.idle(cluster, 120), wakeups=20, processor_us=scenarios.idle(serf, 120)["processor_us"])


@pytest.mark.parametrize(("network", "seconds"), [("radio", 10), ("narrow", 10), *(long(it, 600) for it in ("wifi", "radio", "narrow"))])
def test_readings_and_an_invitation(case: Case, network: str, seconds: int) -> None:
    cluster = case.start(network, settle=3)
    case.all_arrive(figures := scenarios.readings(cluster, seconds, 30))
    # In a short run, one packet that is lost a few times delays more than 5 % of the readings.
    case.at_most(figures, **{"p95" if seconds >= 60 else "p50": 2})
    if network == "radio":
        case.at_most(scenarios.invite(cluster, CONVERGENCE), joined_after=CONVERGENCE)


@pytest.mark.long
@pytest.mark.parametrize("network", ["radio", "wifi", "narrow"])
def test_nodes_leave_a_lan(case: Case, network: str) -> None:
    cluster = case.start(network, settle=15, is_lan=True)

    def counted() -> float:
        return sum(node.samples("cluster_wire_bytes_total", 20)[0] for node in cluster.nodes)

    # The readings begin on the LAN.
    change = threading.Timer(10, cluster.network.channel.act_as_lan, [False])
    before, meter = counted(), scenarios.Meter(cluster)
    change.start()
    case.all_arrive(figures := scenarios.readings(cluster, 40, 60))
    sent = meter.traffic()["bytes"] * len(cluster.nodes) * meter.elapsed()
    figures["count_error"] = abs((counted() - before) / sent - 1)
    figures["offered_share"] = 8 * figures["bytes"] * len(cluster.nodes) / (cluster.network.profile.bits_per_second or math.inf)
    case.at_most(figures, p95=4 if network == "narrow" else 2, offered_share=1.1, count_error=0.1)


@pytest.mark.parametrize(("network", "seconds"), [("radio:3", 4), long("radio", 60)])
def test_overload(case: Case, network: str, seconds: int) -> None:
    patience = 20 * seconds
    case.all_arrive(figures := scenarios.overload(case.start(network), seconds, patience))
    case.at_most(figures, recovered_after=patience, local_slowest=1)


@pytest.mark.parametrize("network", ["mobile:sites", long("mobile")])
def test_a_long_message_and_a_session_pass_a_small_mtu(case: Case, network: str) -> None:
    case.at_most(link_scenarios.long_message(case.start(network), 60), moved_after=30, arrived_after=60)


@pytest.mark.long
@pytest.mark.parametrize("network", ["lan:2:1000kbit", "lan:2:1000kbit:sites"])
def test_a_long_message_is_overtaken(case: Case, network: str) -> None:
    case.at_most(link_scenarios.long_message(case.start(network, settle=10), 60), suback_after=2, moved_after=2, arrived_after=60)


@pytest.mark.parametrize("network", ["satellite", long("satellite:sites"), long("mobile"), long("mobile:sites")])
def test_an_invited_node_joins(case: Case, network: str) -> None:
    case.at_most(scenarios.invite(case.start(network), 2 * CONVERGENCE), joined_after=2 * CONVERGENCE)


def test_a_node_without_the_users_is_unavailable(case: Case) -> None:
    cluster = case.stack.enter_context(closing(RumorMq(Layout.parse("lan:2"), case.directory, case.binary, "--join-grace=1s")))
    (passwords := case.directory / "passwords").touch(0o600)
    for node in cluster.nodes:
        node.flags = tuple(it for it in node.flags if "anonymous" not in it) + (f"--password-file={passwords}",)
    cluster.network.channel.unplug(1)
    cluster.start()

    def is_refused_with(code: str) -> bool:
        client = Device("stranger")
        client.login = ("alice", "secret")
        with pytest.raises(ConnectionError) as refusal:
            client.connect(cluster.hosts[1])
        return str(refusal.value).endswith(code)

    assert poll(lambda: "no client is let in" in cluster.logged(1), 30)
    assert not is_refused_with("0004")
    cluster.network.channel.unplug(1, False)
    assert poll(lambda: is_refused_with("0004"), 30, 0.5)
