import pytest
from invited import InvitedCluster


@pytest.fixture
def invited(binary, directory, stack):
    """A cluster without nodes."""
    return InvitedCluster(binary, directory, stack)
