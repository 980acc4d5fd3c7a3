"""Sinks against mocks of services, nginx, and the engine of ClickHouse."""

import json
import re
import select
import socket
import sys
import threading
import urllib.parse
from pathlib import Path

import pytest
from kit.nodes import PORTS, until
from servers import TARGET
from stand import PATIENCE, Node, numbers, sink

pytestmark = pytest.mark.needs("openssl")

TAKEN = (204, "", {})


def webhook(stand, answer, **options):
    """Returns a port, and the numbers that have arrived. `answer` gets those of a request."""
    arrived = []

    def serve(_, body):
        rows = json.loads(body)
        values = [row["n"] for row in (rows if isinstance(rows, list) else [rows])]
        result = answer(values)
        arrived.extend(values if result == TAKEN else [])
        return result

    return stand.serve(serve, **options), arrived


def test_a_row_that_fails_while_others_pass_is_a_dead_letter(stand):
    answers = {"error": (500, "", {}), "firewall": (403, "", {}), "gateway": (502, "", {}), "crash": None}
    hooks = {name: webhook(stand, lambda rows, it=it: it if None in rows else TAKEN) for name, it in answers.items()}
    node = Node(stand, "".join(sink(name, f'http = "http://127.0.0.1:{port}"') for name, (port, _) in hooks.items())).start()
    for name in hooks:
        node.publish(name, numbers(None if n == 7 else n for n in range(20)))
    for name, (_, arrived) in hooks.items():
        assert (node.await_empty(name)["dead_letters"], arrived) == (1, [n for n in range(20) if n != 7]), name


def test_rows_that_all_fail_alike_wait(stand):
    mended = threading.Event()

    def outage(failure):
        """It ends between two searches. The unit tests of the inquiry end it at every other request, too."""
        is_over = threading.Event()

        def answer(rows):
            if mended.is_set() and rows == [0]:
                is_over.set()
            return TAKEN if is_over.is_set() else failure

        return answer

    answers = {str(it): (it, "not now", {}) for it in (400, 404, 422, 500)} | {"busy": (409, "", {"Retry-After": "0"})}
    hooks = {name: webhook(stand, outage(it)) for name, it in answers.items()}
    targets = {name: f'http = "http://127.0.0.1:{port}"\nformat = "row"' for name, (port, _) in hooks.items()}
    node = Node(stand, "".join(sink(name, target) for name, target in targets.items())).start()
    for name in hooks:
        node.publish(name, numbers(range(20)))
    for name in hooks:
        node.await_failures(name)
    assert "status 500: not now; the next rows fail, too" in node.command("sinks")
    mended.set()
    for name, (_, arrived) in hooks.items():
        assert (node.await_empty(name)["dead_letters"], arrived) == (0, list(range(20))), name


def test_refused_statuses_win(stand):
    port, _ = webhook(stand, lambda _: (500, "", {}))
    node = Node(stand, sink("s", f'http = "http://127.0.0.1:{port}"\nrefused_statuses = [500]')).start()
    node.publish("s", numbers(range(20)))
    assert node.await_empty("s")["dead_letters"] == 20


@pytest.mark.needs("nginx")
def test_a_port_for_tls_fails_the_check_and_makes_no_dead_letter(stand):
    port, paths = next(PORTS), " ".join(f"{it}_temp_path .;" for it in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (stand.directory / "nginx.conf").write_text(
        f"daemon off; master_process off; pid nginx.pid; events {{}} http {{ access_log off; {paths} server {{"
        f" listen 127.0.0.1:{port} ssl; ssl_certificate server.pem; ssl_certificate_key server.pem; return 204; }} }}"
    )
    stand.spawn(["nginx", "-p", stand.directory, "-e", "stderr", "-c", "nginx.conf"], port)
    url = f'"http://127.0.0.1:{port}"'
    node = Node(stand, sink("a", f"http = {url}") + sink("b", f'influxdb = {url}\ndatabase = "d"'))
    assert node.check().count("expects TLS: write https://") == 2
    node.start().publish("a", numbers([1]))
    node.publish("b", numbers(range(20)))
    for name in "ab":
        assert "HTTPS port" in node.await_failures(name)["last_error"]["text"]


def test_lines_that_influxdb_names_cost_one_more_request(stand):
    def version_3(bad):
        data = [{"original_line": "", "line_number": it, "error_message": "invalid column type"} for it in bad]
        return {"error": "partial write of line protocol occurred", "data": data}

    def cloud(bad):
        lines = "\n".join(f"line {it}: invalid column type" for it in bad)
        return {"code": "invalid", "message": f"partial write has occurred, errors encountered on line(s): {lines}"}

    for refusal in (version_3, cloud):
        requests, points = [], set()

        def serve(_, body, refusal=refusal, requests=requests, points=points):
            bad = [number for number, line in enumerate(body.splitlines(), 1) if '"' in line]
            requests.append(bad)
            points.update(line.split()[1] for line in body.splitlines() if '"' not in line)
            return (400, json.dumps(refusal(bad)), {}) if bad else TAKEN

        target = f'influxdb = "http://127.0.0.1:{stand.serve(serve)}"\ndatabase = "d"\nversion = 3\nbatch_wait_ms = 60000'
        node = Node(stand, sink("s", target + "\nbatch_rows = 1000")).start()
        node.publish("s", numbers("x" if n % 100 == 50 else n for n in range(3000)))
        assert (node.await_empty("s")["dead_letters"], len(requests)) == (30, 6)
        assert points == {f"n={n}" for n in range(3000) if n % 100 != 50}


def test_influxdb_3_gets_ten_thousand_rows_for_each_flush(stand):
    flushed, requests = threading.Event(), []

    def serve(_, body):
        if not flushed.is_set():
            return 503, "", {"Retry-After": "3600"}
        requests.append([int(re.search(r"payload=\"(\d+)", line)[1]) for line in body.splitlines()])
        return TAKEN

    target = f'influxdb = "http://127.0.0.1:{stand.serve(serve)}"\ndatabase = "d"\nversion = 3'
    node = Node(stand, f'[[sink]]\nname = "s"\ntopics = ["s"]\n{target}').start()
    node.publish("s", range(36_000))
    # After a restart the rows are on the disk alone.
    node.node.end(politely=True)
    flushed.set()
    node.start()
    until("all rows arrive", lambda: sum(map(len, requests)) >= 36_000, PATIENCE)
    assert [n for request in requests for n in request] == list(range(36_000))
    assert min(map(len, requests[:-1])) > 10_000


def test_the_proxy_of_the_environment_is_obeyed_if_the_sink_says_so(stand):
    tunnels = []

    def tunnel(request, _):
        tunnels.append((request.path, request.headers["Proxy-Authorization"]))
        with socket.create_connection(("127.0.0.1", port)) as server:
            request.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {server: request.connection, request.connection: server}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)

    port, arrived = webhook(stand, lambda _: TAKEN, has_tls=True)
    proxy, target = stand.serve(tunnel), f'http = "https://localhost:{port}"\ntls_ca_file = "{stand.directory}/ca.pem"\n'
    for n, (key, exceptions) in enumerate([("", ""), ("use_proxy = true", "a.example,localhost"), ("use_proxy = true", "")]):
        node = Node(stand, sink("s", target + key), {"HTTPS_PROXY": f"http://a:b@127.0.0.1:{proxy}", "NO_PROXY": exceptions})
        node.start().publish("s", numbers([n]))
        node.await_empty("s")
        assert (arrived[n:], tunnels) == ([n], [(f"localhost:{port}", "Basic YTpi")] * (n // 2))


@pytest.mark.needs("chdb/chdb")
def test_the_recipe_for_clickhouse_stores_the_present_and_sorts_out_bad_rows(stand):
    sys.path.append(str(TARGET / "clients/chdb"))
    from chdb.session import Session

    session, lock = Session(), threading.Lock()
    stand.stack.callback(session.close)

    def serve(request, body):
        settings = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(request.path).query))
        query = settings.pop("query")
        with lock:
            try:
                for name, value in settings.items():
                    session.query(f"SET {name} = '{value}'")
                session.query(f"{query}\n{body}")
            except RuntimeError as error:
                return 500, str(error), {}
        return TAKEN

    manual = (Path(__file__).parents[3] / "docs/reference/sinks.md").read_text()
    recipe = re.search(r'http = "http://host:8123.*?(?=```)', manual, re.DOTALL)[0]
    target = recipe.replace("host:8123", f"127.0.0.1:{stand.serve(serve)}")
    node = Node(stand, sink("s", target, "timestamp, payload.n AS n, payload.four AS four, payload.six AS six")).start()
    row = {"four": "127.0.0.1", "six": "::1"}
    node.publish("s", [row | {"n": n} | {1: {"four": "x"}, 3: {"six": "x"}}.get(n, {}) for n in range(6)])
    assert "UNKNOWN_TABLE" in node.await_failures("s", 5)["last_error"]["text"]
    with lock:
        session.query("CREATE TABLE air (id String, timestamp DateTime64(3), n Int8, four IPv4, six IPv6) ENGINE = Log")
    assert node.await_empty("s")["dead_letters"] == 2
    present = session.query("SELECT n FROM air WHERE abs(now() - toDateTime(timestamp)) < 3600 SETTINGS max_threads = 1")
    assert str(present).split() == list("0245")


def test_each_request_has_each_header_once_and_the_key_of_its_row(stand):
    requests = []
    port = stand.serve(lambda request, body: requests.append((request.headers, json.loads(body))) or TAKEN)
    (stand.directory / "headers").write_text("X-Key: a\n")
    target = f'http = "http://127.0.0.1:{port}"\nformat = "row"\nheader_file = "{stand.directory}/headers"'
    node = Node(stand, sink("s", target + '\nheaders = { Content-Type = "application/senml+json" }')).start()
    node.publish("s", numbers(range(20)))
    node.await_empty("s")
    assert [row["n"] for _, row in requests] == list(range(20))
    assert len({row["id"] for _, row in requests}) == 20
    for headers, row in requests:
        assert len(headers.keys()) == len(set(headers.keys())), headers
        assert (headers["Idempotency-Key"], headers["Content-Type"]) == (row["id"], "application/senml+json")


def test_the_dead_letters_and_the_rows_of_a_deleted_sink_are_dropped_apart(stand):
    port, _ = webhook(stand, lambda rows: (422 if rows == [0] else 503, "", {}))
    node, file = Node(stand, "").start(), stand.directory / "cluster.toml"
    file.write_text(sink("s", f'http = "http://127.0.0.1:{port}"'))
    node.command(f"apply {file}")
    node.publish("s", numbers([0]))
    node.await_sink("s", "a dead letter", lambda it: it["dead_letters"] == 1)
    node.publish("s", numbers(range(1, 8)))
    assert "still configured" in node.command("sinks --discard-rows s")
    file.write_text("[limits]")
    node.command(f"apply {file}")
    assert node.command("sinks --discard s") == "1 dead letters are dropped\n"
    assert node.await_sink("s", "the letter is gone", lambda it: it["dead_letters"] == 0)["waiting"] == 7
    assert node.command("sinks --discard-rows s") == "7 rows are dropped\n"
