"""Runs Home Assistant's core and its MQTT integration, without the web pages: home_assistant.py FOLDER USER PASSWORD.

The broker is on loopback. For each line of input, the program prints the states of all entities as a line of JSON.
"""

import asyncio
import json
import logging
import sys

from homeassistant import auth, bootstrap, config_entries, core, loader, setup
from homeassistant.components import mqtt


async def start(folder: str, answers: dict[str, str | int]) -> tuple[core.HomeAssistant, config_entries.ConfigEntry]:
    """Starts the core, and sets up the MQTT integration with these answers to its form."""
    hass = core.HomeAssistant(folder)
    hass.config.skip_pip = True
    loader.async_setup(hass)
    hass.config_entries = config_entries.ConfigEntries(hass, {})
    await bootstrap.async_load_base_functionality(hass)
    hass.auth = await auth.auth_manager_from_config(hass, [], [])
    assert await setup.async_setup_component(hass, "homeassistant", {})
    await hass.async_start()
    form = await hass.config_entries.flow.async_init("mqtt", context={"source": "user"})
    await hass.config_entries.flow.async_configure(form["flow_id"], {"next_step_id": "broker"})
    fixed = {"broker": "127.0.0.1", "other_settings": {"set_client_cert": False, "set_ca_cert": "off"}}
    result = await hass.config_entries.flow.async_configure(form["flow_id"], fixed | answers)
    assert result["type"] == "create_entry", result
    return hass, result["result"]


async def main(folder: str, user: str, password: str) -> None:
    hass, entry = await start(folder, {"port": 1883, "username": user, "password": password})
    # With a will, a long partition would end the connection, and the new subscriptions would hide wrong states.
    hass.config_entries.async_update_entry(entry, options={"will_message": {}})
    assert await hass.config_entries.async_reload(entry.entry_id)
    mqtt.async_subscribe_connection_status(hass, lambda is_up: print(f"connected={is_up}", file=sys.stderr))
    while await asyncio.to_thread(sys.stdin.readline):
        print(json.dumps({it.object_id: it.state for it in hass.states.async_all()}), flush=True)
    await hass.async_stop()


if __name__ == "__main__":
    logging.basicConfig(level=logging.WARNING, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    asyncio.run(main(*sys.argv[1:]))
