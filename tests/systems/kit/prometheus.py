"""A real Prometheus in a network namespace."""

import json
import time
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlencode
from urllib.request import urlopen

from kit.lan import start_process
from kit.network import Namespace
from kit.nodes import poll

DASHBOARDS = Path(__file__).resolve().parents[3] / "dashboards"
SHIPPED_CONFIG = DASHBOARDS / "prometheus/prometheus.yml"
# Seconds after which a wait fails.
PATIENCE = 90
# The labels and the value of each series.
Samples = list[tuple[dict[str, str], float]]


class Prometheus:
    """A server on the loopback address of a host."""

    def __init__(self, host: Namespace, directory: Path, config: Path = SHIPPED_CONFIG) -> None:
        store = f"--storage.tsdb.path={directory}/{config.stem}-tsdb"
        command = ["prometheus", f"--config.file={config}", store, "--web.listen-address=127.0.0.1:9090"]
        with host.entered(), (directory / f"{config.stem}.log").open("w") as log:
            self.host, self.process = host, start_process(command, stdout=log, stderr=log)

    def samples(self, expression: str, at: float | None = None) -> Samples | None:
        """Returns the result of a query now or at a Unix time, or `None` if the server does not answer it."""
        url = f"http://127.0.0.1:9090/api/v1/query?{urlencode({'query': expression, 'time': at or time.time()})}"
        with suppress(OSError), self.host.entered(), urlopen(url, timeout=PATIENCE) as answer:
            return [(it["metric"], float(it["value"][1])) for it in json.load(answer)["data"]["result"]]
        return None

    def query(self, expression: str, label: str) -> dict[str | None, float] | None:
        """Like `samples`, but returns the values by this label."""
        samples = self.samples(expression)
        return None if samples is None else {labels.get(label): value for labels, value in samples}

    def expect(self, expression: str, values: dict[str, float], label: str = "node", seconds: float = PATIENCE) -> None:
        """Waits until the expression has exactly these values."""
        began = time.monotonic()
        if not poll(lambda: self.query(expression, label) == values, seconds, 0.5):
            assert self.query(expression, label) == values, expression
        print(f"{expression} is {values} after {time.monotonic() - began:.0f} s")

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
