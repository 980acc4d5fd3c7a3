"""The targets of sinks, on loopback. Each has a table `[[sink]]`, and returns its rows as dictionaries."""

import base64
import glob
import http.server
import json
import os
import shutil
import signal
import subprocess
import threading
import urllib.parse
import urllib.request
from pathlib import Path

from kit.lan import start_process
from kit.nodes import listens, until

TARGET = Path(os.environ.get("CARGO_TARGET_DIR", Path(__file__).parents[3] / "target")).resolve()
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PASSWORD = "a-password"
INITDB = "/usr/lib/postgresql/*/bin/initdb"


class Server:
    """A target. `directory` has `ca.pem`, `server.pem` with its key, and `password`."""

    NEEDS = ()  # The arguments of the marker `needs`.

    def __init__(self, directory, ports):
        self.directory, self.port, self.processes = directory, next(ports), {}
        self.secrets = f'password_file = "{directory}/password"\ntls_ca_file = "{directory}/ca.pem"\n'

    def spawn(self, name, command, **options):
        with open(self.directory / f"{name}.log", "a") as log:
            self.processes[name] = start_process(command, stdout=log, stderr=log, cwd=self.directory, **options)

    def stop(self, name=None, how=signal.SIGKILL):
        for process in [self.processes.pop(it) for it in ([name] if name else list(self.processes))]:
            process.send_signal(how)
            process.wait()

    def disturb(self):
        """Causes a fault that is no outage."""


class Webhook(Server):
    """It refuses a batch with a negative number."""

    def __init__(self, directory, ports):
        super().__init__(directory, ports)
        self.taken, self.server = [], None
        self.sink = f'http = "http://127.0.0.1:{self.port}/rows"\ntoken_file = "{directory}/password"'

    def start(self):
        taken = self.taken

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                rows = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                is_known = self.headers["Authorization"] == f"Bearer {PASSWORD}"
                status = 401 if not is_known else 422 if any(row["n"] < 0 for row in rows) else 204
                taken.extend(rows if status == 204 else [])
                self.send_response(status)
                self.end_headers()

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def stop(self):
        if self.server:
            self.server.shutdown()
            self.server.server_close()

    def rows(self):
        return self.taken


class Postgres(Server):
    """It asks for TLS and SCRAM."""

    NEEDS = (INITDB,)

    def __init__(self, directory, ports):
        super().__init__(directory, ports)
        self.programs, self.data = Path(max(glob.glob(INITDB))).parent, directory / "postgres"
        self.user = "nobody" if os.getuid() == 0 else None
        self.url = f"postgres://iot@localhost:{self.port}/postgres"
        self.sink = f'postgres = "{self.url}"\ntable = "air"\n{self.secrets}'

    def start(self):
        if is_new := not self.data.exists():
            self.data.mkdir()
            shutil.chown(self.data, self.user or os.getuid())
            flags = f"-D {self.data} -U iot -E UTF8 --locale C -A scram-sha-256 --pwfile {self.directory}/password --no-sync"
            self.spawn("postgres", [self.programs / "initdb", *flags.split()], user=self.user)
            assert self.processes["postgres"].wait() == 0
            shutil.chown(shutil.copy(self.directory / "server.pem", self.data), self.user or os.getuid())
            (self.data / "server.pem").chmod(0o600)
        flags = f"-D {self.data} -h 127.0.0.1 -p {self.port} -k {self.data} -l --ssl_cert_file=server.pem --ssl_key_file=server.pem"
        self.spawn("postgres", [self.programs / "postgres", *flags.split()], user=self.user)
        until("PostgreSQL answers", lambda: self.query("SELECT 1", check=False))
        if is_new:
            self.query(
                "CREATE TABLE air (place bigserial, id uuid UNIQUE, timestamp timestamptz, clientid text, topic text,"
                " n integer CHECK (n >= 0), t real, text text)"
            )

    def stop(self):
        super().stop(how=signal.SIGQUIT)

    def query(self, sql, check=True):
        environment = os.environ | {"PGPASSWORD": PASSWORD, "PGCLIENTENCODING": "UTF8"}
        command = [self.programs / "psql", self.url, "-XAtc", sql]
        return subprocess.run(command, env=environment, capture_output=True, check=check).stdout

    def rows(self):
        return [json.loads(line) for line in self.query("SELECT row_to_json(air) FROM air ORDER BY place").splitlines()]


class InfluxDb(Server):
    NEEDS = ("influxd",)

    def __init__(self, directory, ports):
        super().__init__(directory, ports)
        self.other_port, self.url = next(ports), f"http://127.0.0.1:{self.port}"
        self.sink = f'influxdb = "{self.url}"\ndatabase = "plant"\ntags = ["clientid", "topic"]\nintegers = ["n"]'

    def start(self):
        settings = {"BIND_ADDRESS": f"127.0.0.1:{self.other_port}", "HTTP_BIND_ADDRESS": f"127.0.0.1:{self.port}"}
        settings |= {"REPORTING_DISABLED": "true", "HTTP_LOG_ENABLED": "false", "MONITOR_STORE_ENABLED": "false"}
        settings |= {name: f"{self.directory}/{name}" for name in ("META_DIR", "DATA_DIR", "DATA_WAL_DIR")}
        environment = os.environ | {f"INFLUXDB_{name}": value for name, value in settings.items()}
        self.spawn("influxd", ["influxd", "-config", "/dev/null"], env=environment)
        until("InfluxDB listens", lambda: listens(self.port))
        self.query("CREATE DATABASE plant")

    def query(self, text):
        with OPENER.open(f"{self.url}/query", urllib.parse.urlencode({"db": "plant", "q": text}).encode()) as answer:
            return json.load(answer)["results"][0]

    def rows(self):
        (series,) = self.query("SELECT * FROM air")["series"]
        return [dict(zip(series["columns"], values, strict=True)) for values in series["values"]]


class Kafka(Server):
    """Two brokers, of which the first is the controller. Sinks use TLS and SCRAM."""

    NEEDS = ("java", "kafka/kafka-tools-4*")

    def __init__(self, directory, ports):
        super().__init__(directory, ports)
        self.listeners = {number: (next(ports), next(ports)) for number in (1, 2)}
        self.plain = f"127.0.0.1:{self.listeners[1][0]}"
        servers = [f"localhost:{secure}" for _, secure in self.listeners.values()]
        self.sink = f'kafka = {json.dumps(servers)}\ntopic = "air"\nusername = "iot"\n{self.secrets}'

    @staticmethod
    def java(words):
        return ["java", "-Xmx700m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{TARGET}/clients/kafka/*", *words.split()]

    def settings(self, number):
        plain, secure = self.listeners[number]
        return f"""node.id={number}
            process.roles=broker{",controller" * (number == 1)}
            controller.quorum.voters=1@127.0.0.1:{self.port}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:{plain},SASL_SSL://localhost:{secure}{f",CONTROLLER://127.0.0.1:{self.port}" * (number == 1)}
            advertised.listeners=PLAINTEXT://127.0.0.1:{plain},SASL_SSL://localhost:{secure}
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL
            sasl.enabled.mechanisms=SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            ssl.keystore.type=PEM
            ssl.keystore.location={self.directory}/server.pem
            log.dirs={self.directory}/kafka{number}
            broker.session.timeout.ms=5000
            broker.heartbeat.interval.ms=500
            group.initial.rebalance.delay.ms=0
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            auto.create.topics.enable=false
            """

    def start(self):
        is_new = not (self.directory / "kafka1").exists()
        for number in (1, 2):
            if is_new:
                (self.directory / f"{number}.properties").write_text(self.settings(number))
                words = f"kafka.tools.StorageTool format -t {base64.b64encode(bytes(range(16))).decode()[:22]} -c {number}.properties"
                words += f" --add-scram SCRAM-SHA-512=[name=iot,password={PASSWORD}]" * (number == 1)
                self.spawn("format", self.java(words))
                assert self.processes.pop("format").wait() == 0
            self.start_broker(number)
        until("Kafka listens", lambda: all(listens(secure) for _, secure in self.listeners.values()))
        if is_new:
            self.create("air")

    def start_broker(self, number):
        self.spawn(f"kafka{number}", self.java(f"kafka.Kafka {number}.properties"))

    def tool(self, words, check=True, **options):
        command = self.java(f"org.apache.kafka.tools.{words} --bootstrap-server {self.plain}")
        return subprocess.run(command, capture_output=True, check=check, timeout=300, **options)

    def create(self, topic, options=""):
        words = f"TopicCommand --create --if-not-exists --topic {topic} --partitions 4 --replication-factor 2 {options}"
        until("the topic is there", lambda: self.tool(words, check=False).returncode == 0)

    def disturb(self):
        """Kills the leader of half of the partitions."""
        self.stop("kafka2")

    def records(self, topic):
        """Returns the partition, the headers, the key and the value of each record."""
        count = sum(int(line.split(b":")[2]) for line in self.tool(f"GetOffsetShell --topic {topic}").stdout.split())
        words = f"consumer.ConsoleConsumer --topic {topic} --from-beginning --max-messages {count} --timeout-ms 60000"
        words += "".join(f" --property print.{part}=true" for part in ("partition", "headers", "key"))
        return [line.split(b"\t", 3) for line in self.tool(words).stdout.split(b"\n") if line.startswith(b"Partition")]

    def rows(self):
        records = self.records("air")
        places = {key: partition for partition, _, key, _ in records}
        self.create("java")
        self.tool("ConsoleProducer --topic java --property parse.key=true", input=b"".join(key + b"\tx\n" for key in places))
        assert places == {key: partition for partition, _, key, _ in self.records("java")}, "Java has other partitions"
        return [json.loads(value) | {"id": header.removeprefix(b"id:")} for _, header, _, value in records]


SERVERS = {"http": Webhook, "postgres": Postgres, "influxdb": InfluxDb, "kafka": Kafka}


def make_secrets(directory):
    """Writes a password, an authority, and a certificate for localhost."""
    directory.chmod(0o755)
    (directory / "password").write_text(PASSWORD + "\n")
    common = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
    extensions = "-addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE"
    for words in [
        "-subj /CN=authority -keyout ca.key -out ca.pem",
        f"-subj /CN=localhost -keyout server.key -out server.crt -CA ca.pem -CAkey ca.key {extensions}",
    ]:
        subprocess.run(f"{common} {words}".split(), cwd=directory, check=True, capture_output=True)
    (directory / "server.pem").write_text((directory / "server.key").read_text() + (directory / "server.crt").read_text())
