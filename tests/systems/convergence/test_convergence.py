"""Plays events to two real Prometheus servers, and checks what the dashboards and `status` show of them.

One server has the shipped configuration, and scrapes all nodes through the first. The other scrapes each node directly, on
cables that no fault affects. Both use the shipped interval.
"""

import json
import math
import random
import time
from contextlib import closing
from itertools import count, product

import pytest
from kit.grafana import Dashboard, Tile
from kit.hosted import HostedCluster, HostedNode
from kit.mqtt import Client
from kit.network import full_mesh
from kit.nodes import poll, until
from kit.prometheus import DASHBOARDS, SHIPPED_CONFIG, Prometheus

pytestmark = [pytest.mark.timed, pytest.mark.needs("root", "ip", "iptables", "tc", "prometheus")]

# The seconds within which every display has to show a new state.
DELAY = 15
COLOURS = {"converged": "green", "catching up": "orange", "partitioned": "red"}
EXIT_CODES = {"converged": 0, "catching up": 3, "partitioned": 4}
# The rate of the link over which a partition heals, and the time for which it is that slow. The routes need longer.
THIN_LINK_BITS, THIN_LINK_SECONDS = 64_000, 40


class ScrapedNode(HostedNode):
    """A node that answers HTTP on all addresses. It advertises its loopback, so the first node passes on its metrics."""

    def address(self, listener):
        return f"0.0.0.0:{self.http}" if listener == "http" else super().address(listener)


class Stage:
    """Four nodes, and the displays of their state."""

    def __init__(self, binary, directory, stack, network, check, sites):
        self.network, self.check, self.stack, self.numbers = network, check, stack, count()
        self.cluster = stack.enter_context(closing(HostedCluster(binary, network, directory, node_type=ScrapedNode)))
        self.nodes = self.cluster.nodes
        for node, site in zip(self.nodes, sites, strict=True):
            node.flags += (f"--advertise-http=127.0.0.1:{node.http}", *([f"--site={site}"] if site else []))
            node.seeds = [self.nodes[sites.index(site)]] if node is not self.nodes[sites.index(site)] else node.seeds
        outside, config = network.add_clients(network.hosts), directory / "direct.yml"
        targets = [{"targets": [f"{it.host}:{it.http}"], "labels": {"cluster": "rumormq", "node": it.full_name}} for it in self.nodes]
        settings = SHIPPED_CONFIG.read_text().partition("    http_sd_configs:")[0].replace("- rumormq.rules", f"- {DASHBOARDS}/prometheus/rumormq.rules")
        config.write_text(f"{settings}    static_configs: {json.dumps(targets)}\n")
        self.servers = {
            "through one member": stack.enter_context(closing(Prometheus(network.hosts[0], directory))),
            "directly": stack.enter_context(closing(Prometheus(outside, directory, config))),
        }
        self.cluster.start()
        for server in self.servers.values():
            server.expect("up", {node.full_name: 1 for node in self.nodes})
        self.names = ["convergence", "cluster", "mesh", *(["sites"] if any(sites) else [])]
        self.clients = [self.connect(node) for node in self.nodes]

    def connect(self, node):
        with node.namespace.entered():
            return self.stack.enter_context(closing(Client(node.mqtt, node.host).connect()))

    def dashboards(self, name="convergence", at=None):
        return {way: Dashboard(name, server, at) for way, server in self.servers.items()}

    def wrong_tiles(self, state, at):
        """Returns the tiles that do not show this state at a Unix time. A converged cluster has nothing red or empty."""
        wrong = {}
        for name in self.names:
            for way, dashboard in self.dashboards(name, at).items():
                row = dashboard.first_row()
                assert "State" in row
                for title, tiles in row.items():
                    is_alarm = state == "converged" and any(it.colour == "red" or it.text == "No data" for it in tiles)
                    if is_alarm or title == "State" and tiles != [Tile(state, COLOURS[state])]:
                        wrong[f"{name}: {title}, scraped {way}"] = tiles
        return wrong

    def wrong_status(self, state):
        """Returns the output of `status` on a bystander, unless it has this state and its exit code."""
        status = self.nodes[1].command("status", "--check")
        is_right = status.returncode == EXIT_CODES[state] and f" {state} for " in status.stdout
        return "" if is_right else status.stdout + status.stderr

    def shows(self, event, state, began):
        """Checks that all displays show a state in time, after an event at a Unix time."""
        is_shown = poll(lambda: not self.wrong_status(state), began + DELAY - time.time(), 0.3)
        self.check(f"status shows {event} as {state}", is_shown, f"after {time.time() - began:.1f} s" if is_shown else self.wrong_status(state))
        # Prometheus is asked about past moments, so the time of the queries does not count.
        for seconds in range(1, DELAY + 1):
            time.sleep(max(0, began + seconds - time.time()))
            states = [it.tiles("State")[0].text for it in self.dashboards(at=began + seconds).values()]
            if set(states) == {state} and not self.wrong_tiles(state, began + seconds):
                break
        wrong = self.wrong_tiles(state, began + seconds)
        self.check(f"the dashboards show {event} as {state}", not wrong, wrong or f"after {seconds} s")

    def keeps(self, event, state, seconds, clients=()):
        """Checks that all displays keep showing a state, while these clients add a filter before each look at `status`."""
        began, wrong = time.time(), []
        while time.time() < began + seconds:
            for client in clients:
                client.subscribe(f"changing/{next(self.numbers)}")
            wrong.append(self.wrong_status(state))
            time.sleep(0.5)
        wrong += [self.wrong_tiles(state, began + after) for after in range(0, seconds + 1, 3)]
        self.check(f"{event} stays {state}", not any(wrong), next(filter(None, wrong), f"{len(wrong)} looks in {seconds} s"))

    def cut(self, near, far):
        began = time.time()
        self.network.set(broken=product(near, far))
        return began

    def shows_sides(self, near, far, began):
        """Checks that the sides are named, and that all cells between them are red, in time after a cut."""
        near, far = (", ".join(self.nodes[number].full_name for number in side) for side in (near, far))
        time.sleep(max(0, began + DELAY - time.time()))
        for way, dashboard in self.dashboards(at=began + DELAY).items():
            sides = {(labels["side"], labels["unreachable"]) for labels, _ in dashboard.samples("Sides")}
            wanted = {(near, far), (far, near)} if way == "directly" else {(near, far)}
            self.check(f"the sides are named, scraped {way}", sides == wanted, sides)
            cells = dashboard.samples("Who reaches whom")
            shown = {dashboard.display("Who reaches whom", value) for it, value in cells if (it["from"] in near) != (it["to"] in near)}
            self.check(f"all cells between the sides are red, scraped {way}", shown == {Tile("unreachable", "red")}, shown)

    def heal_slowly(self, far, seed):
        """Makes 900 routes on the first node, and heals the partition over a thin link to the hosts in `far`."""
        chance, lagging = random.Random(seed), self.nodes[far[-1]]
        for _ in range(9):
            self.clients[0].subscribe(*(f"plant/{chance.randbytes(400).hex()}" for _ in range(100)))
        routes = self.nodes[0].members()[self.nodes[0].full_name]["routes"]
        for number in far:
            self.network.limit(number, THIN_LINK_BITS, 0.3)
        self.network.set()
        healed = time.time()
        self.shows("a slow heal", "catching up", healed)
        for way, dashboard in self.dashboards().items():
            lags = {(it["lagging"], it["origin"], it["table"]) for it, _ in dashboard.samples("Who lags")}
            self.check(f"the lag is named, scraped {way}", any(it[1:] == (self.nodes[0].full_name, "routes") for it in lags), lags)
        time.sleep(max(0, healed + THIN_LINK_SECONDS - time.time()))
        for number in far:
            self.network.switch.run(f"tc qdisc del dev port{number} root")
        until("the routes arrive", lambda: lagging.members()[self.nodes[0].full_name]["routes"] >= routes)
        arrived = time.time()
        self.shows("the end of the heal", "converged", arrived)
        shown = {way: float(dashboard.tiles("Last convergence")[0].text) for way, dashboard in self.dashboards().items()}
        shown["status"] = json.loads(self.nodes[1].command("status", "--json").stdout)["convergence"]["recent"][0]["seconds"]
        is_near = all(math.isclose(seconds, arrived - healed, abs_tol=(arrived - healed) / 5) for seconds in shown.values())
        self.check("the time of the heal is right within a fifth", is_near, f"{shown} for {arrived - healed:.1f} s")


@pytest.fixture
def make_stage(binary, directory, stack, make_network, check):
    return lambda sites: Stage(binary, directory, stack, make_network(full_mesh(len(sites))), check, sites)


def test_all_displays_follow_the_events_of_one_site(make_stage, seed):
    stage = make_stage([None] * 4)
    stage.shows("a new cluster", "converged", time.time())
    stage.keeps("a cluster whose subscriptions change", "converged", 12, stage.clients)
    stage.network.set(loss=0.2)
    stage.keeps("a cluster with 20 % loss", "converged", 20, stage.clients)

    cut = stage.cut([0, 1, 2], [3])
    stage.shows("a partition", "partitioned", cut)
    stage.shows_sides([0, 1, 2], [3], cut)
    stage.heal_slowly([3], seed)

    victim = stage.nodes[2]
    victim.end()
    stage.shows("a kill", "partitioned", time.time())
    for way, dashboard in stage.dashboards().items():
        named = {labels["unreachable"] for labels, _ in dashboard.samples("Sides")}
        stage.check(f"the killed node is named, scraped {way}", named == {victim.full_name}, named)
    victim.start()
    stage.shows("its return", "converged", time.time())

    assert stage.nodes[3].command("leave").returncode == 0
    stage.keeps("a cluster that a node leaves", "converged", DELAY)


def test_all_displays_follow_a_cut_between_sites(make_stage, seed):
    stage = make_stage(["office", "office", "plant", "plant"])
    stage.shows("a new cluster", "converged", time.time())
    stage.keeps("a cluster whose subscriptions change", "converged", 6, stage.clients)
    cut = stage.cut([0, 1], [2, 3])
    stage.shows("a cut between sites", "partitioned", cut)
    stage.shows_sides([0, 1], [2, 3], cut)
    stage.heal_slowly([2, 3], seed)
