"""Runs generated configurations on a real Mosquitto and on their import, and compares the verdicts of the same probes.

The import may allow less if it has named a line that matters, and never more.
"""

import random
import re
import shutil
import subprocess
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

import configurations
import dynamic_security
import probes
import pytest
from kit.lan import start_process
from kit.nodes import listens, until


@contextmanager
def running(command, log, is_ready):
    """Runs a broker. Yields a function that returns whether it runs."""
    with log.open("w") as file, start_process(command, stdout=file, stderr=file) as process:
        try:
            until("the broker starts", lambda: process.poll() is not None or is_ready(log.read_text()))
            yield lambda: process.poll() is None
        finally:
            process.kill()


def mosquitto(program, file, port):
    return running([program, "-c", file], file.with_suffix(".log"), lambda _: listens(port))


class Comparison:
    def __init__(self, binary, program, directory):
        self.binary, self.program, self.directory, self.counts = binary, program, directory, Counter()
        self.keys = configurations.keys_of(Path(program).read_bytes())
        configurations.make_files(directory)

    def both(self, case, probe, name):
        """Returns the verdicts of Mosquitto and of the import, and the notes. Returns None if Mosquitto refuses the configuration."""
        folder = self.directory / name
        file = case.write(folder)
        with mosquitto(self.program, file, case.last_port) as runs:
            theirs = probe() if runs() else None
            # It listens before it has read all its files.
            if not runs():
                print("Mosquitto refuses it:", file.with_suffix(".log").read_text().partition("Error")[2].partition("\n")[0])
                self.counts["refused by Mosquitto"] += 1
                return None
        done = subprocess.run([self.binary, "import", "mosquitto", file, "--to", folder / "new"], capture_output=True, text=True, check=False)
        notes = done.stdout + done.stderr
        if done.returncode:
            assert "No listener is left" in notes, notes
            return theirs, {}, notes
        with running([self.binary, "run", "--config", folder / "new/rumormq.toml"], folder / "node.log", lambda it: "ready node=" in it) as runs:
            assert runs(), (folder / "node.log").read_text()
            return theirs, probe(), notes

    def judge(self, case, theirs, ours, notes):
        named = {(Path(file).name, int(number)) for file, number in re.findall(r"(?m)^(?:rumormq: )?(/\S+):(\d+): ", notes)}
        more, less = probes.differences(theirs, ours)
        unexplained = [it for it in less if not named & case.lines_about(it[0])]
        assert not more and not unexplained, f"allows more: {more[:8]}\nallows less without a note: {unexplained[:8]}\n{case}\n{notes}"
        assert not ours or case.without_effect() <= named, f"lines without a note: {case.without_effect() - named}\n{case}\n{notes}"
        self.counts.update({"configurations": 1, "verdicts": len(theirs), "allowed": sum(theirs.values()), "less, and named": len(less)})

    def listeners(self, seed):
        case = configurations.with_listeners(random.Random(seed), self.keys, self.directory)
        if found := self.both(case, lambda: probes.of_listeners(case.listeners, self.directory), f"listeners-{seed}"):
            self.judge(case, *found)

    def bridge(self, seed):
        case = configurations.with_bridge(random.Random(seed), self.keys, self.directory)
        (far := self.directory / "far.conf").write_text(case.far)

        def probe():
            with mosquitto(self.program, far, configurations.FAR) as runs:
                assert runs(), far.with_suffix(".log").read_text()
                return probes.of_bridge(case.last_port, configurations.FAR, case.connects)

        if found := self.both(case, probe, f"bridge-{seed}"):
            self.judge(case, *found)

    def roles(self, seed):
        folders = [Path(self.program).parents[1] / "lib", *Path("/usr/lib").glob("*-linux-*")]
        plugin = next(path for folder in folders if (path := folder / "mosquitto_dynamic_security.so").exists())
        case = dynamic_security.make_case(random.Random(seed), plugin)
        if found := self.both(case, dynamic_security.allowed, f"roles-{seed}"):
            theirs, ours, notes = found
            # A denial also applies within a wider subscription, so the import may allow less without a note.
            assert ours <= theirs, f"allows more: {ours - theirs}\n{case}\n{notes}"
            assert {it for it in theirs - ours if it[0] == "connect"} == set(), f"{case}\n{notes}"
            self.counts.update({"configurations": 1, "allowed": len(ours), "less": len(theirs - ours)})


@pytest.mark.needs("root", "ip", "openssl", "mosquitto")
@pytest.mark.usefixtures("namespace")
@pytest.mark.parametrize("compare", [Comparison.listeners, Comparison.bridge, Comparison.roles])
def test_generated_configurations_allow_no_more_than_in_mosquitto(pytestconfig, binary, directory, compare):
    options = pytestconfig.option
    comparison, first = Comparison(binary, shutil.which(options.mosquitto), directory), 1 if options.seed is None else options.seed
    for seed in range(first, first + options.seeds):
        print(f"seed {seed}", flush=True)
        compare(comparison, seed)
    print(dict(comparison.counts))
    assert comparison.counts["allowed"] > 0 and comparison.counts["refused by Mosquitto"] < comparison.counts["configurations"]
