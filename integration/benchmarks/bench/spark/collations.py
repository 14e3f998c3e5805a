"""Compares TPC-H on case-insensitive and on binary columns, in Spark and in the SQL server.

Requires a cluster that was started with `./arrowraft up --demo=SCALE`, and PyMySQL.
"""

import argparse
import os
import statistics
import time

import pymysql
import tpch
from pyspark.sql import SparkSession

DATABASES = {"tpch_bin": "utf8mb4_0900_bin", "tpch_ci": "utf8mb4_0900_ai_ci"}


def copy_tables(spark: SparkSession, cursor) -> None:
    """Creates both copies in the same way, and builds their column chunks."""
    for database, collation in DATABASES.items():
        if cursor.execute(f"SHOW DATABASES LIKE '{database}'"):
            continue
        cursor.execute(f"CREATE DATABASE {database}")
        for table in tpch.TABLES:
            name = f"{database}.{table}"
            cursor.execute(f"CREATE TABLE {name} LIKE tpch.{table}")
            cursor.execute(f"ALTER TABLE {name} CONVERT TO CHARACTER SET utf8mb4 COLLATE {collation}")
            spark.sql(f"INSERT OVERWRITE tikv.{name} SELECT * FROM tikv.tpch.{table}")
    for database in DATABASES:
        tpch.await_chunks(spark, f"tikv.{database}")


def compare(engine: str, run, queries: dict[int, str], rounds: int) -> None:
    """Prints the best time of each query. `run` takes a database and a query, and returns the rows."""
    table, ratios = [], []
    for number, text in queries.items():
        best, results = dict.fromkeys(DATABASES, float("inf")), {}
        for _ in range(rounds):
            for database in DATABASES:
                start = time.perf_counter()
                results[database] = sorted(run(database, text), key=str)
                best[database] = min(best[database], time.perf_counter() - start)
        # The collation changes the order, and so the rows that pass a limit, of these queries.
        if number not in (2, 21) and not tpch.same_rows(*results.values()):
            raise SystemExit(f"The results of Q{number} differ in {engine}.")
        binary, collated = best.values()
        ratios.append(collated / binary)
        table.append([f"Q{number}", f"{1000 * binary:,.0f}", f"{ratios[-1]:.2f}"])
    table.append(["Geometric mean", "", f"{statistics.geometric_mean(ratios):.2f}"])
    tpch.print_table([engine, "Binary (ms)", "Case-insensitive, relative"], table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pd", default="127.0.0.1:2379")
    parser.add_argument("--sql-port", type=int, default=4000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--queries", type=int, nargs="+", default=list(range(1, 23)))
    options = parser.parse_args()
    settings = {
        "spark.driver.memory": "3g",
        "spark.driver.extraClassPath": str(tpch.connector_jar()),
        "spark.sql.catalog.tikv": "io.arrowraft.spark.TikvCatalog",
        "spark.sql.catalog.tikv.pd.addresses": options.pd,
        "spark.sql.shuffle.partitions": str(os.cpu_count()),
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
    }
    spark = SparkSession.builder.config(map=settings).getOrCreate()
    spark.sparkContext.setLogLevel("ERROR")
    cursor = pymysql.connect(host="127.0.0.1", port=options.sql_port, user="root", autocommit=True).cursor()
    copy_tables(spark, cursor)
    queries = tpch.query_texts(spark, options.queries)

    def in_spark(database: str, text: str):
        spark.sql(f"USE tikv.{database}")
        return spark.sql(text).collect()

    def in_sql_server(database: str, text: str):
        cursor.execute(f"USE {database}")
        cursor.execute(text)
        return cursor.fetchall()

    compare("Spark", in_spark, queries, options.rounds)
    compare("SQL server", in_sql_server, queries, options.rounds)


if __name__ == "__main__":
    main()
