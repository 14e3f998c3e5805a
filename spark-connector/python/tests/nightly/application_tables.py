"""The tables of an application that uses MySQL's default collation and types, and their Parquet copy.

The copy is built from the same Python values, without the connector. It has the types and values
that Spark's JDBC source returns, which `test_jdbc.py` checks with a real MySQL.
"""

import json
import os
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from zoneinfo import ZoneInfo

import pyarrow as pa
import pyarrow.parquet as pq
import pymysql

DATABASE = "everyday"
ZONE = "America/New_York"
ZERO_DATE = "0000-00-00"

NAMES = ["Ursula Müller", "ursula muller", "Maße", "Masse", "José", "JOSE", "Ann ", "Ann", None]
CITIES = ["Köln", "koln", "KÖLN", "Paris", None]
STATUSES = ["paid", "PAID", "open", "päid"]
PROFILES = [{"tier": "gold", "visits": [1, 2]}, {"tier": "Göld"}, {}, None]


@dataclass(frozen=True)
class Column:
    name: str
    declaration: str
    copy_type: pa.DataType
    values: list  # Repeated until the table is full.

    def value(self, row: int):
        value = self.values[row % len(self.values)]
        return json.dumps(value, ensure_ascii=False) if isinstance(value, dict) else value

    def copied_value(self, row: int):
        value = self.value(row)
        if value is None or value == ZERO_DATE:
            return None
        if isinstance(value, datetime):
            return value.replace(tzinfo=ZoneInfo(ZONE))
        return bool(value) if self.copy_type == pa.bool_() else value


EMAILS = [f"User{number}@Example.com" for number in range(18)]
# Daylight saving time starts on the second day.
ORDER_TIMES = [datetime(2024, 3, 9, 0, 30) + timedelta(hours=3 * step) for step in range(22)]

# The first column determines the number of rows.
TABLES = {
    "customers": [
        Column("email", "VARCHAR(60) PRIMARY KEY", pa.string(), EMAILS),
        Column("name", "VARCHAR(40)", pa.string(), NAMES),
        Column("city", "CHAR(20), KEY (city)", pa.string(), CITIES),
        Column("active", "TINYINT(1)", pa.bool_(), [1, 0, 2, None, -1, 0, 1]),
        Column("born", "DATE NOT NULL", pa.date32(), [date(1990, 5, 17), ZERO_DATE, date(2001, 1, 1)]),
        Column("profile", "JSON", pa.string(), PROFILES),
    ],
    "orders": [
        Column("id", "INT UNSIGNED AUTO_INCREMENT PRIMARY KEY", pa.int64(), list(range(1, 61))),
        Column("email", "VARCHAR(60), KEY (email)", pa.string(), [*EMAILS[:12], EMAILS[0].lower()]),
        Column("status", "VARCHAR(10) NOT NULL", pa.string(), STATUSES),
        Column("channel", "ENUM('web', 'app', 'store')", pa.string(), ["web", "app", "store"]),
        Column("total", "DECIMAL(10,2)", pa.decimal128(10, 2), [Decimal(n) / 4 for n in range(7, 70, 9)]),
        Column("note", "TEXT", pa.string(), ["Gift wrap", "gift WRAP", "für Jürgen", "", "call, then ring"]),
        Column("placed", "DATETIME NOT NULL", pa.timestamp("us", "UTC"), ORDER_TIMES),
        Column("shipped", "DATETIME NOT NULL", pa.timestamp("us", "UTC"), [ZERO_DATE, *ORDER_TIMES[-4:]]),
    ],
}


def connect(port: int | None = None) -> pymysql.Connection:
    """Connects to the cluster's SQL server, or to another port. The session accepts zero dates."""
    port = port or int(os.environ.get("ARROWRAFT_SQL_PORT", "4000"))
    return pymysql.connect(host="127.0.0.1", port=port, user="root", autocommit=True, sql_mode="STRICT_ALL_TABLES")


def create_database(connection: pymysql.Connection) -> None:
    connection.query(f"DROP DATABASE IF EXISTS {DATABASE}")
    connection.query(f"CREATE DATABASE {DATABASE}")
    connection.select_db(DATABASE)
    for name, columns in TABLES.items():
        create_table(connection, name, columns)


def create_table(connection: pymysql.Connection, name: str, columns: list[Column]) -> None:
    declarations = ", ".join(f"{column.name} {column.declaration}" for column in columns)
    rows = [[column.value(row) for column in columns] for row in range(len(columns[0].values))]
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE TABLE {name} ({declarations})")
        cursor.executemany(f"INSERT INTO {name} VALUES ({', '.join(['%s'] * len(columns))})", rows)


def write_parquet_copy(folder: Path) -> None:
    for name, columns in TABLES.items():
        rows = range(len(columns[0].values))
        arrays = {column.name: pa.array(map(column.copied_value, rows), column.copy_type) for column in columns}
        (folder / name).mkdir()
        pq.write_table(pa.table(arrays), folder / name / "rows.parquet")


def contents(frame) -> tuple[list, list[str]]:
    """Returns the column types and the rows of a DataFrame, for a comparison that ignores order."""
    return frame.dtypes, sorted(map(repr, frame.collect()))
