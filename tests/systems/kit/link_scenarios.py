"""Further scenarios like those of `scenarios`, which measure how well links use a network."""

import math
import time
from contextlib import closing

from kit.contenders import Contender
from kit.nodes import poll
from kit.readings import MOST_IN_FLIGHT, READING_BYTES, Readings, Sensor
from kit.scenarios import Figures, Meter, paced

BACKLOG_BYTES, LONG_BYTES = 1000, 1_000_000
# The rest of a message is a reading, which a link compresses.
RANDOM_BYTES = BACKLOG_BYTES - READING_BYTES
# The readings a second that are tried, from all nodes together.
RATES = (20, 30, 45, 60, 80, 100, 125, 150, 180, 220, 260, 320, 400)


def backlog(cluster: Contender, seconds: float, patience: float) -> Figures:
    """Sends the backlog of a partition from the first node to the second. Its payloads take `seconds` at the network's rate.

    The goodput counts from the first message on. Links count as replaced after a quarter of the time.
    """
    channel, bits = cluster.network.channel, cluster.network.profile.bits_per_second
    assert bits, "a backlog needs a network with a rate"
    with closing(Readings("plant", is_persistent=False)) as flow:
        flow.connect(cluster.hosts[:1], cluster.hosts[1])
        await_route(flow, patience)
        channel.unplug(1)
        poll(lambda: cluster.deaths(0) > 0, patience)
        for _ in range(int(seconds * bits / 8 / BACKLOG_BYTES)):
            poll(lambda: len(flow.sensors[0].in_flight) < MOST_IN_FLIGHT, patience, 0.01)
            flow.publish(BACKLOG_BYTES)
        # A third node gets a replica of the backlog meanwhile.
        time.sleep(2 * seconds if len(cluster.hosts) > 2 else 5)
        arrivals = flow.subscriber.arrivals
        arrivals.clear()
        channel.unplug(1, False)
        figures = {"recovered_after": Meter(cluster).time_until(lambda: bool(arrivals), patience)}
        meter, first = Meter(cluster), len(arrivals)
        time.sleep(seconds / 4)
        opened = opened_links(cluster)
        time.sleep(seconds * 3 / 4)
        rate = (len(arrivals) - first) / meter.elapsed()
        return figures | meter.traffic() | {"rate": rate, "filled": 800 * rate * RANDOM_BYTES / bits, "replaced": opened_links(cluster) - opened}


def long_message(cluster: Contender, patience: float) -> Figures:
    """Sends a megabyte from the first node to the second. Meanwhile a client subscribes there, and a session moves there."""
    with closing(Readings("plant", is_persistent=False)) as flow, closing(Sensor("mover")) as mover:
        mover.connect(cluster.hosts[0])
        mover.subscribe("orders", 1)
        flow.connect(cluster.hosts[:1], cluster.hosts[1])
        await_route(flow, patience)
        meter = Meter(cluster)
        flow.publish(LONG_BYTES)
        time.sleep(2)
        began = meter.elapsed()
        flow.subscriber.subscribe("other", 1)
        subscribed = meter.elapsed()
        moved = meter.elapsed() if mover.connect(cluster.hosts[1]) else math.inf
        arrived = meter.time_until(lambda: len(flow.published) - 1 in flow.arrived(), patience)
        return {"suback_after": subscribed - began, "moved_after": moved - subscribed, "arrived_after": arrived}


def capacity(cluster: Contender, seconds: float, patience: float) -> Figures:
    """Raises the rate of readings until, twice in a row, more than 5 % of them take over 2 s. Returns the highest rate that has held."""
    figures, misses = {"readings": 0.0}, 0
    with closing(Readings("plant", is_persistent=True)) as flow:
        flow.connect(cluster.hosts[1:], cluster.hosts[0])
        await_route(flow, patience)
        for rate in RATES:
            first, meter = len(flow.published), Meter(cluster)
            for _ in paced(rate, seconds):
                flow.publish()
            traffic = meter.traffic()
            time.sleep(2)
            p95 = flow.latency(0.95, first)
            misses = misses + 1 if p95 > 2 else 0
            if misses == 0:
                figures = traffic | {"readings": rate, "p95": p95}
            elif misses == 2:
                break
    return figures


def await_route(flow: Readings, patience: float) -> None:
    """Publishes until a reading arrives. A SUBACK does not wait for other sites."""

    def has_arrived() -> bool:
        flow.publish()
        return bool(flow.subscriber.arrivals)

    if not poll(has_arrived, patience, 0.5):
        raise TimeoutError("no reading arrives")


def opened_links(cluster: Contender) -> int:
    return sum(cluster.logged(1).count(event) for event in ("link up", "link is up"))
