import os
import sys

import pytest

# Python workers need the packages of this environment, even if it is not activated.
os.environ.setdefault("PYSPARK_PYTHON", sys.executable)

# Spark's defaults suit large tables; see SparkTestDefaults in the test kit for the reasons. The script
# in test_session.py runs with the defaults.
SMALL_TABLE_SETTINGS = {
    "spark.buffer.pageSize": "4m",
    # One file for each map task. Fewer partitions would change the order of rows in the manual.
    "spark.shuffle.sort.bypassMergeThreshold": "1",
    "spark.sql.artifact.isolation.enabled": "false",
    "spark.sql.codegen.cache.maxEntries": "1000",
    "spark.sql.ui.explainMode": "simple",
    "spark.ui.enabled": "false",
}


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

    return arrowraft.session(pd_address, config=SMALL_TABLE_SETTINGS)
