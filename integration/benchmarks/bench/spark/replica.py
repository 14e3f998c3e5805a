"""Runs TPC-H on MySQL, and through Spark on its replica in Arrowraft."""

import argparse
import math
import os
import statistics
import subprocess
import time
from collections.abc import Callable
from numbers import Number

import pymysql
import servers
import tpch
from pyspark.sql import SparkSession

DATABASE = "tpch_source"
TIMEOUT_SECONDS = 120
# The primary key, and then the foreign keys, without whose indexes MySQL needs hours.
KEYS = {
    "region": ["r_regionkey"],
    "nation": ["n_nationkey", "n_regionkey"],
    "supplier": ["s_suppkey", "s_nationkey"],
    "customer": ["c_custkey", "c_nationkey"],
    "part": ["p_partkey"],
    "partsupp": ["ps_partkey, ps_suppkey", "ps_suppkey"],
    "orders": ["o_orderkey", "o_custkey"],
    "lineitem": ["l_orderkey, l_linenumber", "l_partkey, l_suppkey"],
}


def start_spark(address: str) -> SparkSession:
    entries = (tpch.HOME / "integration/tools/cli/target/classpath.txt").read_text().strip().split(os.pathsep)
    driver = next(entry for entry in entries if "mariadb-java-client" in entry)
    settings = {
        "spark.driver.memory": "3g",
        "spark.driver.extraClassPath": os.pathsep.join([driver, str(tpch.connector_jar())]),
        "spark.sql.catalog.tikv": "io.arrowraft.spark.TikvCatalog",
        "spark.sql.catalog.tikv.pd.addresses": address,
        "spark.sql.shuffle.partitions": str(os.cpu_count()),
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
    }
    spark = SparkSession.builder.config(map=settings).getOrCreate()
    spark.sparkContext.setLogLevel("ERROR")
    return spark


def load(spark: SparkSession, mysql, port: int) -> None:
    """Copies the cluster's demo tables to MySQL."""
    for statement in ("DROP DATABASE IF EXISTS", "CREATE DATABASE", "USE"):
        mysql.execute(f"{statement} {DATABASE}")
    url = f"jdbc:mysql://127.0.0.1:{port}/{DATABASE}?permitMysqlScheme&rewriteBatchedStatements=true"
    for table, (primary, *others) in KEYS.items():
        rows = spark.table(f"tikv.tpch.{table}")
        columns = [f"{name} {kind.replace('string', 'varchar(200)')} NOT NULL" for name, kind in rows.dtypes]
        mysql.execute(f"CREATE TABLE {table} ({', '.join(columns)}, PRIMARY KEY ({primary}))")
        rows.write.jdbc(url, table, "append", {"user": "root", "driver": "org.mariadb.jdbc.Driver"})
        for key in others:
            mysql.execute(f"ALTER TABLE {table} ADD INDEX ({key})")
        mysql.execute(f"ANALYZE TABLE {table}")


def timed(query: Callable[[], list], rounds: int) -> tuple[float, list]:
    """Returns the median seconds after one warm-up, and the rows."""
    seconds = []
    for _ in range(1 + rounds):
        start = time.perf_counter()
        rows = query()
        seconds.append(time.perf_counter() - start)
    return statistics.median(seconds[1:]), rows


def same_rows(actual: list, expected: list) -> bool:
    """Compares results in order. The systems round quotients to different scales."""
    return len(actual) == len(expected) and all(
        a == b or (isinstance(a, Number) and b is not None and math.isclose(a, b, abs_tol=1e-6))
        for rows in zip(actual, expected)
        for a, b in zip(*rows, strict=True)
    )


def measure(spark: SparkSession, mysql, rounds: int) -> None:
    def on_mysql(text: str) -> list:
        mysql.execute(text)
        return list(mysql)

    spark.sql(f"USE tikv.{DATABASE}")
    mysql.execute(f"SET max_execution_time = {1000 * TIMEOUT_SECONDS}")
    times = {}
    for number, text in tpch.query_texts(spark, list(range(1, 23))).items():
        theirs, expected = timed(lambda: on_mysql(text), rounds)
        ours, actual = timed(lambda: spark.sql(text).collect(), rounds)
        if not same_rows(actual, expected):
            raise SystemExit(f"Q{number} differs: {actual[:3]} instead of {expected[:3]}")
        times[f"Q{number}"] = theirs, ours
    each_system = list(zip(*times.values()))
    times["Total"] = tuple(map(sum, each_system))
    times["Geometric mean"] = tuple(map(statistics.geometric_mean, each_system))
    tpch.print_table(
        ["Query", "MySQL (s)", "Spark on the replica (s)", "Ratio"],
        [[name, f"{a:.2f}", f"{b:.2f}", f"{b / a:.2f}"] for name, (a, b) in times.items()],
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=3306, help="a local MySQL whose root has no password")
    parser.add_argument("--scale", type=float, default=1, help="TPC-H scale factor")
    parser.add_argument("--stores", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    with (
        pymysql.connect(host="127.0.0.1", port=options.port, user="root", autocommit=True) as connection,
        connection.cursor() as mysql,
        servers.cluster(options.stores, options.scale) as address,
        start_spark(address) as spark,
    ):
        load(spark, mysql, options.port)
        source = f"mysql://root@127.0.0.1:{options.port}/{DATABASE}"
        start = time.perf_counter()
        command = [servers.LAUNCHER, "replicate", source, f"--pd={address}"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as replication:
            try:
                if not any("8 of 8 tables are live" in line for line in replication.stdout):
                    raise SystemExit("The replication has failed.")
                print(f"The replica was live after {time.perf_counter() - start:.0f} s.\n", flush=True)
                tpch.await_chunks(spark, f"tikv.{DATABASE}")
                measure(spark, mysql, options.rounds)
            finally:
                replication.terminate()


if __name__ == "__main__":
    main()
