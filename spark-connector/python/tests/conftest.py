import os
import sys

import pytest

# Python workers need the packages of this environment, even if it is not activated.
os.environ.setdefault("PYSPARK_PYTHON", sys.executable)


@pytest.fixture(scope="session")
def pd_address() -> str:
    """Returns the address of a cluster that has the tables of `./arrowraft up --demo`."""
    address = os.environ.get("ARROWRAFT_PD")
    if address is None:
        pytest.skip("ARROWRAFT_PD is not set. Start a cluster with ./arrowraft up --demo.")
    return address


@pytest.fixture
def spark(pd_address):
    import arrowraft

    return arrowraft.session(pd_address)
