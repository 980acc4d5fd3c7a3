"""The fixtures of the tests of sinks."""

import pytest
from stand import Stand


@pytest.fixture
def stand(binary, directory, stack):
    return Stand(binary, directory, stack)
