"""Nodes with default settings and a configuration of a test's own, and a mock of a service."""

import http.server
import json
import os
import ssl
import subprocess
import tempfile
import threading
from contextlib import closing
from pathlib import Path

from kit import nodes
from kit.lan import start_process
from kit.mqtt import Client
from kit.nodes import PORTS, listens, until
from servers import make_secrets

PATIENCE = int(os.environ.get("PATIENCE", "120"))


def sink(name, target, fields="payload.n AS n"):
    """Returns a sink with a rule for the topics from `name` on."""
    return f"[[rule]]\nname = '{name}'\nsql = '''SELECT {fields} FROM \"{name}/#\"'''\nto = ['{name}']\n[[sink]]\nname = '{name}'\n{target}\n"


class Node:
    """A node that is a cluster of its own."""

    def __init__(self, stand, configuration, environment=None):
        directory = Path(tempfile.mkdtemp(prefix="node-", dir=stand.directory))
        self.file, self.environment = directory / "rumormq.toml", environment or {}
        self.file.write_text(configuration)
        self.node = nodes.Node(stand.binary, "n", directory, f"--config={self.file}")
        self.node.log = directory.with_suffix(".log")
        stand.stack.callback(self.node.end)

    def start(self):
        self.node.spawn(env=os.environ | self.environment)
        until("the node is ready", lambda: self.node.process.poll() is not None or self.node.get("/readyz"))
        assert self.node.process.poll() is None, self.node.log.read_text()
        return self

    def check(self):
        """Returns the complaints of `check --sinks`."""
        command = [self.node.binary, "check", "--sinks", "--config", self.file]
        result = subprocess.run(command, capture_output=True, text=True, check=False, env=os.environ | self.environment)
        return result.stderr if result.returncode else ""

    def command(self, words):
        command = [self.node.binary, *words.split(), "--http", f"127.0.0.1:{self.node.http}"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout

    def publish(self, topic, payloads):
        with closing(Client(self.node.mqtt).connect("device")) as publisher:
            publisher.publish([(topic, json.dumps(payload).encode()) for payload in payloads])

    def await_sink(self, name, what, holds):
        def view():
            return next(it for it in self.node.view("sinks")["sinks"] if it["name"] == name)

        try:
            return until(what, lambda: holds(it := view()) and it, PATIENCE)
        except AssertionError as error:
            raise AssertionError(f"{error}: {view()}") from None

    def await_empty(self, name):
        return self.await_sink(name, "no row waits", lambda it: it["waiting"] == 0)

    def await_failures(self, name, count=7):
        """Returns the state of a sink when it has paused so often, which is more than any row needs for a verdict."""
        state = self.await_sink(name, "it fails", lambda it: it["errors"] >= count or it["waiting"] == 0)
        assert state["dead_letters"] == 0 and state["failing"], state
        return state


class Stand:
    """The servers of one test, which end with `stack`. `directory` has the files of `make_secrets`."""

    def __init__(self, binary, directory, stack):
        self.binary, self.directory, self.stack = binary, directory, stack
        make_secrets(directory)

    def start(self, kind):
        """Starts a target of this class, and returns it."""
        server = kind(self.directory, PORTS)
        self.stack.callback(server.stop)
        server.start()
        return server

    def serve(self, answer, has_tls=False):
        """Starts a service, and returns its port. `answer` gets a request and its body, and returns a status, a body and
        headers, or None to hang up."""

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                if result := answer(self, self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()):
                    self.send_response(result[0])
                    for name, value in result[2].items():
                        self.send_header(name, value)
                    self.end_headers()
                    self.wfile.write(result[1].encode())

            do_CONNECT = do_POST

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if has_tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.directory / "server.pem")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        self.stack.callback(server.server_close)
        self.stack.callback(server.shutdown)
        return server.server_port

    def spawn(self, command, port, **options):
        """Starts a server that listens at this port, until the test ends."""
        process = start_process(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, **options)
        self.stack.callback(process.wait)
        self.stack.callback(process.terminate)
        until("the server listens", lambda: listens(port))


def numbers(values):
    return [{"n": n} for n in values]
