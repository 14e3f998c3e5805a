"""Tests `arrowraft.session` with real Spark Connect servers.

Requires a cluster, `pyspark[connect]`, and in `$PYSPARK_CLIENT` a folder in which
`pip install --no-deps --target` has installed `pyspark-client`.
"""

import contextlib
import os
import socket
import subprocess
import sys

import pytest

import arrowraft

SERVER = """
import sys
from pyspark.sql import SparkSession
SparkSession.builder.config(map={
    "spark.plugins": "org.apache.spark.sql.connect.SparkConnectPlugin",
    "spark.connect.grpc.binding.address": "127.0.0.1",
    "spark.connect.grpc.binding.port": sys.argv[1],
    "spark.ui.enabled": "false",
    **{"spark.jars": jar for jar in sys.argv[2:]},
}).getOrCreate()
print("ready", flush=True)
sys.stdin.read()
"""

# The row count of an UPDATE shows that the server has loaded the connector's extensions.
READ_AND_WRITE = """
assert "connect" in type(spark).__module__
assert arrowraft.session(PD) is spark
assert spark.read.format("tikv").load("tpch.region").count() == 5
assert spark.sql("UPDATE tpch.region SET r_name = r_name WHERE r_regionkey = 1").first().num_affected_rows == 1
"""


@contextlib.contextmanager
def connect_server(*jars):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    command = [sys.executable, "-c", SERVER, str(port), *jars]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert "ready\n" in process.stdout
        yield f"sc://127.0.0.1:{port}"


@pytest.fixture(scope="module")
def url():
    with connect_server(arrowraft.connector_jar()) as url:
        yield url


@pytest.fixture
def run_client(pd_address, tmp_path):
    def run(script: str, *, package="pyspark", java=False, error=None, **variables) -> str:
        environment = {**os.environ, **variables}
        if not java:
            environment["JAVA_HOME"] = os.devnull
        if package == "pyspark-client":
            environment["PYTHONPATH"] = os.pathsep.join([os.environ["PYSPARK_CLIENT"], *sys.path])
        # With `python -c`, PySpark assumes that it runs its own doctests.
        file = tmp_path / "client.py"
        file.write_text(f"import arrowraft\nPD = {pd_address!r}\n{script}")
        command = [sys.executable, file]
        client = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=300)
        assert (error in client.stderr) if error else client.returncode == 0, client.stderr
        return client.stdout

    return run


@pytest.mark.parametrize("package", ["pyspark", "pyspark-client"])
class TestWithoutJava:
    def test_uses_server_of_environment(self, run_client, url, package):
        run_client("spark = arrowraft.session(PD)" + READ_AND_WRITE, package=package, SPARK_REMOTE=url)

    def test_uses_server_of_config(self, run_client, url, package):
        script = f"spark = arrowraft.session(PD, config={{'spark.remote': {url!r}}})"
        run_client(script + READ_AND_WRITE, package=package)

    def test_uses_active_session(self, run_client, url, package):
        script = f"from pyspark.sql import SparkSession\nspark = SparkSession.builder.remote({url!r}).getOrCreate()"
        run_client(script + READ_AND_WRITE, package=package)


def test_opens_new_session_for_other_options(run_client, url):
    script = """
for spark in [arrowraft.session(PD), arrowraft.session(PD, options={"pushdown.filters": False})]:
    spark.table("tpch.nation").where("n_regionkey = 1").explain()
"""
    assert run_client(script, SPARK_REMOTE=url).count("pushed filters=[]") == 1


def test_starts_local_server_with_connector(run_client):
    run_client("spark = arrowraft.session(PD)" + READ_AND_WRITE, java=True, SPARK_REMOTE="local[1]")


def test_explains_server_without_connector(run_client):
    with connect_server() as url:
        run_client("arrowraft.session(PD)", SPARK_REMOTE=url, error="start-connect-server.sh --jars arrowraft")


def test_explains_client_without_server(run_client):
    run_client("arrowraft.session(PD)", package="pyspark-client", error="Set SPARK_REMOTE")
