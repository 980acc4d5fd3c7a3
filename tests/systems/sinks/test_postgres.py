"""Sinks against a real PostgreSQL, and behind PgBouncer."""

import json
import socket
import subprocess
import time

import pytest
from kit.nodes import PORTS
from servers import PASSWORD, Postgres, make_secrets
from stand import Node, numbers, sink

pytestmark = pytest.mark.needs("openssl", *Postgres.NEEDS)


@pytest.fixture
def server(stand):
    return stand.start(Postgres)


def table_sink(server, table, fields="payload.n AS n", keys="", url=None):
    return sink(table, f'postgres = "{url or server.url}"\ntable = "{table}"\n{server.secrets}{keys}', fields)


def select(server, sql):
    return json.loads(server.query(f"SELECT coalesce(json_agg(it), '[]') FROM ({sql}) AS found (it)"))


@pytest.mark.needs("pgbouncer")
def test_a_pooler_mixes_no_rows_and_keeps_no_setting(stand, server):
    port, settings = next(PORTS), stand.directory / "pgbouncer.ini"
    (stand.directory / "users").write_text(f'"iot" "{PASSWORD}"')
    settings.write_text(
        f"[databases]\npostgres = host=127.0.0.1 port={server.port}\n[pgbouncer]\nlisten_addr = 127.0.0.1\n"
        f"listen_port = {port}\nunix_socket_dir =\nauth_type = scram-sha-256\nauth_file = {stand.directory}/users\n"
        "pool_mode = transaction\ndefault_pool_size = 2\nserver_round_robin = 1\n"
    )
    stand.spawn(["pgbouncer", settings], port, user=server.user)
    server.query("CREATE TABLE one (n int CHECK (n <> 50)); CREATE TABLE two (n int CHECK (n <> 1050))")
    url = f"postgres://iot:{PASSWORD}@127.0.0.1:{port}/postgres"
    nodes = {it: Node(stand, sink(it, f'postgres = "{url}"\ntable = "{it}"')).start() for it in ("one", "two")}
    for n in range(0, 200, 2):
        nodes["one"].publish("one", numbers([n, n + 1]))
        nodes["two"].publish("two", numbers([1000 + n, 1001 + n]))
        time.sleep(0.02)
    for first, (table, node) in zip((0, 1000), nodes.items(), strict=True):
        state = node.await_empty(table)
        assert select(server, f"SELECT n FROM {table} ORDER BY n") == [first + n for n in range(200) if n != 50]
        assert state["dead_letters"] == 1
    left = "SELECT current_setting('statement_timeout'), (SELECT count(*) FROM pg_prepared_statements)"
    answers = subprocess.check_output([server.programs / "psql", url, "-XAt", *["-c", left] * 4], text=True)
    assert answers.split() == ["0|0"] * 4


def test_rows_wait_for_a_partition_a_sequence_the_table_of_a_trigger_and_a_default(stand, server):
    server.query(
        "CREATE TABLE parts (n int, at timestamptz) PARTITION BY RANGE (at);"
        "CREATE TABLE old PARTITION OF parts FOR VALUES FROM ('2001-01-01') TO ('2002-01-01');"
        "CREATE TABLE serials (place smallserial, n int); SELECT setval('serials_place_seq', 32767);"
        "CREATE TABLE logged (n int); CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN INSERT INTO notes VALUES (NEW.n); RETURN NEW; END $$;"
        "CREATE TRIGGER note AFTER INSERT ON logged FOR EACH ROW EXECUTE FUNCTION note();"
        "CREATE TABLE wider (n int, site text NOT NULL)"
    )
    tables = ["parts", "serials", "logged", "wider"]
    node = Node(stand, "".join(table_sink(server, it, "payload.n AS n, payload.at AS at") for it in tables)).start()
    for table in tables:
        # One late row has its partition.
        node.publish(table, [{"n": n, "at": 10**9 if n == 5 else time.time()} for n in range(20)])
    for table, cause in zip(tables, ["no partition", "maximum value", '"notes" does not exist', "not-null"], strict=True):
        assert cause in node.await_failures(table, 5)["last_error"]["text"]
    server.query(
        "CREATE TABLE rest PARTITION OF parts DEFAULT; ALTER SEQUENCE serials_place_seq RESTART;"
        "CREATE TABLE notes (n int); ALTER TABLE wider ALTER site SET DEFAULT 'x'"
    )
    for table in tables:
        assert node.await_empty(table)["dead_letters"] == 0
        assert select(server, f"SELECT n FROM {table} ORDER BY n") == list(range(20))
    assert select(server, "SELECT n FROM notes") == list(range(20))


def test_a_row_from_a_time_without_a_partition_is_a_dead_letter(stand, server):
    server.query(
        "CREATE TABLE days (n int, at timestamptz) PARTITION BY RANGE (at);"
        "CREATE TABLE lately PARTITION OF days FOR VALUES FROM ('2020-01-01') TO (MAXVALUE)"
    )
    node = Node(stand, table_sink(server, "days", "payload.n AS n, payload.at AS at")).start()
    node.publish("days", [{"n": n, "at": 0 if n == 3 else time.time()} for n in range(9)])
    assert node.await_empty("days")["dead_letters"] == 1
    assert select(server, "SELECT n FROM days") == [0, 1, 2, 4, 5, 6, 7, 8]


def test_a_silent_first_host_is_passed_over(stand, server):
    server.query("CREATE TABLE second (n int)")
    silent = stand.stack.enter_context(socket.create_server(("127.0.0.1", 0)))
    url = f"postgres://iot@localhost:{silent.getsockname()[1]},localhost:{server.port}/postgres"
    node = Node(stand, table_sink(server, "second", url=url)).start()
    node.publish("second", numbers([1]))
    assert (node.await_empty("second")["errors"], select(server, "SELECT n FROM second")) == (0, [1])


def test_a_conflict_is_a_dead_letter_or_updates_the_last_value(stand, server):
    server.query("CREATE TABLE firsts (pump text PRIMARY KEY, bar real); CREATE TABLE lasts (LIKE firsts INCLUDING ALL)")
    fields = "clientid AS pump, payload.bar AS bar"
    node = Node(stand, table_sink(server, "firsts", fields) + table_sink(server, "lasts", fields, 'update_on = ["pump"]')).start()
    for table, counts, bar in [("firsts", (1, 1), 1), ("lasts", (2, 0), 2)]:
        for value in (1, 2):
            node.publish(table, [{"bar": value}])
            state = node.await_empty(table)
        assert ((state["written"], state["dead_letters"]), select(server, f"SELECT bar FROM {table}")) == (counts, [bar])
    node.publish("lasts", [{"bar": n} for n in range(500, 0, -1)])
    assert (node.await_empty("lasts")["dead_letters"], select(server, "SELECT bar FROM lasts")) == (0, [1])


def test_a_late_row_does_not_replace_a_newer_one(stand, server):
    server.query(
        "CREATE TABLE timed (pump int PRIMARY KEY, at timestamptz, n int); CREATE TABLE counted (LIKE timed INCLUDING ALL);"
        "CREATE TABLE marked (pump int PRIMARY KEY, id uuid, n int CONSTRAINT no_one CHECK (n <> 1));"
        "INSERT INTO marked VALUES (1, 'f0000000-0000-4000-8000-000000000000', 0)"
    )
    keys = {"timed": "", "counted": 'newer_by = "n"', "marked": ""}
    fields = "payload.pump AS pump, payload.at AS at, payload.n AS n"
    node = Node(stand, "".join(table_sink(server, it, fields, f'update_on = ["pump"]\n{keys[it]}') for it in keys)).start()
    rows = [{"pump": 1, "at": 10**9 + at, "n": n} for at, n in [(1, 1), (9, 2), (9, 3), (5, 5), (2, 4)]]
    for table in keys:
        for row in rows:
            node.publish(table, [row, {"pump": 3, "n": 0}])
            node.await_empty(table)
        node.publish(table, [row | {"pump": 2} for row in rows] + [{"n": 7}])
        assert node.await_empty(table)["dead_letters"] == (2 if table == "marked" else 1)
    server.query("ALTER TABLE marked DROP CONSTRAINT no_one")
    node.command("sinks --retry marked")
    node.await_sink("marked", "the letter is tried", lambda it: it["dead_letters"] == 1 and it["refused"] == 3)
    found = {it: select(server, f"SELECT n FROM {it} WHERE pump < 3") for it in keys}
    assert found == {"timed": [3, 3], "counted": [5, 5], "marked": [4, 4]}


def test_unusual_tables_take_rows(stand, server):
    long = "x" * 70
    server.query(
        "CREATE TABLE line (n int); CREATE TABLE record (gone int, n int); ALTER TABLE record DROP gone;"
        "CREATE DOMAIN site AS text NOT NULL DEFAULT 'here'; CREATE TABLE domains (n int, site site);"
        "CREATE TABLE ruled (n int); CREATE TABLE copies (n int);"
        "CREATE RULE copy AS ON INSERT TO ruled DO ALSO INSERT INTO copies VALUES (NEW.n);"
        f"CREATE TABLE {long} (n int, {long} int); CREATE TABLE rooted (n int)"
    )
    tables, login = ["line", "record", "domains", "ruled"], f'password_file = "{stand.directory}/password"\n'
    rooted = f'postgres = "{server.url}?sslmode=verify-full&sslrootcert={stand.directory}/ca.pem"\ntable = "rooted"\n'
    long_names = f'postgres = "{server.url}"\ntable = "{long}"\n{server.secrets}'
    others = sink("rooted", rooted + login) + sink("long", long_names, f"payload.n AS n, 2 AS {long}")
    node = Node(stand, "".join(table_sink(server, it) for it in tables) + others)
    assert node.check() == ""
    node.start()
    for name in [*tables, "rooted", "long"]:
        node.publish(name, numbers([1]))
        assert node.await_empty(name)["written"] == 1, name
    for table in [*tables, "copies", "rooted"]:
        assert select(server, f"SELECT n FROM {table}") == [1]
    assert (select(server, "SELECT site FROM domains"), select(server, f"SELECT {long} FROM {long}")) == (["here"], [2])


def test_check_names_the_cause_for_a_table_that_cannot_be_updated(stand, server):
    server.query("CREATE TABLE plain (n int, v int)")
    for key, cause in [("n", "needs a unique index"), ("m", "no such column")]:
        assert cause in Node(stand, table_sink(server, "plain", keys=f'update_on = ["{key}"]')).check()


def test_a_time_may_be_digits_in_a_text(stand, server):
    server.query("CREATE DOMAIN a AS timestamptz; CREATE DOMAIN b AS a; CREATE TABLE times (n b)")
    node = Node(stand, table_sink(server, "times")).start()
    node.publish("times", numbers(["1790000000", "1790000000123", "2026-09-21T16:13:20+02:00", 1790000000, "20260921"]))
    assert node.await_empty("times")["dead_letters"] == 0
    seconds = select(server, "SELECT extract(epoch FROM n) FROM times WHERE n <> '2026-09-21'")
    assert seconds == [1790000000, 1790000000.123, 1790000000, 1790000000]


def test_only_a_repeated_id_is_skipped(stand, server):
    shapes = {
        "plain": "(id text PRIMARY KEY, n int UNIQUE, part int)",
        "parts": "(id text, n int, part int, UNIQUE (part, id), UNIQUE (part, n)) PARTITION BY HASH (part)",
        "partial": "(id text, n int UNIQUE, part int); CREATE UNIQUE INDEX ON partial (id, abs(part)) WHERE part > 0",
        "deferred": "(id text UNIQUE, n int UNIQUE DEFERRABLE, part int)",
        "unread": "(id text PRIMARY KEY, n int UNIQUE, part int)",
        "hidden": "(id text PRIMARY KEY, n int UNIQUE, part int); ALTER TABLE hidden ENABLE ROW LEVEL SECURITY",
        "narrow": "(id text PRIMARY KEY, n int UNIQUE, part int)",
    }
    server.query(
        "".join(f"CREATE TABLE {table} {shape};" for table, shape in shapes.items())
        + "CREATE TABLE part PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);"
        f"CREATE USER writer PASSWORD '{PASSWORD}'; GRANT INSERT ON ALL TABLES IN SCHEMA public TO writer;"
        "GRANT SELECT ON plain, parts, partial, deferred, hidden TO writer; GRANT SELECT (id) ON narrow TO writer;"
        "CREATE POLICY adding ON hidden FOR INSERT WITH CHECK (true)"
    )
    url, fields = server.url.replace("iot@", "writer@"), "payload.id AS id, payload.n AS n, 1 AS part"
    node = Node(stand, "".join(table_sink(server, table, fields, url=url) for table in shapes)).start()
    for table in shapes:
        node.publish(table, [{"id": key, "n": n} for key, n in zip("abaccde", [1, 2, 1, 3, 3, 1, 2], strict=True)])
        state = node.await_empty(table)
        assert (state["written"], state["skipped"], state["dead_letters"]) == (3, 2, 2), state
        assert select(server, f"SELECT id FROM {table} ORDER BY n") == list("abc")


@pytest.mark.parametrize("code", ["53200", "53400", "25P04"])
def test_a_batch_shrinks_until_the_server_has_the_resources_for_it(stand, server, code):
    server.query(
        "CREATE TABLE modest (n int); CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
        f" IF (SELECT count(*) FROM fresh) > 10 THEN RAISE USING errcode = '{code}'; END IF; RETURN NULL; END $$;"
        "CREATE TRIGGER refuse AFTER INSERT ON modest REFERENCING NEW TABLE AS fresh EXECUTE FUNCTION refuse()"
    )
    node = Node(stand, table_sink(server, "modest")).start()
    node.publish("modest", numbers(range(300)))
    assert node.await_empty("modest")["dead_letters"] == 0
    assert select(server, "SELECT n FROM modest") == list(range(300))


def test_a_column_without_a_zone_gets_utc(stand, server):
    server.query("CREATE TABLE last (pump int PRIMARY KEY, at timestamp, n int); CREATE TABLE forms (at timestamp, day date)")
    last = table_sink(server, "last", "1 AS pump, payload.at AS at, payload.n AS n", 'update_on = ["pump"]')
    node = Node(stand, last + table_sink(server, "forms", "payload.n AS at, payload.n AS day")).start()
    for n, at in enumerate(["2026-09-21T14:00:00+02:00", 1789995600]):
        node.publish("last", [{"n": n, "at": at}])
        node.await_empty("last")
    assert select(server, "SELECT at || ' ' || n FROM last") == ["2026-09-21 13:00:00 1"]
    forms = ["2026-09-22T01:00:00.0+02:00", "2026-09-22 01:00+02", "2026-09-21 17:30:00 -0530", "2026-09-21 23:00", 1790031600]
    node.publish("forms", numbers(forms))
    node.await_empty("forms")
    assert select(server, "SELECT at || ' ' || day FROM forms") == ["2026-09-21 23:00:00 2026-09-21"] * len(forms)


def test_only_verify_ca_accepts_a_certificate_for_another_name(stand, server):
    server.query("CREATE TABLE t (n int)")
    url, login = server.url.replace("localhost", "127.0.0.1"), f'password_file = "{stand.directory}/password"'

    def check(address):
        return Node(stand, sink("t", f'postgres = "{address}"\ntable = "t"\n{login}')).check()

    root = f"sslrootcert={stand.directory}/ca.pem"
    assert check(f"{url}?sslmode=verify-ca&{root}") == ""
    assert check(f"host=127.0.0.1 port={server.port} user=iot dbname=postgres sslmode = 'verify-ca' {root}") == ""
    for mode in ("verify-full", "require"):
        assert "?sslmode=verify-ca" in check(f"{url}?sslmode={mode}&{root}")
    (other := stand.directory / "other").mkdir()
    make_secrets(other)
    assert "authority with tls_ca_file" in check(f"{url}?sslmode=verify-ca&sslrootcert={other}/ca.pem")
    assert "authority with tls_ca_file" in check(f"{url}?sslmode=verify-ca")
