"""Workers of a queue with Paho, each in a process of its own. Usage: workers.py CASE MQTT_PORT HTTP_PORT"""

import json
import os
import signal
import sys
import time
from multiprocessing import get_context
from urllib.request import ProxyHandler, Request, build_opener

from paho.mqtt import client as mqtt
from paho.mqtt.publish import multiple

CASE, PORT, HTTP = sys.argv[1], int(sys.argv[2]), sys.argv[3]
FORK = get_context("fork")
DONE = FORK.Array("i", 1000, lock=False)


def api(path, body=None):
    data, headers = body and json.dumps(body).encode(), {"Content-Type": "application/json"}
    return json.load(build_opener(ProxyHandler({})).open(Request(f"http://127.0.0.1:{HTTP}/api/v1/{path}", data, headers)))


def counts():
    return [api("queues")["queues"][0][key] for key in ("waiting", "in_flight", "dead_letters")]


def post(count):
    multiple([("jobs/a", str(job), 1) for job in range(count)], hostname="127.0.0.1", port=PORT)


def work(takes=0.0, bad=(), batch=1, qos=1, protocol=mqtt.MQTTv5):
    client, held = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=protocol, manual_ack=batch > 1), []

    def on_message(_client, _data, message):
        if int(message.payload) in bad:
            os.kill(os.getpid(), signal.SIGKILL)
        time.sleep(takes)
        held.append(message)
        if len(held) == batch:
            for each in held:
                DONE[int(each.payload)] += 1
                client.ack(each.mid, each.qos)
            held.clear()

    client.on_connect, client.on_message = lambda *_: client.subscribe("$queue/jobs", qos), on_message
    client.connect("127.0.0.1", PORT)
    client.loop_forever()


def start(**habits):
    process = FORK.Process(target=work, kwargs=habits, daemon=True)
    process.start()
    return process


def run_until(expected, *habits):
    """Keeps a worker for each of the habits running until the queue has these counts."""
    workers, end = [start(**it) for it in habits], time.monotonic() + 240
    while counts() != expected:
        assert time.monotonic() < end, counts()
        workers = [worker if worker.is_alive() else start(**it) for worker, it in zip(workers, habits, strict=True)]
        time.sleep(0.05)
    for worker in workers:
        worker.kill()


def crashes():
    post(1000)
    bad = list(range(7, 1000, 100))
    run_until([0, 0, 10], {"bad": bad}, {"bad": bad, "protocol": mqtt.MQTTv311})
    assert [job for job in range(1000) if not DONE[job]] == bad
    assert sorted(int(job["payload"]) for job in api("queues/jobs", {"action": "show"})["jobs"]) == bad


def restarts():
    post(1000)
    for _ in range(50):
        before, worker = sum(DONE), start(takes=0.01)
        while sum(DONE) < before + 3 and not all(DONE):
            time.sleep(0.005)
        worker.kill()
    run_until([0, 0, 0], {})
    assert all(DONE)


def batches():
    post(300)
    run_until([0, 300, 0], {"batch": 1000, "qos": 2})
    run_until([300, 0, 0])
    run_until([0, 0, 0], {"batch": 30})
    assert DONE[:300] == [1] * 300


def latecomers():
    post(200)
    start(takes=0.5)
    while not any(DONE):
        time.sleep(0.05)
    waiting, in_flight, _ = counts()
    assert in_flight <= 16 and waiting > 150, (waiting, in_flight)
    run_until([0, 0, 0], {}, {}, {})
    assert DONE[:200] == [1] * 200


globals()[CASE]()
