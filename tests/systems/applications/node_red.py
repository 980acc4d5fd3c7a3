"""Node-RED with MQTT 5, and a node "mqtt in" for each filter. The first argument is its program."""

import json
import os
import sys
from pathlib import Path

program, port, *filters = sys.argv[1:]
session = {"clientid": "application", "protocolVersion": "5", "cleansession": False, "sessionExpiry": "3600", "keepalive": "60"}
flows = [{"id": "tab", "type": "tab"}, {"id": "broker", "type": "mqtt-broker", "broker": "127.0.0.1", "port": port} | session]
for at, it in enumerate(filters):
    place = {"z": "tab", "x": 1, "y": 1}
    flows.append(place | {"id": f"in{at}", "type": "mqtt in", "broker": "broker", "topic": it, "qos": "1", "wires": [[f"out{at}"]]})
    flows.append(place | {"id": f"out{at}", "type": "function", "func": f"console.log('{it} ' + msg.payload)", "wires": []})
Path("flows.json").write_text(json.dumps(flows))
Path("settings.js").write_text("module.exports = {httpAdminRoot: false, httpNodeRoot: false, telemetry: {enabled: false}}")
os.execv(program, [program, "--userDir", os.getcwd(), "flows.json"])
