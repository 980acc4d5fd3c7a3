"""The fixtures of the tests of access."""

import pytest
from operated import Site


@pytest.fixture
def site(binary, directory, stack):
    return Site(binary, directory, stack)
