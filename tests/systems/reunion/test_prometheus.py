"""Checks that one reachable node is enough to monitor all, with a real Prometheus and the shipped configuration."""

import math
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from http.client import HTTPException
from pathlib import Path
from urllib.parse import urlencode

import pytest
from invited import PATIENCE, InvitedCluster, name_of, wait
from kit import scenarios
from kit.contenders import RumorMq
from kit.emulation import Layout
from kit.network import Network, chain
from kit.prometheus import Prometheus

pytestmark = pytest.mark.needs("root", "ip", "iptables")

# The seconds between two scrapes of a node on a thin network, and Prometheus's default limit for a scrape.
SCRAPE_INTERVAL, SCRAPE_TIMEOUT = 30, 10


@pytest.fixture
def network(make_network) -> Network:
    return make_network(chain(5))


@pytest.fixture
def prometheus(invited: InvitedCluster, network: Network, directory: Path, stack: ExitStack) -> Prometheus:
    """A server beside the first node of a running chain."""
    invited.start(network.hosts)
    return stack.enter_context(closing(Prometheus(network.hosts[0], directory)))


@pytest.mark.needs("prometheus")
def test_each_node_of_a_chain_has_its_own_figures(invited: InvitedCluster, prometheus: Prometheus) -> None:
    incarnations = {name_of(node): node.samples("incarnation", PATIENCE)[0] for node in invited.nodes}
    assert len(set(incarnations.values())) == 5
    prometheus.expect("rumormq_incarnation", incarnations)
    assert len(wait("Prometheus answers", lambda: prometheus.query("up", "instance"))) == 5

    *survivors, victim = incarnations
    invited.nodes[-1].end()
    prometheus.expect("up", dict.fromkeys(survivors, 1) | {victim: 0})
    prometheus.expect(f'rumormq_converged{{node="{victim}"}}', {})
    with pytest.raises(HTTPException, match="status 503"):
        invited.nodes[0].fetch(f"/metrics?{urlencode({'node': victim})}", PATIENCE)


@pytest.mark.long
@pytest.mark.needs("prometheus")
def test_a_kill_and_a_partition_fire_alerts_until_the_heal(invited: InvitedCluster, network: Network, prometheus: Prometheus) -> None:
    names, last = [name_of(node) for node in invited.nodes], invited.nodes[-1]

    def expect_no_alerts() -> None:
        prometheus.expect("rumormq_converged", dict.fromkeys(names, 1))
        prometheus.expect("ALERTS", {}, "alertname")

    expect_no_alerts()
    for cause, heal, unreachable in [(last.end, last.start, names[4:]), (lambda: network.set(broken=[(1, 2)]), network.set, names[2:])]:
        cause()
        firing = 'ALERTS{alertname="RumorMQNodeUnreachable", alertstate="firing"}'
        prometheus.expect(firing, dict.fromkeys(unreachable, 1), seconds=60 + PATIENCE)
        heal()
        expect_no_alerts()


@pytest.mark.long
@pytest.mark.timed
def test_scrapes_take_a_tenth_of_a_radio_channel(binary: Path, directory: Path, stack: ExitStack, check) -> None:
    """Scrapes all nodes through the first, spread over the interval as Prometheus does. Whole frames count, also lost ones."""
    cluster = stack.enter_context(closing(RumorMq(Layout.parse("radio"), directory, binary)))
    assert scenarios.start(cluster, PATIENCE)["converged_after"] < math.inf
    nodes, seconds = cluster.nodes, 4 * SCRAPE_INTERVAL

    def scrape(number: int) -> float:
        """Returns the seconds until the node's own page has come, which are infinite after an error or a wrong page."""
        node, began = nodes[number % len(nodes)], time.monotonic()
        with suppress(OSError, HTTPException):
            page = nodes[0].fetch(f"/metrics?{urlencode({'node': node.full_name})}", SCRAPE_TIMEOUT)
            if b"\nrumormq_incarnation %d\n" % node.view("cluster")["incarnation"] in page:
                return time.monotonic() - began
        return math.inf

    time.sleep(SCRAPE_INTERVAL)  # The traffic of the start must not count as idle traffic.
    idle, meter = scenarios.idle(cluster, 2 * SCRAPE_INTERVAL), scenarios.Meter(cluster)
    with ThreadPoolExecutor(len(nodes)) as pool:
        times = sorted(pool.map(scrape, (number for number, _ in enumerate(scenarios.paced(len(nodes) / SCRAPE_INTERVAL, seconds)))))
    time.sleep(max(0, seconds - meter.elapsed()))
    before, after = (8 * len(nodes) * it["bytes"] / cluster.network.profile.bits_per_second for it in (idle, meter.traffic()))
    figures = f"{times.count(math.inf)} of {len(times)} fail, median {times[len(times) // 2]:.1f} s, slowest {times[-1]:.1f} s"
    check("each scrape has the node's own page", math.inf not in times, figures)
    check("scrapes add at most a tenth of the channel", after - before <= 0.1, f"{after - before:.1%}, beside {before:.1%} of idle nodes")
    check("no node is taken for dead", not cluster.all_deaths())
