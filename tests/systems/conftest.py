"""The options, the markers and the shared fixtures of the Python tests."""

import glob
import os
import random
import re
import shutil
import signal
import tempfile
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from kit.lan import Lan
from kit.network import Namespace, Network, missing
from kit.nodes import Cluster
from operated import Site

TARGET = Path(os.environ.get("CARGO_TARGET_DIR") or Path(__file__).parents[2] / "target").resolve()
BROKEN_PROMISES = pytest.StashKey[list[str]]()


def pytest_addoption(parser):
    add = parser.getgroup("rumormq").addoption
    add("--binary", type=Path, default=TARGET / "debug/rumormq", help="the program to test (default: the debug build)")
    add("--logs", type=Path, metavar="DIR", help="copy the logs of each test to this directory")
    add("--seed", type=int, help="mesh, reunion, week: repeat a schedule of faults; import: the first seed")
    add("--seeds", type=int, default=4, help="import: the number of seeds (default: 4)")
    add("--mosquitto", default="mosquitto", metavar="PROGRAM", help="import: the Mosquitto to compare with")
    add("--rows", type=int, default=200_000, help="sinks: the rows of the long outage (default: 200000)")
    add("--outage", type=int, default=120, metavar="SECONDS", help="sinks: the length of the long outage (default: 120)")


def pytest_configure():
    # As after Ctrl-C, the fixtures then end their processes.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    # Nodes and clients must reach the tests' servers directly.
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]


def pytest_collection_modifyitems(config, items):
    # A default for -m would not do: `-m timed` would replace it, and select the long tests, too.
    if not re.search(r"\blong\b", config.option.markexpr):
        config.hook.pytest_deselected(items=[item for item in items if item.get_closest_marker("long")])
        items[:] = [item for item in items if not item.get_closest_marker("long")]


def pytest_runtest_setup(item):
    """Skips a test that lacks what its markers `needs` name. With RUMORMQ_REQUIRE_CLIENTS=1, the test fails."""
    things = [thing for marker in item.iter_markers("needs") for thing in marker.args]
    if lacking := [thing for thing in things if not is_there(item.config.option.mosquitto if thing == "mosquitto" else thing)]:
        reason = f"needs {' and '.join(lacking)}" + ("" if lacking == ["root"] else "; see tests/systems/install")
        if os.environ.get("RUMORMQ_REQUIRE_CLIENTS") == "1":
            pytest.fail(reason, pytrace=False)
        pytest.skip(reason)


def is_there(thing):
    if thing == "root":
        return "root" not in missing()
    return shutil.which(thing) or "/" in thing and glob.glob(thing, root_dir=TARGET / "clients")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    """Fails a test in which the fixture `check` has found a broken promise."""
    result = yield
    if broken := item.stash.get(BROKEN_PROMISES, []):
        pytest.fail("\n".join(broken), pytrace=False)
    return result


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    """Adds the end of each log to the report of a failure."""
    report = yield
    if report.failed and (directory := item.funcargs.get("directory")):
        for log in sorted(directory.glob("*.log")):
            report.sections.append((log.name, "\n".join(log.read_text(errors="replace").splitlines()[-25:])))
    return report


@pytest.fixture(scope="session")
def binary(pytestconfig):
    if not (path := pytestconfig.option.binary.resolve()).is_file():
        pytest.fail(f"there is no {path}: run `cargo build`, or name a program with --binary", pytrace=False)
    return path


@pytest.fixture(scope="session")
def released():
    """The binary of the previous release. A shallow clone cannot build it, so it is never required."""
    if not (path := os.environ.get("RUMORMQ_RELEASED")):
        pytest.skip("needs the previous release in RUMORMQ_RELEASED")
    return Path(path).resolve()


@pytest.fixture
def seed(pytestconfig):
    seed = random.randrange(1_000_000) if pytestconfig.option.seed is None else pytestconfig.option.seed
    print(f"repeat this test with --seed={seed}")
    return seed


@pytest.fixture
def directory(request):
    """A folder for files and logs. Unlike `tmp_path`, it can be opened to a server that runs as another user."""
    with tempfile.TemporaryDirectory(prefix="rumormq-") as name:
        yield Path(name)
        if logs := request.config.option.logs:
            (kept := logs / request.node.name).mkdir(parents=True, exist_ok=True)
            for log in Path(name).glob("*.log"):
                shutil.copy(log, kept)


@pytest.fixture
def stack(directory):
    """An `ExitStack` for processes and connections. It unwinds before the test's directory is removed."""
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def check(request):
    """A function that asserts a promise and prints its figures. After a broken promise the test goes on, and fails at its end."""
    # `subtests` would not do: the failure of a subtest cancels the timeout.
    broken = request.node.stash[BROKEN_PROMISES] = []

    def check(promise, holds, figures=""):
        line = f"{promise} ({figures})" if figures else promise
        print(f"{'ok' if holds else 'BROKEN'}: {line}")
        if not holds:
            broken.append(line)

    return check


@pytest.fixture
def cluster(binary, directory, stack):
    """Three nodes on loopback that do not run yet."""
    return stack.enter_context(closing(Cluster(binary, directory)))


@pytest.fixture
def site(binary, directory, stack):
    """A maker of nodes on loopback that take an operator's commands."""
    return Site(binary, directory, stack)


@pytest.fixture
def namespace():
    """A network namespace in which the whole test runs."""
    with closing(Namespace()) as namespace, namespace.entered():
        yield namespace


@pytest.fixture
def lan(request, stack):
    """A `Lan` without hosts. With the indirect parameter "ipv6", it has no IPv4."""
    return stack.enter_context(closing(Lan(has_ipv6=getattr(request, "param", None) == "ipv6")))


@pytest.fixture
def make_network(stack):
    """A function that makes a `Network` for this test."""
    return lambda links, **settings: stack.enter_context(closing(Network(links, **settings)))
