"""Libraries with default options return after a node has turned them away."""

import os
from pathlib import Path

import pytest
from kit.nodes import until
from test_handlers import CLIENTS, run


@pytest.mark.needs("node_modules/mqtt")
@pytest.mark.parametrize("version", [4, 5])
def test_clients_of_mqtt_js_outlive_a_drain(site, version):
    leaving, output = site.node("leaving", "--drain-rate=10", "--drain-grace=0s"), site.directory / "application.log"
    staying = site.node("staying", f"--join={leaving.address('cluster')}")
    command = ["node", Path(__file__).with_name("reconnecting.cjs"), str(version), str(leaving.mqtt), str(staying.mqtt)]
    with output.open("w") as file:
        run(site, command, stdout=file, env=os.environ | {"NODE_PATH": str(CLIENTS / "node_modules")})
    until("all are connected", lambda: leaving.samples("connections", 5) == [60])
    leaving.run("leave", "--drain")
    until("all have moved", lambda: "60" in output.read_text().split())
