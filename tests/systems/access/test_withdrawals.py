"""Taking something away grants nothing, and is not undone."""

import json
import signal
import socket
import ssl
import subprocess
import tomllib

import pytest
from kit.nodes import PORTS, until
from operated import PASSWORD, acl, received, table


def test_a_removed_user_gains_nothing(site):
    node = site.node("a", "--new-cluster")
    node.apply(acl("pattern readwrite plant/#", "superuser root", "role guest", "topic deny plant/valves/#", "topic write lobby"))
    node.add_user("root")
    node.add_user("ann", "--role", "guest")
    watcher, ann = node.client("root", "#"), node.client("ann")
    node.run("users", "remove", "ann")
    until("ann is disconnected", lambda: len(node.view("clients")["clients"]) == 1)
    assert "ann" not in node.run("users", "list")
    node.add_user("ann")
    ann = node.client("ann")
    for topic in ["lobby", "plant/valves/1"]:
        ann.post(topic, topic.encode())
    assert received(watcher, "plant/valves/1") == ["plant/valves/1"]


def test_a_will_ends_with_its_right(site):
    node = site.node("a")
    watcher, clients = node.client("watcher", "#"), [node.client(it, will=it) for it in ["door", "lamp"]]
    node.apply(acl("pattern read #", "pattern write lamp"))
    for client in clients:
        client.socket.shutdown(socket.SHUT_RDWR)
    until("both have left", lambda: len(node.view("clients")["clients"]) == 1)
    received(watcher, "offline")  # A client leaves the list just before its will is published.
    node.publish("end")
    received(watcher, "end")
    assert watcher.pairs == {(b"lamp", b"offline"), (b"end", b"end")}


def test_no_backup_brings_a_right_back(site):
    node, (old, new) = site.node("a", "--new-cluster"), (site.directory / name for name in ["old", "new"])
    node.add_user("ann")
    node.run("users", "set", "by-certificate", "--role", "boss")
    node.run("export", old)
    node.run("users", "remove", "ann")
    node.run("users", "remove", "by-certificate")
    node.add_user("bob")
    node.run("export", new)
    for cluster, files in [(node, [old]), (site.node("b", "--new-cluster"), [old, new]), (site.node("c", "--new-cluster"), [new, old])]:
        for file in files:
            cluster.run("import", "backup", file)
        assert [user["name"] for user in cluster.view("users")["users"]] == ["bob"]


def test_a_rollback_undoes_no_earlier_withdrawal(site):
    node = site.node("a")
    first = node.apply(acl("pattern read a", "pattern read b"))
    second = node.apply(acl("pattern read a"))
    node.apply(acl("pattern read a", "pattern read c"))
    node.apply(acl("pattern read a", "pattern read c") + table("queue", "a"))
    assert "may give back rights" in node.run("rollback", first, fails=True)
    assert node.ask("POST", "/api/v1/config/rollback", {"revision": second})[0] == 200


def test_a_node_that_has_missed_a_revocation_gives_no_cookie(site):
    a = site.node("a", "--new-cluster")
    b = site.node("b", a.invite("first"))
    invitation = a.invite("second")
    revoked = next(it["id"] for it in a.view("invitations")["invitations"] if it["state"] == "open")
    image = site.file("image", a.run("invite", "--image"))
    assert "open (image)" in a.run("invite", "list")
    b.end(politely=True)
    a.run("invite", "revoke", revoked)
    a.end(politely=True)
    b.start()
    c = site.node("c", invitation, waits=False)
    c.spawn()
    c.await_log("may have revoked the invitation")
    b.await_log("may have revoked it", a.full_name)
    assert any("A new node cannot join" in it["text"] for it in b.view("overview")["findings"])
    site.node("d", b.invite("third"))
    site.node("e", f"--invite-file={image}")
    a.start()
    assert c.process.wait(60) == 2
    c.await_log("the invitation is revoked")


def test_a_node_that_is_locked_out_loses_its_links(site):
    a = site.node("a", "--new-cluster")
    b = site.node("b", a.invite("first"))
    cookie = site.file("cookie", (a.disk / "cluster-cookie").read_text())
    c = site.node("c", f"--cookie-file={cookie}", f"--join={a.address('cluster')}")
    a.add_user("ann")
    inside, outside = b.client("ann", "t"), c.client("eve", "t")
    a.publish("t", "before")
    received(outside, "before")
    assert a.ask("POST", "/api/v1/rotate-cookie", {"force": True})[0] == 200
    until("it counts as dead", lambda: all(it.members()[c.full_name]["state"] == "dead" for it in (a, b)))
    a.publish("t", "after")
    received(inside, "after")
    assert outside.messages == [b"before"]


@pytest.mark.needs("faketime")
def test_an_expired_certificate_does_not_replace_a_valid_one(site):
    port, file, key = next(PORTS), site.directory / "server.crt", site.directory / "server.key"
    node = site.node("a", f"--mqtts=127.0.0.1:{port}", f"--tls-certificate-file={file}", f"--tls-key-file={key}")
    valid = ssl.get_server_certificate((node.host, port))
    subprocess.run(["faketime", "2020-01-01", "openssl", "req", "-x509", "-subj", "/CN=localhost", "-key", key, "-out", file], check=True)
    node.process.send_signal(signal.SIGHUP)
    node.await_log("has expired, so the valid one stays")
    assert ssl.get_server_certificate((node.host, port)) == valid


def test_an_imported_user_without_a_password_keeps_its_rules(site):
    role = {"rolename": "r", "acls": [{"acltype": "publishClientSend", "topic": "up/7", "allow": True}]}
    users = site.file("users.json", json.dumps({"clients": [{"username": "gauge", "roles": [{"rolename": "r"}]}], "roles": [role]}))
    file = site.file("m.conf", f"listener 1883\nplugin mosquitto_dynamic_security.so\nplugin_opt_config_file {users}\n")
    subprocess.run([site.binary, "import", "mosquitto", file, "--to", site.directory / "out"], check=True)
    listener = tomllib.loads((made := site.directory / "out/rumormq.toml").read_text())["listener"][0]["name"]
    check = [site.binary, "check", "--config", made, "--listener", listener, "--action", "publish", "--topic", "up/7", "--as"]
    assert [subprocess.run([*check, user], check=False).returncode for user in ["gauge", "other"]] == [0, 1]


def test_a_removal_does_not_bring_back_the_password_of_a_file(site):
    subprocess.run([site.binary, "passwd", site.directory / "users", "ann"], input=PASSWORD, text=True, check=True)
    node = site.node("a", f"--password-file={site.directory / 'users'}")
    node.run("users", "add", "ann", given="a new password")
    node.run("users", "remove", "ann")
    client = node.client("ann")
    until("the client is refused", lambda: not client.is_open)
