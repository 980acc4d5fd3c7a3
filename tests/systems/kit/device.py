"""A client of MQTT 3.1.1 with all levels of QoS, which keeps its side of a session from connection to connection."""

import contextlib
import socket
import struct
import threading
import time

from kit.mqtt import DISCONNECT, connect_packet, packet, read_packet, text
from kit.network import Host

CONNACK, PUBLISH, PUBACK, PUBREC, PUBREL, PUBCOMP, SUBSCRIBE, SUBACK = 0x20, 0x30, 0x40, 0x50, 0x62, 0x70, 0x82, 0x90
UNSUBSCRIBE, DUP = 0xA2, 0x08
# Seconds after which a broker that does not answer or read counts as failed.
PATIENCE = 30


class Device:
    """A client whose payloads begin with a number. It connects from within the broker's host, so it loses no packets."""

    def __init__(self, name: str, is_persistent: bool = True) -> None:
        self.name, self.is_persistent, self.is_connected = name, is_persistent, False
        self.login: tuple[str, str] | None = None
        self.will: str | None = None
        self.uses_loopback = False
        self.arrivals: list[tuple[int, float]] = []  # The number and the time of each message.
        self.acknowledged: set[int] = set()
        # By packet identifier: the number of a message, and the packet to send again after a reconnect.
        self.in_flight: dict[int, tuple[int, bytes]] = {}
        self.unreleased: set[bytes] = set()
        self.lock, self.subacks, self.packet_id = threading.RLock(), threading.Semaphore(0), 0

    def connect(self, host: Host, port: int = 1883) -> bool:
        """Ends the former connection, and opens a new one. Returns Session Present."""
        self.close()
        self.host = host
        with host.entered():
            self.socket = socket.create_connection(("127.0.0.1" if self.uses_loopback else host.address, port), PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", PATIENCE, 0))
        self.stream = self.socket.makefile("rb")
        self.socket.sendall(connect_packet(self.name, self.is_persistent, self.will, login=self.login))
        first, body = read_packet(self.stream)
        if first != CONNACK or body[1]:
            raise ConnectionError(f"the broker refuses {self.name} with {body.hex()}")
        if not body[0]:
            self.unreleased.clear()
        self.socket.settimeout(None)
        with self.lock:
            self.is_connected, self.reader = True, threading.Thread(target=self.read, daemon=True)
            self.reader.start()
            self.send(b"".join(again for _, again in self.in_flight.values()))
        return bool(body[0])

    def subscribe(self, topic: str, qos: int) -> None:
        """Subscribes, and waits for the SUBACK."""
        self.send(packet(SUBSCRIBE, b"\xff\xff" + text(topic) + bytes([qos])))
        if not self.subacks.acquire(timeout=PATIENCE):
            raise TimeoutError(f"{self.name} gets no SUBACK")

    def unsubscribe(self, topic: str) -> None:
        """Unsubscribes without waiting for the UNSUBACK."""
        self.send(packet(UNSUBSCRIBE, b"\xff\xff" + text(topic)))

    def publish(self, topic: str, number: int, qos: int, size: int = 200, retain: bool = False) -> None:
        """Publishes without waiting for the acknowledgement."""
        with self.lock:
            self.packet_id = self.packet_id % 65534 + 1
            body = text(topic) + (self.packet_id.to_bytes(2, "big") if qos else b"") + self.payload(number, size)
            if qos:
                self.in_flight[self.packet_id] = number, packet(PUBLISH | DUP | qos << 1 | retain, body)
            self.send(packet(PUBLISH | qos << 1 | retain, body))

    def payload(self, number: int, size: int) -> bytes:
        return (b"%d" % number).ljust(size)

    def numbers(self) -> list[int]:
        return [number for number, _ in self.arrivals]

    def close(self) -> None:
        if hasattr(self, "reader"):
            self.send(DISCONNECT)
            self.reader.join(0.2)  # The broker closes the connection.
            self.abort()
            self.reader.join()
            self.stream.close()
            self.socket.close()
            del self.reader

    def abort(self) -> None:
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)

    def send(self, packets: bytes) -> None:
        with self.lock:
            try:
                self.socket.sendall(packets)
            except OSError:
                self.abort()

    def read(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                first, body = read_packet(self.stream)
                with self.lock:
                    self.handle(first, body)
        self.is_connected = False

    def handle(self, first: int, body: bytes) -> None:
        packet_id = int.from_bytes(body[:2], "big")
        if first & 0xF0 == PUBLISH:
            self.handle_publish(first >> 1 & 3, body[2 + int.from_bytes(body[:2], "big") :])
        elif first == PUBREL:
            self.unreleased.discard(body)
            self.send(packet(PUBCOMP, body))
        elif first == SUBACK:
            self.subacks.release()
        elif packet_id in self.in_flight:
            number, _ = self.in_flight[packet_id]
            self.acknowledged.add(number)
            if first == PUBREC:
                self.in_flight[packet_id] = number, packet(PUBREL, body)
                self.send(packet(PUBREL, body))
            else:
                del self.in_flight[packet_id]

    def handle_publish(self, qos: int, after_topic: bytes) -> None:
        packet_id, payload = (after_topic[:2], after_topic[2:]) if qos else (b"", after_topic)
        if qos < 2 or packet_id not in self.unreleased:  # [MQTT-4.3.3-2]
            self.handle_payload(payload)
        if qos == 2:
            self.unreleased.add(packet_id)
        if qos:
            self.send(packet(PUBACK if qos == 1 else PUBREC, packet_id))

    def handle_payload(self, payload: bytes) -> None:
        self.arrivals.append((int(payload), time.monotonic()))
