"""Nodes with an operator's commands and requests, and clients with passwords."""

import json
import subprocess
from contextlib import closing
from http.client import HTTPConnection

from kit import mqtt, nodes
from stand import Stand

PASSWORD = "MARKED-password"


class Site(Stand):
    def node(self, name, *flags, waits=True):
        node = Node(self.binary, name, self.directory, *flags)
        node.site = self
        self.stack.callback(node.end)
        if waits:
            node.start()
        return node

    def file(self, name, text):
        (path := self.directory / name).write_text(text)
        return path


class Node(nodes.Node):
    def start(self):
        assert self.spawn_and_wait(), self.logged()

    def words(self, *words):
        return [self.binary, *words, "--http", self.address("http"), *(it for it in self.flags if it.startswith("--http-token-file"))]

    def run(self, *words, given="", fails=False):
        """Runs a command. Returns its output, or its complaint if it is to fail."""
        result = subprocess.run(self.words(*words), input=given, capture_output=True, text=True, check=False)
        assert bool(result.returncode) == fails, result
        return result.stderr if fails else result.stdout

    def ask(self, method, path, body=None, headers=None):
        """Returns the status and the text of an answer. Of a stream, it returns the beginning."""
        with closing(HTTPConnection(self.host, self.http, timeout=60)) as connection:
            headers = {"Content-Type": "application/json"} | (self.headers if headers is None else headers)
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            is_stream = answer.getheader("Content-Type", "").startswith("text/event-stream")
            return answer.status, (answer.read1() if is_stream else answer.read()).decode(errors="replace")

    def apply(self, text):
        status, answer = self.ask("POST", "/api/v1/config", {"text": text})
        assert status == 200, answer
        return json.loads(answer)["revision"]

    def add_user(self, name, *flags):
        self.run("users", "add", name, *flags, given=PASSWORD)

    def invite(self, name):
        """Returns the flag with a new invitation."""
        return f"--invite-file={self.site.file(name, self.run('invite'))}"

    def client(self, user, *filters, name=None, lasts=False, will=None):
        client = mqtt.ThreadedClient(self.mqtt, self.host)
        self.site.stack.callback(client.socket.close)
        client.exchange(mqtt.connect_packet(user if name is None else name, lasts, will, login=(user, PASSWORD)), mqtt.CONNACK)
        if filters:
            client.subscribe(*filters)
        return client

    def publish(self, topic, payload=None, retain=False):
        body = {"topic": topic, "payload": payload or topic, "qos": 1, "retain": retain}
        assert self.ask("POST", "/api/v1/publish", body)[0] == 200

    def await_log(self, *parts):
        nodes.until(f"the log has {parts}", lambda: any(all(it in line for it in parts) for line in self.logged()), 40)


def acl(*lines):
    return "[access]\nacl = '''\n" + "\n".join(lines) + "\n'''\n"


def table(kind, topics):
    return f"[[{kind}]]\nname = 'x'\nfilter = '{topics}'\n"


def received(client, last):
    """Returns the payloads that a client has got when this one has arrived."""
    nodes.until(f"{last} arrives", lambda: last.encode() in client.messages, 40)
    return [it.decode() for it in client.messages]
