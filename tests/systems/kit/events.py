"""Events on a shared channel, while each node sends a reading a second. `tests/simulation/scenarios/disturbances.rs` describes them."""

import itertools
import math
import os
import random
import time
from collections.abc import Callable, Iterator
from contextlib import closing

from kit.contenders import RumorMq
from kit.device import PUBLISH, Device
from kit.mqtt import packet, text
from kit.nodes import poll
from kit.readings import READING_BYTES, Readings, Sensor
from kit.scenarios import Figures, Meter, delivery, paced

# The seconds over which a share of the channel is taken.
WINDOW = 30
RETAIN = 1
# An event takes one step in each second, and adds its own figures.
Event = Callable[[RumorMq, Figures], Iterator[None]]


def measure(cluster: RumorMq, name: str, seconds: float, patience: float) -> Figures:
    """Plays an event. For `leave`, `leave_idle` and `newcomer`, the cluster has to be started on a LAN."""
    if name == "newcomer":
        retain(cluster, 1000, 5000)
        poll(lambda: all_retain(cluster, 1000), patience, 1)
        cluster.network.channel.act_as_lan(False)
        time.sleep(WINDOW)
    figures: Figures = {}
    deaths, steps, offered = cluster.all_deaths(), EVENTS[name](cluster, figures), [(time.monotonic(), sent_bytes(cluster))]
    if name == "leave_idle":
        cluster.network.channel.act_as_lan(False)
        offered = [(time.monotonic(), sent_bytes(cluster)) for _ in paced(1, 4 * WINDOW)]
    with closing(Readings("plant", is_persistent=True)) as flow:
        flow.connect(cluster.hosts[1 : -1 if name == "ferry" else None], cluster.hosts[0])
        for turn, _ in enumerate(paced(len(flow.sensors), seconds)):
            if turn % len(flow.sensors) == 0:
                # What is sent on the LAN is not offered to the channel.
                if cluster.network.channel.is_lan.value:
                    offered.clear()
                next(steps, None)
                offered.append((time.monotonic(), sent_bytes(cluster)))
            flow.publish()
        for number in range(len(cluster.hosts)):
            cluster.network.channel.unplug(number, False)
        Meter(cluster).time_until(flow.is_complete, patience)
        figures["offered_percent"] = 800 * highest_rate(offered) / (cluster.network.profile.bits_per_second or math.inf)
        return figures | delivery(flow) | {"false_deaths": cluster.all_deaths() - deaths}


def highest_rate(samples: list[tuple[float, int]]) -> float:
    """Returns the most bytes a second over a window, from times and byte counts. A slow step leaves a gap between two samples."""
    rates = []
    for began, before in samples:
        ends = ((after - before) / (ended - began) for ended, after in samples if ended >= began + WINDOW)
        rates.append(next(ends, 0.0))
    return max(rates)


def leave(cluster: RumorMq, _: Figures) -> Iterator[None]:
    yield from wait(10)
    cluster.network.channel.act_as_lan(False)


def leave_idle(_cluster: RumorMq, _: Figures) -> Iterator[None]:
    """The nodes have left their LAN two minutes before the first client connects."""
    return iter(())


def fades(cluster: RumorMq, _: Figures) -> Iterator[None]:
    while True:
        period, dead = random.randint(10, 20), random.randint(1, 4)
        for is_dead, seconds in ((False, period - dead), (True, dead)):
            for number in range(len(cluster.hosts)):
                cluster.network.channel.unplug(number, is_dead)
            yield from wait(seconds)


def ferry(cluster: RumorMq, figures: Figures) -> Iterator[None]:
    """The last node and the first send each other a reading a second. A contact is complete if all that waited has arrived."""
    last, figures["contacts"], figures["complete_contacts"] = len(cluster.hosts) - 1, 0, 0
    with closing(Sensor("board")) as board, closing(Sensor("shore")) as shore:
        ways = [(board, cluster.hosts[last], shore), (shore, cluster.hosts[0], board)]
        for device, host, _ in ways:
            device.connect(host)
            device.subscribe(f"to/{device.name}", 1)
        for second in itertools.count():
            if second % 120 == 0:
                cluster.network.channel.unplug(last, True)
            elif second % 120 == 100:
                waiting = [(set(device.acknowledged), other) for device, _, other in ways]
                cluster.network.channel.unplug(last, False)
            for device, host, other in ways:
                if not device.is_connected:
                    device.connect(host)
                device.publish(f"to/{other.name}", second, 1, READING_BYTES)
            yield
            if second % 120 == 119:
                figures["contacts"] += 1
                figures["complete_contacts"] += all(numbers <= set(device.numbers()) for numbers, device in waiting)


def picture(cluster: RumorMq, figures: Figures) -> Iterator[None]:
    return transfer(cluster, figures, lambda: retain(cluster, 1, 100_000), 1, 100_000 * (len(cluster.hosts) - 1))


def newcomer(cluster: RumorMq, figures: Figures) -> Iterator[None]:
    return transfer(cluster, figures, cluster.invite, 1000, 1000 * 5000)


EVENTS: dict[str, Event] = {it.__name__: it for it in (leave, leave_idle, fades, ferry, picture, newcomer)}


def transfer(cluster: RumorMq, figures: Figures, begin: Callable[[], None], messages: int, size: int) -> Iterator[None]:
    """Waits until all nodes retain these messages. The copies are the bytes beyond the usual ones, divided by `size`.

    The usual rate is the lower of those before and after the transfer. The first can include a change of transports.
    """
    figures["transferred_after"], before = math.inf, sent_bytes(cluster)
    yield from wait(WINDOW)
    meter, began = Meter(cluster), sent_bytes(cluster)
    begin()
    while not all_retain(cluster, messages):
        yield from wait(3)
    seconds, ended = meter.elapsed(), sent_bytes(cluster)
    figures["transferred_after"] = seconds
    yield from wait(WINDOW)
    while True:
        usual = min((began - before) / WINDOW, (sent_bytes(cluster) - ended) / (meter.elapsed() - seconds))
        figures["copies"] = (ended - began - usual * seconds) / size
        yield


def wait(seconds: int) -> list[None]:
    return [None] * seconds


def sent_bytes(cluster: RumorMq) -> int:
    return sum(it["bytes"] for it in cluster.network.channel.sent())


def retain(cluster: RumorMq, messages: int, size: int) -> None:
    with closing(Device("camera", is_persistent=False)) as camera:
        camera.connect(cluster.hosts[0])
        for number in range(messages):
            camera.send(packet(PUBLISH | RETAIN, text(f"pictures/{number}") + os.urandom(size)))
        camera.subscribe("done", 0)


def all_retain(cluster: RumorMq, messages: int) -> bool:
    return all(f"\nrumormq_retained_messages {messages}\n".encode() in (it.get("/metrics") or b"") for it in reversed(cluster.nodes))
