"""Makes files of Mosquitto's dynamic security plug-in, also as people edit them, and probes what they allow."""

import base64
import hashlib
import json
from contextlib import closing, suppress

from configurations import Case
from probes import Connection

PORT = 18831
TOPICS = ["a", "a/x", "a/y", "b/x", "u/ann"]
FILTERS = [*TOPICS, "#", "a/#", "a/+", "+/x", "u/%u"]
KINDS = ["publishClientSend", "publishClientReceive", "subscribeLiteral", "subscribePattern", "SUBSCRIBEPATTERN", "subscribeOther"]
CLIENTS = [("c0", None, None), ("c1", "ann", "secret"), ("c2", "bob", "secret"), ("c3", "ann", "wrong"), ("c4", "eve", "secret")]


def user(name):
    salt = bytes(12)
    password = hashlib.pbkdf2_hmac("sha512", b"secret", salt, 101)
    return {"username": name, "password": base64.b64encode(password).decode(), "salt": base64.b64encode(salt).decode(), "iterations": 101}


def make_case(chance, plugin):
    case = Case(chance, last_port=PORT)

    def some(key, names):
        chosen = chance.sample(names, chance.randrange(len(names) + 1))
        return [{key: name} | chance.choice([{}, {"priority": chance.randrange(3)}]) for name in chosen]

    def role(name):
        pairs = chance.sample([(kind, topic) for kind in KINDS for topic in FILTERS], 12)
        # Releases differ on two rules of one type and topic.
        pairs = {(kind.lower(), topic): (kind, topic) for kind, topic in pairs}.values()
        acls = [{"acltype": kind, "topic": topic, "priority": chance.randrange(3), "allow": case.maybe(0.75)} for kind, topic in pairs]
        has_flag = b"allowwildcardsubs" in plugin.read_bytes() and case.maybe(0.3)
        return {"rolename": name, "acls": acls} | ({"allowwildcardsubs": False} if has_flag else {})

    def client(name):
        extra = chance.choice([{}] * 6 + [{"disabled": True}, {"Disabled": True}, {"clientid": ""}, {"clientID": "other"}])
        return user(name) | {"roles": some("rolename", roles), "groups": some("groupname", groups)} | extra

    roles, groups = ["r1", "r2", "r3"], ["g1", "g2"]
    everything = {"rolename": "all", "acls": [{"acltype": "publishClientSend", "topic": "#", "allow": True}]}
    file = {
        "defaultACLAccess": {kind: case.maybe(0.6) for kind in [*KINDS[:2], "subscribe"] if case.maybe(0.7)},
        "clients": [client("ann"), client("bob"), user("root") | {"roles": [{"rolename": "all"}]}],
        "groups": [{"groupname": it, "roles": some("rolename", roles), "clients": some("username", ["ann", "bob"])} for it in groups],
        "roles": [*map(role, roles), everything],
    }
    case.files["roles.json"] = json.dumps(file | chance.choice([{}, {"anonymousGroup": "g1"}]))
    case.add_whole(0, "user root", f"listener {PORT} 127.0.0.1", f"allow_anonymous {chance.choice(['true', 'false'])}")
    case.add_whole(0, f"plugin {plugin}", "plugin_opt_config_file @/roles.json")
    return case


def allowed():
    """Returns what the broker allows: logins, publishes, and the topics that a client can read with any filter."""

    def attempt(client, action):
        with suppress(OSError), closing(Connection(PORT)) as connection:
            return action(connection.connect(*client))
        return None

    assert attempt(("root", "root", "secret"), lambda it: all(it.publish(topic) for topic in TOPICS))
    found = set()
    for client in filter(lambda client: attempt(client, lambda _: True), CLIENTS):
        found.add(("connect", client))
        found |= {("publish", client, topic) for topic in TOPICS if attempt(client, lambda it, topic=topic: it.publish(topic))}
        found |= {("read", client, topic) for topic in attempt(client, lambda it: it.subscribe(*FILTERS).settle())}
    return found
