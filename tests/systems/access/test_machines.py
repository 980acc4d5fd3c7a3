"""Real nodes whose disk hangs or is read-only, and whose clock is behind."""

import base64
import glob
import hashlib
import hmac
import json
import os
import subprocess
import time

import pytest
from kit import mqtt
from kit.nodes import until

LIBFAKETIME = "/usr/lib/*/faketime/libfaketimeMT.so.1"


def run(*words, check=True):
    subprocess.run(words, check=check, capture_output=True)


def node_on_volume(site, name, *flags):
    """Returns a node that does not run yet, and has a file system of its own."""
    image, volume = site.directory / f"{name}.img", site.directory / f"{name}-volume"
    volume.mkdir()
    run("truncate", "--size=256M", image)
    run("mkfs.ext4", "-q", image)
    run("mount", "-o", "loop", image, volume)
    site.stack.callback(run, "umount", volume)
    node = site.node(name, *flags, waits=False)
    # A process that writes to a frozen file system cannot be killed.
    site.stack.callback(run, "fsfreeze", "--unfreeze", volume, check=False)
    node.disk = volume / "data"
    return node


@pytest.mark.timed
@pytest.mark.needs("root", "fsfreeze", "mkfs.ext4")
@pytest.mark.parametrize("seconds", [15, pytest.param(300, marks=pytest.mark.long)])
def test_a_frozen_disk_holds_up_no_other_node(site, seconds):
    frozen = node_on_volume(site, "a")
    frozen.start()
    nodes = [frozen, *(site.node(name, f"--join={frozen.address('cluster')}") for name in "bc")]
    for client in mqtt.open_sessions([(node.mqtt, node.name, "t") for node in nodes]):
        client.close()
    publishers = [mqtt.Client(node.mqtt).connect() for node in nodes[1:]]
    run("fsfreeze", "--freeze", frozen.disk.parent)
    end, waits = time.monotonic() + seconds, []
    while (began := time.monotonic()) < end:
        publishers[len(waits) % 2].publish([("t", b"%d" % len(waits))])
        waits.append(time.monotonic() - began)
        time.sleep(0.1)
    print(f"the longest of {len(waits)} waits for a PUBACK: {max(waits):.1f} s")
    assert max(waits) < 5
    assert (frozen.ask("GET", "/readyz")[0], frozen.samples("data_dir_failing", 5)) == (503, [1])
    assert [it["text"] for it in nodes[1].view("overview")["findings"]] == [f"The disk is full, fails or hangs on {frozen.full_name}."]
    frozen.await_log("the disk hangs")

    run("fsfreeze", "--unfreeze", frozen.disk.parent)
    until("it is ready again", lambda: frozen.get("/readyz"))
    for node in nodes:
        client = mqtt.ThreadedClient(node.mqtt, node.host)
        site.stack.callback(client.socket.close)
        client.send(mqtt.connect_packet(node.name, lasts=True))
        until("all have arrived", lambda client=client: len(set(client.messages)) == len(waits))


@pytest.mark.needs("root", "fsfreeze", "mkfs.ext4")
@pytest.mark.parametrize("fault", ["frozen", "read-only"])
def test_a_change_that_no_disk_has_fails(site, fault):
    node = node_on_volume(site, "a", f"--password-file={site.file('users', '')}")
    node.start()
    node.add_user("ann")
    if fault == "frozen":
        run("fsfreeze", "--freeze", node.disk.parent)
    else:
        run("mount", "-o", "remount,abort", node.disk.parent)
    assert "no disk has the change" in node.run("users", "remove", "ann", fails=True)


def token(secret, expires):
    parts = [base64.urlsafe_b64encode(json.dumps(it).encode()).rstrip(b"=") for it in ({"alg": "HS256"}, {"sub": "ann", "exp": expires})]
    signature = hmac.digest(secret.encode(), b".".join(parts), hashlib.sha256)
    return b".".join([*parts, base64.urlsafe_b64encode(signature).rstrip(b"=")]).decode()


@pytest.mark.needs(LIBFAKETIME)
def test_a_clock_that_is_behind_keeps_no_expired_jwt_valid(site):
    secret, offset = "s" * 40, site.file("offset", "-3h")
    flags = [f"--jwt-key-file={site.file('secret', secret)}"]
    late = {"LD_PRELOAD": glob.glob(LIBFAKETIME)[0], "FAKETIME_TIMESTAMP_FILE": str(offset)}
    late |= {"FAKETIME_CACHE_DURATION": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
    member = site.node("b", *flags, f"--join={site.node('a', *flags).address('cluster')}", waits=False)
    alone = site.node("c", *flags, waits=False)
    clients = {}
    for node in (member, alone):
        assert node.spawn_and_wait(env=os.environ | late)
        clients[node] = mqtt.Client(node.mqtt, timeout=90)
        site.stack.callback(clients[node].socket.close)
        clients[node].send(mqtt.connect_packet("ann", login=("ann", token(secret, int(time.time()) - 3600))))
    assert clients[member].stream.read(4) != mqtt.CONNACK
    clients[alone].expect(mqtt.CONNACK)
    offset.write_text("+0")
    assert clients[alone].stream.read() == b""
