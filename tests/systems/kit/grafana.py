"""The text and the colour that the shipped dashboards give a query's result, by Grafana's rules."""

import json
from dataclasses import dataclass
from typing import Any

from kit.prometheus import DASHBOARDS, Prometheus, Samples

VARIABLES = {"$cluster": "rumormq", "$node": ".*", "$__range": "15m", "$__rate_interval": "80s", "$__interval_ms": "5000", "$__interval": "5s"}


@dataclass(frozen=True)
class Tile:
    """The display of one value."""

    text: str
    colour: str


class Dashboard:
    """A shipped dashboard with a data source. It shows the present, or the Unix time `at`."""

    def __init__(self, name: str, source: Prometheus, at: float | None = None) -> None:
        self.source, self.at = source, at
        self.panels: list[Any] = json.loads((DASHBOARDS / f"grafana/dashboards/{name}.json").read_text())["panels"]

    def first_row(self) -> dict[str, list[Tile]]:
        """Returns the tiles of the stat panels in the first row, by title."""
        return {it["title"]: self.tiles(it["title"]) for it in self.panels if it["type"] == "stat" and it["gridPos"]["y"] == 0}

    def samples(self, title: str) -> Samples:
        """Returns the result of all queries of a panel."""
        found: Samples = []
        for target in self.panel(title)["targets"]:
            expression = target["expr"]
            for variable, value in VARIABLES.items():
                expression = expression.replace(variable, value)
            samples = self.source.samples(expression, self.at)
            assert samples is not None, f"no answer to {expression}"
            found += samples
        return found

    def tiles(self, title: str) -> list[Tile]:
        """Returns a tile for each series of a panel, or one for the lack of any."""
        return [self.display(title, value) for _, value in self.samples(title)] or [self.display(title, None)]

    def display(self, title: str, value: float | None) -> Tile:
        """Returns the display of a value. A mapping comes before the thresholds, and no value has the base step's colour."""
        field = self.panel(title)["fieldConfig"]["defaults"]
        base, *steps = field["thresholds"]["steps"]
        if value is None:
            return Tile(field.get("noValue", "No data"), base["color"])
        colour = [base, *(step for step in steps if value >= step["value"])][-1]["color"]
        mappings = (it["options"].get(f"{value:g}") for it in field["mappings"] if it["type"] == "value")
        mapped: dict[str, str] = next(filter(None, mappings), {})
        return Tile(mapped.get("text", f"{value:g}"), mapped.get("color", colour))

    def panel(self, title: str) -> Any:
        (panel,) = (it for it in self.panels if it["title"] == title)
        return panel
