"""Readings from sensors on several hosts to one subscriber, and the time that each has taken."""

import json
import math
import os
import random
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from kit.device import Device
from kit.network import Host

READING_BYTES = 100
# A sensor skips a reading while this many are unacknowledged, so that a broker which stops reading does not block it.
MOST_IN_FLIGHT = 500


class Sensor(Device):
    """A client whose payloads are 100 bytes of JSON. A longer payload continues with bytes that cannot be compressed."""

    wills = 0

    def payload(self, number: int, size: int) -> bytes:
        values = {"number": number, "sensor": self.name, "time": int(1000 * time.time()), "temperature": round(random.gauss(21, 2), 2)}
        return json.dumps(values).ljust(READING_BYTES).encode() + os.urandom(size - READING_BYTES)

    def handle_payload(self, payload: bytes) -> None:
        if payload == b"offline":
            self.wills += 1
        else:
            self.arrivals.append((json.loads(payload[:READING_BYTES])["number"], time.monotonic()))


class Readings:
    """Sensors with clean sessions and wills, which take turns to publish with QoS 1. The subscriber gets their wills, too."""

    def __init__(self, topic: str, is_persistent: bool) -> None:
        self.topic, self.subscriber = topic, Sensor(f"{topic}-subscriber", is_persistent)
        self.sensors: list[Sensor] = []
        self.published: list[float] = []  # The time of each reading.
        self.turns = 0

    def connect(self, sources: Sequence[Host], target: Host) -> None:
        self.subscriber.connect(target)
        self.subscriber.subscribe(f"{self.topic}/#", 1)
        self.sensors = [Sensor(f"{self.topic}-{number}", is_persistent=False) for number in range(len(sources))]
        for sensor in self.sensors:
            sensor.will = f"{self.topic}/{sensor.name}/state"
        with ThreadPoolExecutor(len(sources)) as pool:
            list(pool.map(Sensor.connect, self.sensors, sources))

    def publish(self, size: int = READING_BYTES) -> None:
        sensor = self.sensors[self.turns % len(self.sensors)]
        self.turns += 1
        if len(sensor.in_flight) < MOST_IN_FLIGHT:
            self.published.append(time.monotonic())
            sensor.publish(f"{self.topic}/{sensor.name}", len(self.published) - 1, 1, size)

    def arrived(self) -> set[int]:
        return set(self.subscriber.numbers())

    def acknowledged(self) -> set[int]:
        return set().union(*(sensor.acknowledged for sensor in self.sensors))

    def is_complete(self) -> bool:
        return len(self.arrived()) == len(self.acknowledged()) == len(self.published)

    def latency(self, share: float, first: int = 0) -> float:
        """Returns the seconds within which this share of the readings from `first` on has arrived, or infinity if too many are missing."""
        arrivals = dict(reversed(self.subscriber.arrivals))
        latencies = sorted(arrivals.get(number, math.inf) - at for number, at in enumerate(self.published[first:], first))
        return latencies[math.ceil(share * len(latencies)) - 1]

    def disconnected(self) -> int:
        return sum(not client.is_connected for client in [self.subscriber, *self.sensors])

    def close(self) -> None:
        for client in [self.subscriber, *self.sensors]:
            client.close()
