"""Habits of clients on a shared channel, and what they cost above the traffic of the idle cluster.

| habit | what happens |
|---|---|
| `local`, `local_fast` | On each node, 1 or 50 messages a second go to a persistent subscriber of that node. |
| `state` | The first node has 200 retained topics, and ten change in a second. |
| `visits`, `visits_persistent` | Each second, a client of each other node connects, sends a reading and disconnects. |
| `requests` | Each other node asks the first every 3 s, with a new reply topic. |
| `reading` | Each second, each other node sends a reading to the first. |
| `all` | Each second, each node sends a reading to subscribers on all nodes. |
| `alarm` | 6,000 readings of the last node wait after a partition. When they flow, another client there publishes on `plant/alarm`. |
| `laggard` | The last node is slow, and the others are on a LAN. It and the first subscribe to 50 messages of 1 kB a second. |
"""

import itertools
import json
import math
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import partial

from kit.contenders import Contender
from kit.device import PATIENCE
from kit.network import Host
from kit.nodes import poll
from kit.readings import READING_BYTES, Sensor
from kit.scenarios import Figures, Meter, paced

# The seconds over which the idle traffic is measured.
IDLE_SECONDS = 20
RETAINED_TOPICS = 200
WAITING_READINGS = 6000
# Each of the three publishers of `laggard` skips its turn with so many unacknowledged messages. Many clients allow 20.
LAGGARD_IN_FLIGHT = 7


@dataclass
class Habit:
    """A step that is taken `rate` times a second, with its number. It is done when all `receivers` have a message with that number."""

    rate: float
    step: Callable[[int], object]
    receivers: Callable[[int], list[Sensor]]


class Clients(ExitStack):
    """The clients of one measurement, and threads for those that wait for the broker."""

    def __init__(self, hosts: list[Host]) -> None:
        super().__init__()
        self.hosts, self.threads = hosts, ThreadPoolExecutor(32 * len(hosts))

    def connected(self, name: str, host: Host, topic: str = "", is_persistent: bool = False) -> Sensor:
        client = self.enter_context(closing(Sensor(name, is_persistent)))
        client.connect(host)
        if topic:
            client.subscribe(topic, 1)
        return client

    def on_each(self, name: str, hosts: list[Host], topic: str = "", is_persistent: bool = False) -> list[Sensor]:
        """Connects a client to each host. `{}` in the topic stands for the client's number."""
        return [self.connected(f"{name}-{at}", host, topic.format(at), is_persistent) for at, host in enumerate(hosts)]


def measure(cluster: Contender, name: str, seconds: float, patience: float) -> Figures:
    deaths, began = cluster.all_deaths(), []
    with Clients(cluster.hosts) as clients:
        habit = HABITS[name](clients)
        time.sleep(IDLE_SECONDS / 2)
        meter = Meter(cluster)
        time.sleep(IDLE_SECONDS)
        idle, meter = meter.traffic(), Meter(cluster)
        for number, _ in enumerate(paced(habit.rate, seconds)):
            began.append(time.monotonic())
            habit.step(number)
        in_time = sum(it < math.inf for it in latencies(habit, began))
        meter.time_until(lambda: math.inf not in latencies(habit, began), patience)
        traffic, elapsed, times = meter.traffic(), meter.elapsed(), latencies(habit, began)
        clients.threads.shutdown(cancel_futures=True)
    extra = {unit: (traffic[unit] - idle[unit]) * len(cluster.hosts) * elapsed for unit in ("bytes", "packets")}
    return traffic | {
        "share_percent": 800 * extra["bytes"] / seconds / (cluster.network.profile.bits_per_second or math.inf),
        "bytes_each": extra["bytes"] / len(began),
        "packets_each": extra["packets"] / len(began),
        "rate": in_time / seconds,
        "p95": sorted(times)[math.ceil(0.95 * len(times)) - 1],
        "false_deaths": cluster.all_deaths() - deaths,
    }


def alarm(cluster: Contender, patience: float) -> Figures:
    last, deadline = len(cluster.hosts) - 1, time.monotonic() + patience
    with Clients(cluster.hosts) as clients:
        office = clients.connected("office", cluster.hosts[0], "plant/#", is_persistent=True)
        sensor, panel = (clients.connected(name, cluster.hosts[last]) for name in ("sensor", "panel"))
        cluster.network.channel.unplug(last)
        time.sleep(IDLE_SECONDS)
        for number in range(WAITING_READINGS):
            poll(lambda: len(sensor.in_flight) < 100, deadline - time.monotonic(), 0.01)
            sensor.publish("plant/level", number, 1, READING_BYTES)
        poll(lambda: not sensor.in_flight, PATIENCE)
        cluster.network.channel.unplug(last, False)
        poll(lambda: office.arrivals, patience, 0.01)
        began = time.monotonic()
        panel.publish("plant/alarm", -1, 1, READING_BYTES)
        poll(lambda: len(set(office.numbers())) > WAITING_READINGS, patience)
        times = dict(reversed(office.arrivals))
    return {"alarm_after": times.get(-1, math.inf) - began, "readings_after": times.get(WAITING_READINGS - 1, math.inf) - began}


def latencies(habit: Habit, began: list[float]) -> list[float]:
    receivers = [habit.receivers(number) for number in range(len(began))]
    arrivals = {it: dict(reversed(it.arrivals)) for it in set(itertools.chain(*receivers))}
    return [max(arrivals[it].get(number, math.inf) for it in receivers[number]) - at for number, at in enumerate(began)]


def in_turns(senders: list[Sensor], topic: str) -> Callable[[int], None]:
    """Returns a step in which the next sender publishes. `{}` in the topic stands for the sender's number."""
    return lambda number: senders[number % len(senders)].publish(topic.format(number % len(senders)), number, 1, READING_BYTES)


def local(clients: Clients, rate: int) -> Habit:
    displays = clients.on_each("display", clients.hosts, "local/{}", is_persistent=True)
    step = in_turns(clients.on_each("sensor", clients.hosts), "local/{}")
    return Habit(rate * len(displays), step, lambda number: [displays[number % len(displays)]])


def state(clients: Clients) -> Habit:
    """A step is done with its PUBACK."""
    controller = clients.enter_context(closing(Acknowledged("controller", is_persistent=False)))
    controller.connect(clients.hosts[0])

    def change(number: int) -> None:
        controller.publish(f"state/{number % RETAINED_TOPICS}", number, 1, READING_BYTES, retain=True)

    for number in range(-RETAINED_TOPICS, 0):
        change(number)
    poll(lambda: not controller.in_flight, PATIENCE)
    time.sleep(IDLE_SECONDS)
    return Habit(10, change, lambda _: [controller])


def visits(clients: Clients, is_persistent: bool) -> Habit:
    office, hosts = clients.connected("office", clients.hosts[0], "plant/#", is_persistent=True), clients.hosts[1:]

    def visit(number: int) -> None:
        # Five clients of a node take turns, so a slow visit is not ended by the next one.
        with closing(Sensor(f"visitor-{number % (5 * len(hosts))}", is_persistent)) as visitor:
            visitor.connect(hosts[number % len(hosts)])
            visitor.publish(f"plant/{visitor.name}", number, 1, READING_BYTES)
            poll(lambda: not visitor.in_flight, PATIENCE, 0.02)

    # The first visit creates a persistent session, which is no habit.
    for number in range(-5 * len(hosts), 0):
        visit(number)
    return Habit(len(hosts), lambda number: clients.threads.submit(visit, number), lambda _: [office])


def requests(clients: Clients) -> Habit:
    askers = clients.on_each("asker", clients.hosts[1:])

    def reply_topic(number: int) -> str:
        return f"reply/{1 + number % len(askers)}/{number}"

    def ask(number: int) -> None:
        asker = askers[number % len(askers)]
        asker.subscribe(reply_topic(number), 1)
        asker.publish("plant/ask", number, 1, READING_BYTES)
        poll(lambda: number in asker.numbers(), PATIENCE, 0.02)
        asker.unsubscribe(reply_topic(number))

    server = clients.enter_context(closing(Server(reply_topic)))
    server.connect(clients.hosts[0])
    server.subscribe("plant/ask", 1)
    return Habit(
        len(askers) / 3,
        lambda number: clients.threads.submit(ask, number),
        lambda number: [askers[number % len(askers)]],
    )


def reading(clients: Clients) -> Habit:
    office = clients.connected("office", clients.hosts[0], "plant/#", is_persistent=True)
    return Habit(len(clients.hosts) - 1, in_turns(clients.on_each("sensor", clients.hosts[1:]), "plant/{}"), lambda _: [office])


def to_all(clients: Clients) -> Habit:
    displays = clients.on_each("display", clients.hosts, "all/#", is_persistent=True)
    return Habit(len(displays), in_turns(clients.on_each("sensor", clients.hosts), "all/{}"), lambda _: displays)


def laggard(clients: Clients) -> Habit:
    fast, _ = clients.on_each("display", [clients.hosts[0], clients.hosts[-1]], "plant/#", is_persistent=True)
    cameras = clients.on_each("camera", clients.hosts[:-1])

    def step(number: int) -> None:
        if len((camera := cameras[number % len(cameras)]).in_flight) < LAGGARD_IN_FLIGHT:
            camera.publish(f"plant/{camera.name}", number, 1, 1000)

    return Habit(50, step, lambda _: [fast])


class Acknowledged(Sensor):
    """A client that counts the PUBACK of a message as its arrival."""

    def handle(self, first: int, body: bytes) -> None:
        if sent := self.in_flight.get(int.from_bytes(body[:2], "big")):
            self.arrivals.append((sent[0], time.monotonic()))
        super().handle(first, body)


class Server(Sensor):
    """A client that answers each message on the topic for its number."""

    def __init__(self, reply_topic: Callable[[int], str]) -> None:
        super().__init__("server", is_persistent=False)
        self.reply_topic = reply_topic

    def handle_payload(self, payload: bytes) -> None:
        number = json.loads(payload)["number"]
        self.publish(self.reply_topic(number), number, 1, READING_BYTES)


HABITS: dict[str, Callable[[Clients], Habit]] = {
    "local": partial(local, rate=1),
    "local_fast": partial(local, rate=50),
    "state": state,
    "visits": partial(visits, is_persistent=False),
    "visits_persistent": partial(visits, is_persistent=True),
    "requests": requests,
    "reading": reading,
    "all": to_all,
    "laggard": laggard,
}
