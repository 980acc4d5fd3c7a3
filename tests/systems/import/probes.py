"""Probes that work alike on any broker. A verdict is true if the broker allows something. Its key begins with a port."""

import socket
import ssl
import time
from contextlib import closing, suppress

from kit.mqtt import packet, read_packet, text

# A client identifier, a user name and a password.
CLIENTS = [("c1", None, None), ("ann1", "ann", "secret"), ("c2", "bob", "secret"), ("c3", "ann", "former"), ("c4", "bare", ""), ("c5", "plain", "secret")]
TOPICS = ["a/x", "a/secret", "b", "u/ann", "c/c1", "z"]
BRIDGED = ["a/x", "a/y", "l/a/x", "r/a/x", "l/$state", "r/$state", "b/1", "r/b/1", "c", "l/c", "one", "two/x", "aws/$aws/1", "$aws/1", "l", "r", "z"]
PINGREQ, PINGRESP = b"\xc0\x00", 0xD0


class Connection:
    """A client of MQTT 5.0."""

    def __init__(self, port, host="127.0.0.1", context=None, is_web_socket=False):
        self.socket, self.is_web_socket, self.unread, self.messages = socket.create_connection((host, port), 20), is_web_socket, b"", {}
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if context:
            self.socket = context.wrap_socket(self.socket, server_hostname="localhost")
        self.stream = self.socket.makefile("rb")
        if is_web_socket:
            headers = ["Host: localhost", "Upgrade: websocket", "Connection: Upgrade", f"Sec-WebSocket-Key: {'A' * 22}=="]
            headers += ["Sec-WebSocket-Version: 13", "Sec-WebSocket-Protocol: mqtt"]
            self.socket.sendall("\r\n".join(["GET /mqtt HTTP/1.1", *headers, "", ""]).encode())
            while self.stream.readline().strip():
                pass

    def send(self, data):
        assert len(data) < 126
        self.socket.sendall(bytes([0x82, 0x80 | len(data), 0, 0, 0, 0]) + data if self.is_web_socket else data)

    def read(self, count):
        if not self.is_web_socket:
            return self.stream.read(count)
        while len(self.unread) < count and len(head := self.stream.read(2)) == 2 and head[0] & 15 != 8:
            self.unread += self.stream.read(int.from_bytes(self.stream.read(2), "big") if head[1] == 126 else head[1])
        data, self.unread = self.unread[:count], self.unread[count:]
        return data

    def ask(self, data):
        """Returns the first byte and the body of the answer, and notes the messages before it."""
        self.send(data)
        while (answer := read_packet(self))[0] >> 4 == 3:
            end = 2 + int.from_bytes(answer[1][:2], "big")
            self.messages[answer[1][2:end].decode()] = answer[1][-1:], bool(answer[0] & 1)
        return answer

    def connect(self, name, user=None, password=None):
        secrets = b"" if user is None else text(user) + text(password)
        first, body = self.ask(packet(0x10, text("MQTT") + bytes([5, 2 if user is None else 0xC2, 0, 0, 0]) + text(name) + secrets))
        if first != 0x20 or body[1]:
            raise ConnectionError("refused")
        return self

    def publish(self, topic, payload=b"x", qos=1, retain=True):
        first, body = self.ask(packet(0x30 | qos << 1 | retain, text(topic) + b"\0\1\0" + payload))
        return first == 0x30 + (qos << 4) and (len(body) < 3 or body[2] < 0x80)

    def subscribe(self, *filters):
        """Subscribes with QoS 0 and Retain As Published."""
        self.ask(packet(0x82, b"\0\1\0" + b"".join(text(it) + b"\x08" for it in filters)))
        return self

    def settle(self):
        """Returns the messages so far, once no more come."""
        count = -1
        while count < (count := len(self.messages)):
            time.sleep(0.1)
            assert self.ask(PINGREQ)[0] == PINGRESP
        return self.messages

    def close(self):
        self.stream.close()
        self.socket.close()


def of_listeners(listeners, directory):
    def context(certificate, version=ssl.TLSVersion.TLSv1_3):
        made = ssl.create_default_context(cafile=directory / "root.pem")
        made.maximum_version = version
        made.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            made.load_cert_chain(directory / f"{certificate}.pem", directory / f"{certificate}.key")
        return made

    def attempt(listener, client, action=lambda _: True, host="127.0.0.1", tls=None):
        """Returns the result of an action on a new connection, or None if the broker refuses or ends that."""
        tls = context("good") if tls is None and listener.has_tls else tls
        with suppress(OSError), closing(Connection(listener.port, host, tls, listener.is_web_socket)) as connection:
            return action(connection.connect(*client))
        return None

    verdicts, names = {}, {}
    for listener in listeners:
        port = listener.port
        for client in [*CLIENTS, ("", "ann", "secret"), ("", None, None)]:
            verdicts[port, "connect", client] = bool(attempt(listener, client))
        for client in CLIENTS[:2]:
            for host in ["127.0.0.2", "::1"]:
                verdicts[port, "address", host, client] = bool(attempt(listener, client, host=host))
            if listener.has_tls:
                ways = {"plain": False, "1.2": context("good", ssl.TLSVersion.TLSv1_2)} | {it: context(it) for it in [None, "revoked", "stranger", "unlisted"]}
                verdicts |= {(port, "tls", way, client): bool(attempt(listener, client, tls=tls)) for way, tls in ways.items()}
        for client in CLIENTS[:3]:
            names |= {f"{it}/{port}/{client[0]}": (port, "publish", it, client) for it in TOPICS}
            done = attempt(listener, client, lambda it, end=f"{port}/{client[0]}": [it.publish(f"{topic}/{end}") for topic in TOPICS])
            verdicts |= {(port, "publish", topic, client): is_taken for topic, is_taken in zip(TOPICS, done or [False] * len(TOPICS), strict=True)}
            verdicts[port, "qos 2", "z", client] = bool(attempt(listener, client, lambda it: it.publish("z", qos=2, retain=False)))
    for listener in listeners:
        for client in CLIENTS[:3]:
            topics = attempt(listener, client, lambda it: it.subscribe("#").settle()) or {}
            # Mosquitto 2.0.11 leaves the mountpoint in the topics that it delivers.
            verdicts |= {(listener.port, "receive", "", names[topic.removeprefix("m/")], client): True for topic in topics}
    return verdicts


def of_bridge(near_port, far_port, should_connect):
    with closing(Connection(near_port)) as near, closing(Connection(far_port)) as far:
        sides = {"near": near.connect("n"), "far": far.connect("f")}
        for side in sides.values():
            side.subscribe("#", "$aws/#", "$state", "$SYS/broker/connection/#")

        def fence(payload, seconds):
            """Returns whether a message has crossed in each direction."""
            for source, target, mark in [(near, far, payload), (far, near, payload.upper())]:
                end = time.monotonic() + seconds
                while target.settle().get("fence", [None])[0] != mark:
                    if time.monotonic() > end:
                        return False
                    source.publish("fence", mark, retain=False)
            return True

        verdicts = {(near_port, "connects"): fence(b"a", 30 if should_connect else 3)}
        for name, side in sides.items():
            verdicts |= {(near_port, "state", name, topic, it[0]): True for topic, it in side.messages.items() if topic != "fence"}
        for (name, source), target, mark in zip(sides.items(), [far, near], [b"n", b"f"], strict=True):
            if verdicts[near_port, "connects"]:
                assert all(source.publish(topic, mark) for topic in BRIDGED) and fence(bytes([mark[0] + 1]), 30)
                verdicts |= {(near_port, "from", name, topic, it[1]): True for topic, it in target.messages.items() if it[0] == mark}
        return verdicts


def differences(theirs, ours):
    """Returns the probes that only the import allows, and those that only Mosquitto allows."""

    def was_allowed(key):
        # A client whose name nobody checks could leave it out.
        could_be_anonymous = key[1] in ("publish", "qos 2", "receive") and theirs.get((key[0], "connect", CLIENTS[3]))
        return theirs.get(key) or could_be_anonymous and theirs.get((*key[:-1], CLIENTS[0]))

    def has_source(key, verdicts):
        """A message can be received only where it was taken."""
        return key[1] != "receive" or verdicts.get(key[3])

    more = [key for key, allows in ours.items() if allows and has_source(key, theirs) and not was_allowed(key)]
    return more, [key for key, allows in theirs.items() if allows and has_source(key, ours) and not ours.get(key)]
