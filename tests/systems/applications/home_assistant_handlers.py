"""Home Assistant, with a subscription for each filter, as its entities and triggers make them."""

import asyncio
import os
import sys
from pathlib import Path

from home_assistant import start
from homeassistant import core
from homeassistant.components import mqtt


async def main(port, *filters):
    hass, _ = await start(os.getcwd(), {"port": int(port)})
    for it in filters:
        await mqtt.async_subscribe(hass, it, core.callback(lambda message, it=it: print(it, message.payload, flush=True)), 1)
    await asyncio.Event().wait()


Path("configuration.yaml").touch()
asyncio.run(main(*sys.argv[1:]))
