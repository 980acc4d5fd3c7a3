"""The packets of MQTT 3.1.1 with QoS 1, and a client that sends them."""

import contextlib
import socket
import threading
import time
from collections.abc import Sequence
from io import BufferedIOBase

# The publishes that a client sends before it waits for their PUBACKs.
WINDOW = 500
CONNACK, DISCONNECT = b"\x20\2\0\0", b"\xe0\0"
Messages = Sequence[tuple[str, bytes]]


class Client:
    """A connection that expects exact answers, and therefore receives no messages."""

    def __init__(self, port: int, host: str = "127.0.0.1", timeout: float | None = 60) -> None:
        self.socket = socket.create_connection((host, port), timeout)
        self.stream = self.socket.makefile("rb")

    def connect(self, name: str = "") -> Client:
        """Starts a clean session without Keep Alive."""
        self.exchange(connect_packet(name), CONNACK)
        return self

    def subscribe(self, *filters: str) -> None:
        self.exchange(subscribe_packet(*filters), suback_packet(len(filters)))

    def publish(self, messages: Messages, retain: bool = False) -> None:
        """Publishes pairs of a topic and a payload. Returns when all are acknowledged."""
        for window in windows(messages, retain):
            self.exchange(*window)

    def exchange(self, packets: bytes, answers: bytes) -> None:
        self.send(packets)
        self.expect(answers)

    def send(self, packets: bytes) -> None:
        self.socket.sendall(packets)

    def expect(self, answers: bytes) -> None:
        if (received := self.stream.read(len(answers))) != answers:
            raise ConnectionError(f"the broker answers {received[:16].hex() or 'nothing'}")

    def close(self) -> None:
        self.stream.close()
        self.socket.close()


class ThreadedClient(Client):
    """A client with a thread that collects the payloads of messages, and only counts the answers."""

    def __init__(self, port: int, host: str) -> None:
        super().__init__(port, host, timeout=None)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lock, self.answers, self.packet_id, self.is_open = threading.Lock(), threading.Semaphore(0), 0, True
        self.messages: list[bytes] = []
        self.pairs: set[tuple[bytes, bytes]] = set()  # The different pairs of a topic and a payload.
        threading.Thread(target=self.read, daemon=True).start()

    def post(self, topic: str, payload: bytes, retain: bool = False) -> None:
        """Publishes without waiting for the PUBACK."""
        self.packet_id = self.packet_id % 65535 + 1
        self.send(publish_packet(topic, payload, self.packet_id, retain))

    def wait(self, count: int = 1) -> float:
        """Waits for answers. Returns the milliseconds that this has taken."""
        began = time.monotonic()
        for _ in range(count):
            if not self.answers.acquire(timeout=30):
                raise TimeoutError("the broker does not answer")
        return 1000 * (time.monotonic() - began)

    def send(self, packets: bytes) -> None:
        with self.lock:
            super().send(packets)

    def expect(self, answers: bytes) -> None:
        """Waits for one answer, whatever it says."""
        self.wait()

    def close(self) -> None:
        self.send(DISCONNECT)
        self.socket.shutdown(socket.SHUT_RDWR)

    def read(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                first, body = read_packet(self.stream)
                if first >> 4 != 3:
                    self.answers.release()
                    continue
                start = 2 + int.from_bytes(body[:2], "big")
                topic = body[2:start]
                if first & 6:
                    self.send(packet(0x40, body[start : start + 2]))
                    start += 2
                self.messages.append(body[start:])
                self.pairs.add((topic, body[start:]))
        self.is_open = False


def open_sessions(sessions: Sequence[tuple[int, str, str]], timeout: float = 60) -> list[Client]:
    """Connects a client with a new lasting session for each port, name and filter. No client waits for another."""
    clients = [Client(port, timeout=timeout) for port, _, _ in sessions]
    for client, (_, name, topic) in zip(clients, sessions, strict=True):
        client.send(connect_packet(name, lasts=True) + subscribe_packet(topic))
    for client in clients:
        client.expect(CONNACK + suback_packet(1))
    return clients


def windows(messages: Messages, retain: bool = False) -> list[tuple[bytes, bytes]]:
    """Returns the publishes and the PUBACKs of each window."""
    packets = [publish_packet(topic, payload, 1 + at % WINDOW, retain) for at, (topic, payload) in enumerate(messages)]
    pubacks = [packet(0x40, (1 + at).to_bytes(2, "big")) for at in range(WINDOW)]
    parts = (packets[at : at + WINDOW] for at in range(0, len(packets), WINDOW))
    return [(b"".join(part), b"".join(pubacks[: len(part)])) for part in parts]


def connect_packet(
    name: str, lasts: bool = False, will: str | None = None, keep_alive: int = 0, login: tuple[str, str] | None = None
) -> bytes:
    """Returns a CONNECT. `will` is the topic of the retained will "offline". `login` is a user and its password."""
    flags = (0 if lasts else 2) | (0x2C if will else 0) | (0xC0 if login else 0)
    head = text("MQTT") + bytes([4, flags]) + keep_alive.to_bytes(2, "big")
    fields = [name, *([will, "offline"] if will else []), *(login or [])]
    return packet(0x10, head + b"".join(map(text, fields)))


def subscribe_packet(*filters: str) -> bytes:
    return packet(0x82, b"\0\1" + b"".join(text(it) + b"\1" for it in filters))


def suback_packet(count: int) -> bytes:
    return packet(0x90, b"\0\1" + b"\1" * count)


def publish_packet(topic: str, payload: bytes, packet_id: int, retain: bool) -> bytes:
    return packet(0x32 | retain, text(topic) + packet_id.to_bytes(2, "big") + payload)


def read_packet(stream: BufferedIOBase) -> tuple[int, bytes]:
    """Returns the first byte and the body of the next packet. Raises `ConnectionError` at the end of the stream."""

    def read(count: int) -> bytes:
        if len(data := stream.read(count)) < count:
            raise ConnectionError("the broker has closed the connection")
        return data

    first, length, shift, byte = read(1)[0], 0, 0, 128
    while byte > 127:
        byte = read(1)[0]
        length, shift = length | (byte & 127) << shift, shift + 7
    return first, read(length)


def packet(first: int, body: bytes) -> bytes:
    head, length = [first], len(body)
    while length > 127:
        head.append(length & 127 | 128)
        length >>= 7
    return bytes([*head, length]) + body


def text(value: str) -> bytes:
    encoded = value.encode()
    return len(encoded).to_bytes(2, "big") + encoded
