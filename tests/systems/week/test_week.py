"""Does to three real nodes what an operator does in an ordinary week, and checks docs/reference/delivery.md with Paho clients.

The nodes have default settings, and those of RUMORMQ_ variables. A test with cuts has a network namespace of its own.
The seed repeats the choices of a run, but not its timing.
"""

import random

import pytest
from clients import RUN_MAX, Trial
from rows import ROWS

from cluster import Cluster

pytestmark = [pytest.mark.long, pytest.mark.timed, pytest.mark.timeout(RUN_MAX + 60)]
FIREWALL = pytest.mark.needs("root", "ip", "iptables")
RUNS = [
    pytest.param(name, variant, id=f"{name}-{variant}".strip("-"), marks=FIREWALL if row.cuts else ())
    for name, row in ROWS.items()
    for variant in row.variants
]


@pytest.mark.parametrize(("name", "variant"), RUNS)
def test_week(request, binary, directory, stack, seed, name, variant):
    row, choices = ROWS[name], random.Random(f"{seed} {name} {variant}".strip())
    if row.cuts:
        request.getfixturevalue("namespace")
    has_disks = choices.random() < 0.5 if row.disks is None else row.disks
    print("disks" if has_disks else "no disks")
    cluster = Cluster(binary, directory, has_disks, row.cuts)
    stack.callback(cluster.close)
    trial = Trial(cluster, choices, **row.load)
    stack.callback(trial.close)
    trial.begin()
    row.faults(trial, variant)
    figures, broken = trial.judge()
    print(figures)
    (directory / "findings.log").write_text("".join(f"{finding}\n" for finding in broken))
    assert not broken, "\n".join([f"{len(broken)} findings", *broken[:5]])
