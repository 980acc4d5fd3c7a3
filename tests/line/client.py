"""A small MQTT 3.1.1 client with QoS 1."""

import contextlib
import socket
import struct
import threading
import time


def text(value):
    return struct.pack("!H", len(value)) + value.encode()


class Client:
    def __init__(self, site, host, name, lasts=False, will=None):
        site.enter()
        self.socket = socket.create_connection((site.addresses[host], 1883))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lock, self.answers, self.number = threading.Lock(), threading.Semaphore(0), 0
        self.messages, self.is_open = [], True
        threading.Thread(target=self.read, daemon=True).start()
        flags = (0 if lasts else 2) | (0x2C if will else 0)
        self.send(0x10, text("MQTT") + bytes([4, flags, 2, 88]) + text(name) + (text(will) + text("offline") if will else b""))
        self.wait()

    def send(self, first, body):
        head, length = [first], len(body)
        while length > 127:
            head.append(length & 127 | 128)
            length >>= 7
        with self.lock:
            self.socket.sendall(bytes([*head, length]) + body)

    def read(self):
        stream = self.socket.makefile("rb")
        with contextlib.suppress(OSError, IndexError):
            while True:
                first, length, shift, byte = stream.read(1)[0], 0, 0, 128
                while byte > 127:
                    byte = stream.read(1)[0]
                    length, shift = length | (byte & 127) << shift, shift + 7
                body = stream.read(length)
                if first >> 4 != 3:
                    self.answers.release()
                    continue
                start = 2 + int.from_bytes(body[:2], "big")
                if first & 6:
                    self.send(0x40, body[start : start + 2])
                    start += 2
                self.messages.append(body[start:])
        self.is_open = False

    def wait(self, count=1):
        """Waits for answers. Returns the milliseconds that this has taken."""
        began = time.monotonic()
        for _ in range(count):
            if not self.answers.acquire(timeout=30):
                raise TimeoutError("the broker does not answer")
        return 1000 * (time.monotonic() - began)

    def subscribe(self, topic):
        self.send(0x82, b"\0\1" + text(topic) + b"\1")
        return self.wait()

    def publish(self, topic, payload, retain=False):
        self.number = self.number % 65535 + 1
        self.send(0x32 | retain, text(topic) + struct.pack("!H", self.number) + payload)

    def close(self):
        self.send(0xE0, b"")
        self.socket.shutdown(socket.SHUT_RDWR)
