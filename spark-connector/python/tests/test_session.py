"""Tests session creation, simple queries and common errors. Requires a cluster."""

import socket
import subprocess
import sys

import pytest
from pyspark.errors import (
    AnalysisException,
    IllegalArgumentException,
    PySparkException,
    SparkRuntimeException,
    UnsupportedOperationException,
)

import arrowraft


def test_shows_table_without_log_output(spark, capfd):
    spark.table("tpch.nation").show()
    output = capfd.readouterr()
    assert "FRANCE" in output.out
    assert output.err == ""


def test_reads_table_through_data_source_and_sql(spark, pd_address):
    nations = spark.table("tpch.nation").count()
    source = spark.read.format("tikv")
    assert source.load("tpch.nation").count() == nations
    assert source.option("pd.addresses", pd_address).load("tpch.nation").count() == nations
    assert spark.sql("SELECT * FROM tikv.tpch.nation").count() == nations


def test_reuses_session_unless_catalog_options_differ(spark, pd_address):
    assert arrowraft.session(pd_address) is spark
    strict = arrowraft.session(pd_address.split(","), options={"pushdown.filters": False})
    plan = strict.table("tpch.nation").where("n_nationkey = 1")
    assert "pushed filters=[]" in plan._jdf.queryExecution().toString()
    assert strict.table("tpch.nation").count() == spark.table("tpch.nation").count()


def error_line(raised: pytest.ExceptionInfo[PySparkException]) -> str:
    """Returns the error message, which must be a single line."""
    [line] = str(raised.value).splitlines()
    return line


def test_reports_unreachable_placement_driver(spark):
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = "127.0.0.1:%d" % free.getsockname()[1]
    with pytest.raises(SparkRuntimeException) as raised:
        arrowraft.session(address)
    assert f"No placement driver is reachable at {address}" in error_line(raised)
    assert raised.value.getCondition() == "TIKV_NO_PLACEMENT_DRIVER"


def test_rejects_unknown_option(spark):
    with pytest.raises(IllegalArgumentException) as raised:
        spark.read.option("batch.row", 5).table("tpch.nation").collect()
    assert "Unknown option 'batch.row' for data source tikv. Valid options: " in error_line(raised)


@pytest.mark.parametrize("version, reason", [(1, "older than the GC safe point"), (2**62, "is in the future")])
def test_rejects_expired_or_future_timestamp(spark, version, reason):
    with pytest.raises(IllegalArgumentException) as raised:
        spark.sql(f"SELECT * FROM tpch.nation VERSION AS OF {version}").collect()
    assert reason in error_line(raised)


def test_rejects_unsupported_statement(spark):
    with pytest.raises(UnsupportedOperationException) as raised:
        spark.sql("CREATE TABLE tpch.country (a INT) PARTITIONED BY (bucket(4, a))")
    assert "Use CLUSTER BY (a)" in error_line(raised)


def test_rejects_unknown_table_and_mismatched_schema(spark):
    with pytest.raises(AnalysisException, match="nations"):
        spark.table("tpch.nations")
    with pytest.raises(AnalysisException, match="nation"):
        spark.range(3).writeTo("tpch.nation").append()


SCRIPT_WITH_RUNNING_SPARK = """
import arrowraft, sys
from pyspark.sql import SparkSession
other = SparkSession.builder.config("spark.ui.enabled", "false").getOrCreate()
try:
    arrowraft.session(sys.argv[1])
except RuntimeError as error:
    print(error)
other.stop()
print(arrowraft.session(sys.argv[1]).table("tpch.region").count())
"""


def test_rejects_running_spark_without_connector_jar(pd_address):
    run = subprocess.run(
        [sys.executable, "-c", SCRIPT_WITH_RUNNING_SPARK, pd_address], capture_output=True, text=True
    )
    assert run.returncode == 0, run.stderr
    error, regions = run.stdout.splitlines()
    assert "without the connector jar" in error and "spark.stop()" in error
    assert regions == "5"
