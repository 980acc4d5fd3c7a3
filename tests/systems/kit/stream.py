"""Steady traffic between two clients, and the count of what has arrived."""

import contextlib
import threading
import time
from collections import Counter
from itertools import pairwise

from kit.device import Device

# The messages a second of a stream, by default. Every tenth one needs several full packets.
RATE, SIZES = 25, [200] * 9 + [4000]


class Stream:
    """Numbered messages from a publisher on one node to a subscriber on another. Both reconnect to their node."""

    def __init__(self, publisher: Device, subscriber: Device, topic: str, qos: int) -> None:
        self.publisher, self.subscriber = publisher, subscriber
        self.topic, self.qos, self.published, self.reconnects = topic, qos, 0, 0
        self.subscriber.subscribe(self.topic, qos)
        self.ended, self.thread = threading.Event(), threading.Thread(target=self.publish, daemon=True)

    def start(self, rate: float = RATE, sizes: list[int] = SIZES) -> None:
        self.began, self.rate, self.sizes = time.monotonic(), rate, sizes
        self.thread.start()

    def publish(self) -> None:
        while not self.ended.wait(1 / self.rate):
            for device in (self.publisher, self.subscriber):
                if not device.is_connected:
                    with contextlib.suppress(OSError):
                        device.connect(device.host)
                        self.reconnects += 1
            if self.publisher.is_connected:
                self.publisher.publish(self.topic, self.published, self.qos, self.sizes[self.published % len(self.sizes)])
                self.published += 1

    def close(self) -> None:
        self.ended.set()
        if self.thread.is_alive():
            self.thread.join()

    def is_complete(self) -> bool:
        return len(self.publisher.acknowledged) == len(set(self.subscriber.numbers())) == self.published

    def count(self) -> tuple[int, int, int, int, int]:
        """Returns how many messages were sent, not acknowledged, acknowledged and lost, repeated, and out of order."""
        numbers, acknowledged = self.subscriber.numbers(), set(self.publisher.acknowledged)
        firsts = list(dict.fromkeys(numbers))
        late = sum(later < earlier for earlier, later in pairwise(firsts))
        return self.published, self.published - len(acknowledged), len(acknowledged - set(firsts)), len(numbers) - len(firsts), late

    def repeated(self) -> set[int]:
        """Returns the messages that have arrived more than once."""
        return {number for number, count in Counter(self.subscriber.numbers()).items() if count > 1}

    def longest_gap(self, since: float) -> float:
        """Returns the longest time without a new message, from `since` until now."""
        since, firsts = max(since, self.began), dict(reversed(self.subscriber.arrivals))
        times = [since, *sorted(at for at in firsts.values() if at > since), time.monotonic()]
        return max(later - earlier for earlier, later in pairwise(times))
