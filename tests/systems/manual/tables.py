"""The generated tables of the manual.

A table stands between the lines `<!-- generated: NAME -->` and `<!-- end -->` of a page. The settings come from
`check --print-default`. The metrics and the paths come from nodes that run on loopback. This needs `openssl`.
"""

import json
import os
import re
import socket
import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock
from urllib.request import Request, urlopen

from kit.nodes import PORTS, Node, poll, until

ROOT = Path(__file__).resolve().parents[3]
PAGES = ROOT / "docs/reference"

# A node leaves out a metric that has no sample. This configuration has one of each thing that has metrics of its own.
FEATURES = """
[[rule]]
name = "rule"
sql = 'SELECT topic FROM "in/#"'
to = ["sink"]

[[sink]]
name = "sink"
republish = "out"

[[queue]]
name = "queue"
filter = "jobs/#"

[[history]]
name = "history"
filter = "log/#"

[[grant]]
name = "grant"
prefix = "edges/${edge}/"
up = ["up/#"]

[[bridge]]
name = "bridge"
address = "REMOTE"
topics = [{ filter = "bridged/#", direction = "out", qos = 1 }]
"""


@dataclass
class Metric:
    help: str
    kind: str
    labels: set[str]


def current_pages(binary: str) -> dict[Path, str]:
    """Returns the text that each page with a generated table has to have."""
    # The caller's variables must not configure the nodes, or send the edge node to a proxy.
    plain = {name: it for name, it in os.environ.items() if not (name.startswith("RUMORMQ_") or name.lower().endswith("_proxy"))}
    # The page has a table of its own for the metrics that a healthy node lacks.
    rest = (PAGES / "metrics.md").read_text(encoding="utf-8").partition("<!-- end -->")[2]
    in_trouble = set(re.findall(r"^\| `(\w+)", rest, re.MULTILINE))
    declared = declared_metrics() - in_trouble
    with mock.patch.dict(os.environ, plain, clear=True), node_with_all_features(binary) as node:
        poll(lambda: declared <= read_metrics(node).keys(), 30, pause=0.5)
        metrics = {name: it for name, it in read_metrics(node).items() if name not in in_trouble}
        openapi = json.loads(node.fetch("/api/v1/openapi.json", 30))
        defaults = output(binary, "check", "--print-default")
    missing = ", ".join(sorted(declared - metrics.keys()))
    assert not missing, f"the node lacks {missing}; use a current binary, or turn their feature on in {__file__}"
    regions = [
        (PAGES / "settings.md", "settings", settings_tables(defaults)),
        (PAGES / "metrics.md", "metrics", metrics_table(metrics)),
        (PAGES / "http-api.md", "paths", paths_table(openapi)),
    ]
    return {page: with_region(page, name, content) for page, name, content in regions}


def with_region(page: Path, name: str, content: str) -> str:
    """Returns the text of a page with new content in a region."""
    before, start, rest = page.read_text(encoding="utf-8").partition(f"<!-- generated: {name} -->\n")
    _, end, after = rest.partition("<!-- end -->")
    assert end, f"add the lines `<!-- generated: {name} -->` and `<!-- end -->` to {page.name}"
    return f"{before}{start}\n{content}\n\n{end}{after}"


def settings_tables(defaults: str) -> str:
    """Returns a table for each section of the default configuration file."""
    rows: list[list[str]] = []
    sections = {"Top level": rows}
    comment: list[str] = []
    for line in defaults.splitlines():
        if line.startswith("# "):
            comment.append(line[2:])
            continue
        if line.startswith("["):
            rows = sections.setdefault(f"`{line}`", [])
        elif line.startswith("#") and " = " in line:
            name, value = line[1:].split(" = ", 1)
            assert comment, f"{name} has no description"
            default = "" if value in ('""', "[]") else "`" + value.strip('"') + "`"
            rows.append([f"`{name}`", default, first_sentence(" ".join(comment))])
        comment = []
    heads = ["setting", "default", "meaning"]
    return "\n\n".join(f"## {title}\n\n{table(heads, rows)}" for title, rows in sections.items())


def metrics_table(metrics: dict[str, Metric]) -> str:
    rows = []
    for name, metric in sorted(metrics.items()):
        labels = "{" + ",".join(sorted(metric.labels)) + "}" if metric.labels else ""
        rows.append([f"`{name}{labels}`", metric.kind, metric.help])
    return table(["metric", "type", "meaning"], rows)


def paths_table(openapi: Any) -> str:
    rows = []
    for path, operations in sorted(openapi["paths"].items()):
        for method, operation in sorted(operations.items(), key=lambda item: (item[0] != "get", item[0])):
            query = "&".join(f"{it['name']}=" for it in operation["parameters"] if it["in"] == "query")
            request = f"{method.upper()} {path.replace('{id}', 'ID')}{'?' if query else ''}{query}"
            rows.append([f"`{request}`", operation["x-right"], first_sentence(operation["summary"])])
    return table(["request", "right", "purpose"], rows)


def table(heads: list[str], rows: Iterable[list[str]]) -> str:
    def line(cells: list[str]) -> str:
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"

    return "\n".join([line(heads), "|---" * len(heads) + "|", *map(line, rows)])


def first_sentence(text: str) -> str:
    return re.split(r"(?<=\.) ", text, maxsplit=1)[0]


def read_metrics(node: Node) -> dict[str, Metric]:
    """Returns a node's metrics by their names without the prefix. Those of the process depend on the system, and are left out."""
    metrics: dict[str, Metric] = {}
    page = node.fetch("/metrics", 30).decode()
    for name, text, kind, samples in re.findall(r"# HELP rumormq_(\w+) (.*)\n# TYPE \w+ (\w+)\n((?:\w.*\n)*)", page):
        labels = set(re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', samples)) - {"le"}
        metrics[name] = Metric(text, kind, labels)
    return metrics


def declared_metrics() -> set[str]:
    """Returns the names that the source declares, so that a metric of a feature that is off here is not left out unnoticed."""
    names = set()
    for path in (ROOT / "src").rglob("*.rs"):
        source = path.read_text(encoding="utf-8")
        if path.name != "tests.rs" and (path.parent.name == "metrics" or "Opts::new(" in source):
            prefix = "bridge_" if path.parent.name == "bridge" else ""
            # A declaration is a name that is followed by its help text.
            found = re.findall(r'"(?:rumormq_)?([a-z_]+)",\s*(?:help\b|"[^"\n]+\.")', source)
            names |= {prefix + name for name in found}
    assert len(names) > 100, f"only {len(names)} metrics found in the source"
    return names


@contextmanager
def node_with_all_features(binary: str) -> Iterator[Node]:
    """Yields a node with `FEATURES`, a peer, another site, an edge node, a certificate, a failed handshake and bridged messages."""
    with tempfile.TemporaryDirectory() as temporary, ExitStack() as running:
        folder = Path(temporary)

        def start(name: str, *flags: str, seeds: Iterable[Node] = ()) -> Node:
            node = Node(binary, name, folder, *flags, ports=(0, 0, 0))
            node.seeds = list(seeds)
            running.callback(node.end)
            assert node.spawn_and_wait(), "\n".join([f"{name} does not start:", *node.logged()])
            return node

        config, certificate, key, token = (folder / name for name in ("node.toml", "cert.pem", "key.pem", "token"))
        remote = start("remote", "--cluster-name=remote", "--max-packet-size=1KiB")
        config.write_text(FEATURES.replace("REMOTE", remote.address("mqtt")))
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=localhost"
        output(*request.split(), "-out", str(certificate), "-keyout", str(key))
        tls = ["--mqtts=127.0.0.1:0", f"--tls-certificate-file={certificate}", f"--tls-key-file={key}"]
        ws = next(PORTS)
        hub = start("hub", f"--config={config}", f"--ws=127.0.0.1:{ws}", *tls)
        add = ["edges", "add", "edge", "--grant=grant", f"--address=ws://127.0.0.1:{ws}", f"--http=http://{hub.address('http')}"]
        token.write_text(output(binary, *add))
        start("edge", f"--edge-token-file={token}")
        start("peer", seeds=[hub])
        start("far", "--site=far", seeds=[hub])
        with socket.create_connection(("127.0.0.1", ws)) as connection:
            connection.sendall(b"no WebSocket request\r\n\r\n")
        # The bridge passes the first message on. It drops the second, which is too large for the other broker.
        until("the bridge is connected", lambda: hub.samples('bridge_up{bridge="bridge"}', 30) == [1], 60)
        for payload in ("small", "large" * 1000):
            body = json.dumps({"topic": "bridged/topic", "payload": payload, "qos": 1}).encode()
            publish = Request(f"http://{hub.address('http')}/api/v1/publish", body, {"Content-Type": "application/json"})
            urlopen(publish, timeout=30).close()
        yield hub


def output(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=60, check=False)
    assert done.returncode == 0, f"{' '.join(command)}: {done.stderr}"
    return done.stdout
