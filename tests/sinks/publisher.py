"""A quick publisher of MQTT 3.1.1 with QoS 1."""

import socket
import struct

WINDOW = 500


def text(value):
    return struct.pack("!H", len(value)) + value


def packet(first, body):
    head, length = [first], len(body)
    while length > 127:
        head.append(length & 127 | 128)
        length >>= 7
    return bytes([*head, length]) + body


def windows(messages):
    """Encodes pairs of a topic and a payload. Returns the number and the bytes of those that are sent together."""
    packets = [
        packet(0x32, text(topic.encode()) + struct.pack("!H", 1 + at % WINDOW) + payload)
        for at, (topic, payload) in enumerate(messages)
    ]
    return [(len(packets[at : at + WINDOW]), b"".join(packets[at : at + WINDOW])) for at in range(0, len(packets), WINDOW)]


class Publisher:
    def __init__(self, port, name):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.answers = self.socket.makefile("rb")
        self.socket.sendall(packet(0x10, text(b"MQTT") + b"\4\2\0\0" + text(name.encode())))
        self.expect(1, b"\x20")

    def expect(self, count, first):
        if self.answers.read(4 * count)[::4] != first * count:
            raise ConnectionError("the broker has not acknowledged")

    def send(self, count, packets):
        """Returns when all are acknowledged."""
        self.socket.sendall(packets)
        self.expect(count, b"\x40")

    def publish(self, messages):
        for window in windows(messages):
            self.send(*window)
