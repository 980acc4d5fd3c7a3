"""What `benches/networks` and the tests of the named networks measure.

`start` comes first, and the other scenarios use the running cluster. Times are in seconds. The time until an event is
infinite if the event has not happened within `patience`.
"""

import math
import random
import re
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from kit.channel import COUNTERS
from kit.contenders import Contender, RumorMq
from kit.nodes import poll
from kit.readings import Readings

Figures = dict[str, float]
# The payloads of an overload have this multiple of the channel's rate, and this size.
OVERLOAD_FACTOR, OVERLOAD_BYTES = 3, 1000
# The messages a second between two clients of one node, during an overload.
LOCAL_RATE = 5


def start(cluster: Contender, patience: float) -> Figures:
    """Starts all nodes at once, and waits until they have converged."""
    meter = Meter(cluster)
    cluster.start()
    return {"converged_after": meter.time_until(cluster.has_converged, patience), "start_deaths": cluster.all_deaths()} | meter.traffic()


def invite(cluster: RumorMq, patience: float) -> Figures:
    """Has another node join by invitation, and waits until all nodes have converged."""
    meter = Meter(cluster)
    cluster.invite()
    joined_after = meter.time_until(cluster.has_converged, patience)
    # A node that still waits for the cookie has no metrics.
    return {"joined_after": joined_after} | ({"start_deaths": cluster.all_deaths()} if joined_after < math.inf else {})


def idle(cluster: Contender, seconds: float) -> Figures:
    """Measures what a node without clients sends and uses in a second. No request wakes the nodes meanwhile."""
    deaths, pids = cluster.all_deaths(), [process.pid for process in cluster.processes]
    meter, switches, used = Meter(cluster), context_switches(pids), processor_time(pids)
    time.sleep(seconds)
    cluster.check_running()
    node_seconds = len(pids) * meter.elapsed()
    return meter.traffic() | {
        "wakeups": (context_switches(pids) - switches).total() / node_seconds,
        "processor_us": 1e6 * (processor_time(pids) - used) / node_seconds,
        "false_deaths": cluster.all_deaths() - deaths,
    }


def readings(cluster: Contender, seconds: float, patience: float) -> Figures:
    """Sends a reading a second from each other node to a persistent subscriber on the first."""
    deaths = cluster.all_deaths()
    with closing(Readings("plant", is_persistent=True)) as flow:
        flow.connect(cluster.hosts[1:], cluster.hosts[0])
        meter = Meter(cluster)
        for _ in paced(len(flow.sensors), seconds):
            flow.publish()
        traffic = meter.traffic()
        meter.time_until(flow.is_complete, patience)
        return traffic | delivery(flow) | {"false_deaths": cluster.all_deaths() - deaths}


def overload(cluster: Contender, seconds: float, patience: float) -> Figures:
    """Like `readings`, at three times the channel's rate. The first and the last node also have two clients that talk to each other.

    The cluster has recovered when all messages have arrived and it has converged. The goodput is the bits of payload a
    second that arrive during the overload.
    """
    deaths, bits = cluster.all_deaths(), cluster.network.profile.bits_per_second
    assert bits, "an overload needs a network with a rate"
    with ExitStack() as stack:
        flow = stack.enter_context(closing(Readings("plant", is_persistent=True)))
        flow.connect(cluster.hosts[1:], cluster.hosts[0])
        pairs = [stack.enter_context(closing(Readings(topic, is_persistent=False))) for topic in ("first", "last")]
        for pair, host in zip(pairs, (cluster.hosts[0], cluster.hosts[-1]), strict=True):
            pair.connect([host], host)
        meter = Meter(cluster)
        for due in paced(OVERLOAD_FACTOR * bits / 8 / OVERLOAD_BYTES, seconds):
            flow.publish(OVERLOAD_BYTES)
            for pair in pairs:
                if pair.turns <= due * LOCAL_RATE:
                    pair.publish()
        figures = meter.traffic() | {"goodput": 8 * OVERLOAD_BYTES * len(flow.arrived()) / meter.elapsed()}
        figures["recovered_after"] = Meter(cluster).time_until(lambda: flow.is_complete() and cluster.has_converged(), patience)
        figures["local_slowest"] = max(pair.latency(1) for pair in pairs)
        return figures | delivery(flow) | {"false_deaths": cluster.all_deaths() - deaths}


def death(cluster: Contender, patience: float) -> Figures:
    """Unplugs a random node, and measures when the first and the last of the others take it for dead."""
    victim, *survivors = random.sample(range(len(cluster.hosts)), len(cluster.hosts))
    before = [cluster.deaths(number) for number in range(len(cluster.hosts))]
    time.sleep(random.random())  # The death has no fixed place between two probes.
    cluster.network.channel.unplug(victim)
    meter, seen = Meter(cluster), dict.fromkeys(survivors, math.inf)

    def have_all_seen() -> bool:
        for number in survivors:
            if seen[number] == math.inf and cluster.deaths(number) > before[number]:
                seen[number] = meter.elapsed()
        return math.inf not in seen.values()

    poll(have_all_seen, patience, 0.1)
    further = sum(max(0, cluster.deaths(number) - before[number] - 1) for number in survivors)
    return {"first_sees_after": min(seen.values()), "all_see_after": max(seen.values()), "false_deaths": sum(before) + further}


class Meter:
    """The time and the traffic since a moment."""

    def __init__(self, cluster: Contender) -> None:
        self.cluster, self.began, self.before = cluster, time.monotonic(), cluster.network.channel.sent()

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    def time_until(self, holds: Callable[[], bool], patience: float) -> float:
        def holds_while_running() -> bool:
            self.cluster.check_running()
            return holds()

        return self.elapsed() if poll(holds_while_running, patience, 0.25) else math.inf

    def traffic(self) -> Figures:
        """Returns the channel's counters for the average node, and the bytes of the busiest node, all for one second."""
        sent = [now - before for now, before in zip(self.cluster.network.channel.sent(), self.before, strict=True)]
        seconds, nodes = self.elapsed(), len(self.cluster.hosts)
        average = {name: sum(it[name] for it in sent) / nodes / seconds for name in COUNTERS}
        return average | {"busiest_bytes": max(it["bytes"] for it in sent) / seconds}


def delivery(flow: Readings) -> Figures:
    acknowledged, arrived = flow.acknowledged(), flow.arrived()
    return {
        "published": len(flow.published),
        "acknowledged": len(acknowledged),
        "arrived": len(arrived),
        "arrived_percent": 100 * len(arrived) / flow.turns,
        "missing": len(acknowledged - arrived),
        "p50": flow.latency(0.5),
        "p95": flow.latency(0.95),
        "false_wills": flow.subscriber.wills,
        "disconnected": flow.disconnected(),
    }


def paced(rate: float, seconds: float) -> Iterator[float]:
    """Yields `rate` times a second, each time the seconds since the first."""
    began = time.monotonic()
    for number in range(math.ceil(rate * seconds)):
        time.sleep(max(0, began + number / rate - time.monotonic()))
        yield number / rate


def context_switches(pids: list[int]) -> Counter[Path]:
    """Returns how often each running thread of these processes has gone to sleep. Preemption depends on other load, and does not count."""
    switches: Counter[Path] = Counter()
    for thread in (it for pid in pids for it in Path(f"/proc/{pid}/task").iterdir()):
        with suppress(FileNotFoundError, ProcessLookupError):
            switches[thread] = int(re.findall(r"\nvoluntary_ctxt_switches:\s*(\d+)", (thread / "status").read_text())[0])
    return switches


def processor_time(pids: list[int]) -> float:
    """Returns the sum of the clocks that `clock_getcpuclockid` names. The ticks in /proc are too coarse for an idle process."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)
