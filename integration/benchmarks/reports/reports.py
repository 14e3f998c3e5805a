#!/usr/bin/env python3
"""Times an application's reports on its replica, and on MySQL, DuckDB and Parquet."""

import argparse
import math
import re
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from statistics import geometric_mean

import duckdb
import pymysql
import sqlglot
from sqlglot import exp

HERE = Path(__file__).resolve().parent
MACROS = """
CREATE MACRO ids(n) AS TABLE FROM range(1, n + 1) t(i);
CREATE MACRO below(i, salt, n) AS (hash(i * 16 + salt) % n)::BIGINT;
CREATE MACRO pick(i, salt, choices) AS choices[1 + below(i, salt, len(choices))];
CREATE MACRO money(i, salt, n) AS (below(i, salt, n * 100) / 100)::DECIMAL(12, 2);
CREATE MACRO after_start(n) AS TIMESTAMP '2025-01-01' + to_seconds(n);
"""

Rows = Sequence[Sequence[object]]


@dataclass(frozen=True)
class Application:
    """A directory with schema.sql, data.sql and reports.sql, and the files generated from it."""

    name: str
    data: Path

    def read(self, file: str) -> str:
        return (HERE / self.name / file).read_text()

    def tables(self) -> list[str]:
        return re.findall(r"CREATE TABLE (\w+)", self.read("schema.sql"))

    def reports(self, pattern: str) -> dict[str, str]:
        found = re.findall(r"^-- (\w+)\n(.*?);", self.read("reports.sql"), re.DOTALL | re.MULTILINE)
        return {name: query for name, query in found if re.search(pattern, name)}

    def duckdb_file(self) -> Path:
        return self.data / f"{self.name}.duckdb"


@dataclass(frozen=True)
class Timing:
    first_ms: float
    best_ms: float
    rows: Rows


@dataclass(frozen=True)
class System:
    """A system under test. Only `run` is timed; `translate` converts a report to its dialect."""

    name: str
    run: Callable[[str], Rows]
    rounds: int
    translate: Callable[[str], str] = str

    def measure(self, report: str) -> Timing:
        query = self.translate(report)
        times = []
        for _ in range(self.rounds):
            start = time.perf_counter()
            rows = self.run(query)
            times.append(1000 * (time.perf_counter() - start))
        return Timing(times[0], min(times), rows)


def mysql_client(port: int, database: str | None) -> Callable[[str], Rows]:
    cursor = pymysql.connect(
        host="127.0.0.1",
        port=port,
        user="root",
        database=database,
        autocommit=True,
        local_infile=True,
        init_command="SET time_zone = '+00:00'",
    ).cursor()

    def run(statement: str) -> Rows:
        cursor.execute(statement)
        return cursor.fetchall()

    return run


def load(application: Application, mysql_port: int) -> None:
    """Generates the rows in DuckDB, and copies them to Parquet files and to a new MySQL database."""
    run = mysql_client(mysql_port, None)
    run(f"CREATE DATABASE {application.name} COLLATE utf8mb4_0900_ai_ci")
    run(f"USE {application.name}")
    for statement in filter(str.strip, application.read("schema.sql").split(";")):
        run(statement)
    application.data.mkdir(parents=True, exist_ok=True)
    application.duckdb_file().unlink(missing_ok=True)
    with duckdb.connect(application.duckdb_file()) as duck:
        duck.execute(MACROS + application.read("data.sql"))
        for table in application.tables():
            print(f"Loading {table}", flush=True)
            file = application.data / table
            duck.execute(f"COPY {table} TO '{file}.parquet'")
            duck.execute(f"COPY {table} TO '{file}.tsv' (SEP '\t', HEADER false, QUOTE '', NULL '\\N')")
            run(f"LOAD DATA LOCAL INFILE '{file}.tsv' INTO TABLE {table}")
            run(f"ANALYZE TABLE {table}")
            file.with_suffix(".tsv").unlink()


def for_duckdb(report: str) -> str:
    # SQLGlot does not translate these two constructs.
    report = re.sub(r"GROUP BY (.*) WITH ROLLUP", r"GROUP BY ROLLUP (\1)", report)
    return sqlglot.transpile(report.replace("UNIX_TIMESTAMP", "EPOCH"), "mysql", "duckdb")[0]


def sql_systems(application: Application, options: argparse.Namespace) -> list[System]:
    duck = duckdb.connect(application.duckdb_file(), read_only=True)
    return [
        System("Arrowraft", mysql_client(options.port, application.name), options.rounds),
        # MySQL needs seconds for a report, and has no compiler that warms up.
        System("MySQL", mysql_client(options.mysql_port, application.name), rounds=1),
        System("DuckDB", lambda query: duck.execute(query).fetchall(), options.rounds, for_duckdb),
    ]


def spark_systems(application: Application, options: argparse.Namespace) -> list[System]:
    import arrowraft  # Only this command needs PySpark.

    spark = arrowraft.session(options.pd)
    # The default of 200 partitions would slow down Parquet, which shuffles more rows.
    spark.conf.set("spark.sql.shuffle.partitions", 4)
    spark.conf.set("spark.sql.session.timeZone", "UTC")
    tables = application.tables()
    for table in tables:
        spark.read.parquet(f"{application.data / table}.parquet").createTempView(table)

    def system(name: str, database: str | None) -> System:
        def translate(report: str) -> str:
            tree = sqlglot.parse_one(report, "mysql")
            for table in tree.find_all(exp.Table):
                if table.name in tables:
                    table.set("db", exp.to_identifier(database))
            return tree.sql("spark")

        return System(name, lambda query: spark.sql(query).collect(), options.rounds, translate)

    return [system("Arrowraft", application.name), system("Parquet", None)]


def same_rows(left: Rows, right: Rows) -> bool:
    """Ignores the order of the rows, the types of numbers and the last bits of doubles."""

    def values(rows: Rows) -> list[object]:
        def order(row: Sequence[object]) -> list[str]:
            return [f"{float(v):.9g}" if isinstance(v, int | float | Decimal) else str(v) for v in row]

        return [value for row in sorted(rows, key=order) for value in row]

    def same(a: object, b: object) -> bool:
        return math.isclose(a, b) if isinstance(a, float) and isinstance(b, float) else a == b

    return len(left) == len(right) and all(map(same, values(left), values(right)))


def compare(reports: dict[str, str], ours: System, *peers: System) -> bool:
    """Prints a Markdown table, and returns whether all results equal those of the first peer."""
    print("| Report | First run (ms) | Best run (ms) |", *(f"{peer.name} (ms) |" for peer in peers))
    print("|---|" + "---:|" * (2 + len(peers)))
    ratios = {peer.name: [] for peer in peers}
    different = []
    for name, report in reports.items():
        own = ours.measure(report)
        others = [peer.measure(report) for peer in peers]
        if not same_rows(own.rows, others[0].rows):
            different.append(name)
        for peer, timing in zip(peers, others):
            ratios[peer.name].append(own.best_ms / timing.best_ms)
        times = [own.first_ms, own.best_ms, *(timing.best_ms for timing in others)]
        print(f"| `{name}` |", *(f"{ms:,.0f} |" for ms in times), flush=True)
    print()
    for peer, each in ratios.items():
        print(f"Time relative to {peer}: {geometric_mean(each):.2f}, worst {max(each):.2f}")
    print(f"Results that differ from {peers[0].name}'s: {', '.join(different) or 'none'}")
    return not different


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("command", choices=["load", "sql", "spark"])
    parser.add_argument("application", choices=[f.parent.name for f in HERE.glob("*/schema.sql")])
    parser.add_argument("--data", type=Path, default=HERE / "target", help="generated files")
    parser.add_argument("--mysql-port", type=int, default=3306, help="port of MySQL")
    parser.add_argument("--port", type=int, default=4000, help="port of the SQL server")
    parser.add_argument("--pd", default="127.0.0.1:2379", help="address of the placement driver")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each report")
    parser.add_argument("--only", default=".", help="regular expression for the names of reports")
    options = parser.parse_args()
    application = Application(options.application, options.data / options.application)
    reports = application.reports(options.only)
    if not reports:
        parser.error(f"No report of {application.name} matches --only={options.only}.")
    if options.rounds < 1:
        parser.error(f"--rounds must be positive, but is {options.rounds}.")
    if options.command == "load":
        load(application, options.mysql_port)
        return 0
    systems = sql_systems if options.command == "sql" else spark_systems
    return 0 if compare(reports, *systems(application, options)) else 1


if __name__ == "__main__":
    sys.exit(main())
