"""Two network namespaces, and a line of delay, loss and rate between their tap devices."""

import collections
import contextlib
import ctypes
import fcntl
import multiprocessing
import os
import random
import select
import struct
import subprocess
import time

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
LIBC = ctypes.CDLL(None, use_errno=True)
# A router drops what would wait for longer than this, unless the queue has fewer than ten full packets.
QUEUE_SECONDS = 0.3


class Site:
    """A namespace with three addresses. It ends with this process."""

    def __init__(self, number):
        self.addresses = [f"10.77.0.{10 * number + host}" for host in (1, 2, 3)]
        if LIBC.unshare(CLONE_NEWNET):
            raise SystemExit("network namespaces need root")
        self.namespace = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self.tap, TUNSETIFF, struct.pack("16sH", b"line", IFF_TAP | IFF_NO_PI))
        commands = ["link set lo up", "link set line addrgenmode none", "link set line up"]
        for command in commands + [f"address add {address}/24 dev line" for address in self.addresses]:
            subprocess.check_call(["ip", *command.split()])

    def force_congestion_control(self, name):
        """Has all connections across the line use this one, whichever their programs ask for."""
        self.enter()
        subprocess.check_call(f"ip route add 10.77.0.0/25 dev line congctl lock {name}".split())

    def enter(self):
        """Has this thread open its next sockets and start its next processes here."""
        if LIBC.setns(self.namespace, CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "setns")


class Line:
    """Carries the frames between two sites, in a process of its own."""

    def __init__(self, sites):
        self.quality, self.bytes = multiprocessing.RawArray("d", 3), multiprocessing.RawArray("q", 2)
        self.set()
        multiprocessing.Process(target=self.carry, args=([site.tap for site in sites],), daemon=True).start()

    def set(self, round_trip=0.15, loss=0.0, bits=10e6):
        self.quality[:] = [round_trip / 2, loss, bits / 8]

    def total(self):
        """Returns the bytes of all whole frames so far, in both directions."""
        return sum(self.bytes)

    def carry(self, taps):
        queues, busy, chance = [collections.deque(), collections.deque()], [0.0, 0.0], random.Random(1)
        while True:
            due = min((queue[0][0] for queue in queues if queue), default=time.monotonic() + 1)
            ready = select.select(taps, [], [], max(0, due - time.monotonic()))[0]
            (delay, loss, rate), now = self.quality, time.monotonic()
            for side, tap in enumerate(taps):
                with contextlib.suppress(BlockingIOError):
                    while tap in ready:
                        frame = os.read(tap, 2048)
                        if busy[side] - now < max(QUEUE_SECONDS, 15_000 / rate):
                            busy[side] = max(busy[side], now) + len(frame) / rate
                            self.bytes[side] += len(frame)
                            if chance.random() >= loss:
                                queues[side].append((busy[side] + delay, frame))
                while queues[side] and queues[side][0][0] <= now:
                    os.write(taps[1 - side], queues[side].popleft()[1])
