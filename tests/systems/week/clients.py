"""The clients of a run, the loop that drives them in one thread, and the checks of what they saw."""

import math
import random
import select
import statistics
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from cluster import clock

RECOVERY_MAX = 5
RUN_MAX = 600  # Also the Keep Alive, so that no client has to ping.
# Fewer than max_queued_messages, so that a full queue never explains a loss.
MESSAGES_PER_TOPIC = 950


class Client:
    """An MQTT 5.0 client. It reconnects after 0.3 s, to another node if its own is away."""

    def __init__(self, trial, name, node, topic=None, is_stored=True, has_will=False):
        self.trial, self.name, self.node, self.topic = trial, name, node, topic
        self.is_stored, self.has_will = is_stored, has_will
        self.paho, self.is_connected, self.is_subscribed = None, False, False
        self.attempts, self.retry_at = 0, 0
        self.received = defaultdict(list)  # For each payload, the nodes that have delivered it.

    def tick(self, now):
        if self.paho and self.paho.socket():
            return
        serving = [node for node in self.trial.nodes if node.is_serving]
        if now >= self.retry_at and serving:
            self.node = self.node if self.node.is_serving else self.trial.traffic.choice(serving)
            self.connect()

    def connect(self):
        if not (self.paho and self.is_stored):
            self.paho = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, self.name, protocol=mqtt.MQTTv5)
            self.paho.max_inflight_messages = 1000
            for callback in ("on_connect", "on_disconnect", "on_subscribe", "on_message", "on_publish"):
                setattr(self.paho, callback, getattr(self, callback, None))
        self.attempts += 1
        self.retry_at = time.time() + 0.3
        if self.has_will:
            self.paho.will_set(f"status/{self.name}", f"offline {self.name} {self.attempts}", qos=2, retain=True)
        properties = Properties(PacketTypes.CONNECT)
        properties.SessionExpiryInterval = 3600 if self.is_stored else 0
        try:
            self.paho.connect(
                "127.0.0.1", self.node.mqtt, RUN_MAX, clean_start=not self.is_stored, properties=properties
            )
        except OSError as error:
            self.trial.cluster.note(f"{self.name} cannot connect to {self.node.name}: {error}")

    def on_connect(self, paho, _data, flags, reason, _properties):
        self.trial.cluster.note(f"{self.name} on {self.node.name}: {reason}, Session Present {flags.session_present}")
        if reason.is_failure:
            return
        self.is_connected = True
        if self.is_stored and self.is_subscribed and not flags.session_present:
            self.trial.gone.append(f"{self.name} has no session on {self.node.name} at {clock(time.time())}")
        if self.topic and not (self.is_subscribed and flags.session_present):
            paho.subscribe(self.topic, qos=2)
        if self.has_will:
            paho.publish(f"status/{self.name}", f"online {self.name} {self.attempts}", qos=1, retain=True)

    def on_disconnect(self, _paho, _data, _flags, reason, _properties):
        self.trial.cluster.note(f"{self.name} is disconnected from {self.node.name}: {reason}")
        self.is_connected, self.retry_at = False, time.time() + 0.3

    def on_subscribe(self, _paho, _data, _id, reasons, _properties):
        self.is_subscribed = not reasons[0].is_failure

    def on_message(self, _paho, _data, message):
        self.received[message.payload.decode()].append(self.node.name)

    def is_ready(self):
        return self.is_connected and (self.is_subscribed or not self.topic)


class Publisher(Client):
    """The publisher of one node. It has no stored session and never sends a message again, so it doubles nothing."""

    def __init__(self, trial, node):
        super().__init__(trial, f"publisher-{node.name}", node, is_stored=False)
        self.messages, self.waiting, self.next_at = [], {}, 0

    def tick(self, now):
        trial = self.trial
        if self.node.is_serving:
            super().tick(now)
        if self.is_connected and trial.rate and now >= self.next_at and self.node is not trial.paused:
            self.next_at = max(self.next_at, now - 0.1) + 1 / trial.rate
            topic = trial.traffic.choice(trial.topics)
            payload, qos = f"{self.node.name}-{len(self.messages)}", trial.qos[topic]
            message = SimpleNamespace(payload=payload, topic=topic, qos=qos, sent=now, ended=math.inf, is_acked=False)
            self.messages.append(message)
            packet_id = self.paho.publish(topic, payload, qos).mid
            if self.is_connected:
                self.waiting[packet_id] = message
            else:
                message.ended = now
            trial.published[topic] += 1
            if trial.published[topic] > MESSAGES_PER_TOPIC:
                raise RuntimeError("the run took so long that queues would overflow")

    def on_publish(self, _paho, _data, packet_id, reason, _properties):
        message = self.waiting.pop(packet_id)
        message.ended, message.is_acked = time.time(), not reason.is_failure

    def on_disconnect(self, *arguments):
        super().on_disconnect(*arguments)
        while self.waiting:
            self.waiting.popitem()[1].ended = time.time()


class Trial:
    """A cluster under load: offline sessions, connected devices with wills, and a publisher and a witness per node."""

    def __init__(self, cluster, choices, offline=18, devices=18, devices_on=3, rate=20, qos=(1, 2)):
        self.cluster, self.nodes, self.choices = cluster, choices.sample(cluster.nodes, 3), choices
        self.traffic = random.Random(choices.random())  # Apart, because timing decides how often clients draw from it.
        self.topics = [f"data/{i}" for i in range(max(offline, devices))]
        self.qos = {topic: qos[i % len(qos)] for i, topic in enumerate(self.topics)}
        self.offline = [Client(self, f"offline-{i}", self.nodes[i // 2 % 3], f"data/{i}") for i in range(offline)]
        self.devices = [
            Client(self, f"device-{i}", self.nodes[i % devices_on], f"data/{i}", has_will=True) for i in range(devices)
        ]
        self.sensors = [Client(self, f"sensor-{n.name}", n, is_stored=False, has_will=True) for n in self.nodes]
        self.witnesses = [Client(self, f"witness-{node.name}", node, "status/#") for node in self.nodes]
        self.publishers = [Publisher(self, node) for node in self.nodes]
        self.active, self.faults, self.gone, self.published = [], [], [], Counter()
        self.rate, self.full_rate, self.paused = 0, rate, None
        self.deadline, self.thread = time.time() + RUN_MAX, ThreadPoolExecutor(1)

    def close(self):
        self.thread.shutdown()
        for client in self.offline + self.devices + self.sensors + self.witnesses + self.publishers:
            if client.paho and client.paho.socket():
                client.paho.socket().close()

    def poll(self):
        if time.time() > self.deadline:
            raise TimeoutError(f"the run did not end within {RUN_MAX} s")
        # Publishers are served with every group, so that the work of other clients does not count as a slow PUBACK.
        groups = [self.publishers + self.active[first : first + 10] for first in range(0, len(self.active) + 1, 10)]
        if not sum(map(serve, groups)):
            time.sleep(0.01)

    def wait(self, seconds, until=lambda: False):
        """Drives the clients for some seconds, or until a condition holds. Returns whether it holds."""
        end = time.time() + seconds
        while not (holds := until()) and time.time() < end:
            self.poll()
        return holds

    def expect(self, what, condition, seconds=60):
        if not self.wait(seconds, condition):
            raise TimeoutError(f"not within {seconds} s: {what}")

    def ask(self, what, question):
        """Repeats a blocking call beside the clients until it has a result, and returns that."""
        end = time.time() + 60
        while time.time() < end:
            answer = self.thread.submit(question)
            self.expect(what, answer.done)
            if answer.result():
                return answer.result()
            self.wait(0.05)
        raise TimeoutError(f"not within 60 s: {what}")

    def fault(self, name, detail):
        self.cluster.note(f"OPERATOR {name} {detail}")
        self.faults.append((time.time(), name))

    def await_ready(self, node):
        self.ask(f"{node.name} is ready", lambda: node.get("/readyz") is not None)
        self.cluster.note(f"OPERATOR sees {node.name} ready")
        node.is_serving = True

    def connect(self, clients):
        self.active += clients
        self.expect("clients connect", lambda: all(client.is_ready() for client in clients))

    def visit_offline(self, is_done):
        """Connects the clients of the offline sessions in groups, each until `is_done` holds for all its clients."""
        for first in range(0, len(self.offline), 200):
            group = self.offline[first : first + 200]
            self.connect(group)
            self.wait(15, lambda group=group: all(map(is_done, group)))
            self.wait(0.3)  # A double may follow the last message.
            for client in group:
                self.active.remove(client)
                client.paho.disconnect()

    def begin(self):
        for node in self.nodes:
            self.cluster.spawn(node)
        for node in self.nodes:
            self.await_ready(node)
        self.ask("the nodes meet", lambda: all(len(n.view("cluster").get("members", [])) == 3 for n in self.nodes))
        self.visit_offline(Client.is_ready)
        self.connect(self.witnesses + self.devices + self.sensors)
        self.wait(2)
        self.rate = self.full_rate
        self.wait(4)

    def recoveries(self):
        """Returns for each fault the seconds until PUBACK is as fast as before, or until the next fault.

        A publisher's second is slow if its median is more than 100 ms above twice the median before the first fault.
        """
        seconds = defaultdict(list)
        for publisher in self.publishers:
            for message in publisher.messages:
                if message.qos == 1:
                    seconds[publisher, int(message.sent)].append(message)
        before = [m.ended - m.sent for second in seconds.values() for m in second if m.sent < self.faults[0][0]]
        limit = 2 * statistics.median(before) + 0.1
        slow = [second for second in seconds.values() if statistics.median(m.ended - m.sent for m in second) > limit]
        slow = [m for second in slow for m in second if m.ended - m.sent > limit]
        ends = [at for at, _ in self.faults[1:]] + [math.inf]
        return [
            (name, at, max((min(m.ended, end) - at for m in slow if m.sent < end and m.ended > at), default=0))
            for (at, name), end in zip(self.faults, ends)
        ]

    def retained_offline(self):
        """Returns the connected devices that a new subscriber does not find retained as online."""
        readers = [Client(self, f"reader-{n.name}", n, "status/#", is_stored=False) for n in self.nodes if n.is_serving]
        self.connect(readers)
        online = {f"online {device.name} {device.attempts}" for device in self.devices + self.sensors}
        self.wait(10, lambda: all(online <= reader.received.keys() for reader in readers))
        return [f"{r.node.name} does not retain '{text}'" for r in readers for text in online - r.received.keys()]

    def judge(self):
        """Ends the load and fetches the offline sessions. Returns the figures, and the broken promises."""
        self.wait(15)  # Longer than a keeper waits before it publishes wills.
        self.rate = 0
        self.wait(10, lambda: not any(publisher.waiting for publisher in self.publishers))
        messages = {m.payload: m for publisher in self.publishers for m in publisher.messages}
        acked = defaultdict(list)
        for message in messages.values():
            if message.is_acked:
                acked[message.topic].append(message)

        def missing(client):
            return [m for m in acked[client.topic] if m.payload not in client.received]

        self.visit_offline(lambda client: not missing(client))
        self.wait(15, lambda: not any(map(missing, self.devices)))
        clients = self.active + [publisher for publisher in self.publishers if publisher.node.is_serving]
        self.expect("clients are connected at the end", lambda: all(client.is_ready() for client in clients))
        subscribers = self.offline + self.devices
        lost = [
            f"{c.name} lacks {m.payload} (QoS {m.qos}), sent {clock(m.sent)}, acknowledged {clock(m.ended)}"
            for c in subscribers
            for m in missing(c)
        ]
        exactly_once = [(c, p, nodes) for c in subscribers for p, nodes in c.received.items() if messages[p].qos == 2]
        doubled = [f"{c.name} got {p} from {nodes}" for c, p, nodes in exactly_once if len(nodes) > len(set(nodes))]
        after_move = sum(len(set(nodes)) > 1 for _, _, nodes in exactly_once)
        wills = [(c, p, nodes) for c in self.witnesses for p, nodes in c.received.items() if p.startswith("offline")]
        twice = [f"{c.name} got the will '{p}' from {nodes}" for c, p, nodes in wills if len(nodes) > 1]
        offline, recoveries = self.retained_offline(), self.recoveries()
        slow = [
            f"PUBACK is slow {s:.1f} s after {name} at {clock(at)}" for name, at, s in recoveries if s > RECOVERY_MAX
        ]
        unanswered = [f"{m.payload} has no answer" for m in messages.values() if m.ended == math.inf]
        figures = (
            f"acknowledged {sum(map(len, acked.values()))}, lost {len(lost)}, "
            f"QoS 2 doubled {len(doubled)} (+{after_move} by a move), sessions gone {len(self.gone)}, "
            f"wills {len({p for _, p, _ in wills})} ({len(twice)} twice, {len(offline)} left offline), "
            f"PUBACK fast after {', '.join(f'{name} {s:.1f}' for name, _, s in recoveries)} s"
        )
        return figures, slow + lost + doubled + self.gone + twice + offline + unanswered


def serve(clients):
    """Lets clients connect, publish, read and write, without waiting. Returns how many sockets were ready."""
    now, poller, by_socket = time.time(), select.poll(), {}
    for client in clients:
        client.tick(now)
        if client.paho and (socket := client.paho.socket()):
            by_socket[socket.fileno()] = client.paho
            poller.register(socket, select.POLLIN | client.paho.want_write() * select.POLLOUT)
    ready = poller.poll(0)
    for descriptor, events in ready:
        if events & ~select.POLLOUT:
            by_socket[descriptor].loop_read()
        if by_socket[descriptor].want_write():
            by_socket[descriptor].loop_write()
    return len(ready)
