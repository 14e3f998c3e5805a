"""Tests `arrowraft.connect`, and the DB-API as the ADBC driver implements it."""

import datetime
import importlib.util
import os
import socket
import threading
import time
from decimal import Decimal

import pytest
from adbc_driver_manager import Error, OperationalError, ProgrammingError

import arrowraft


def test_environment_has_no_pyspark():
    assert importlib.util.find_spec("pyspark") is None


def test_reports_that_no_server_listens():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        with pytest.raises(OperationalError, match="Check that it is running"):
            arrowraft.connect(f"127.0.0.1:{unused.getsockname()[1]}")
    with pytest.raises(ValueError, match="host:port"):
        arrowraft.connect("grpc://localhost:4001")


def test_checks_password_and_database(address, cursor, database, monkeypatch):
    cursor.execute(f"CREATE USER {database} IDENTIFIED BY 'sécret'")
    with pytest.raises(ProgrammingError, match=r"ERROR 1045 \(28000\)"):
        arrowraft.connect(address, user=database, password="wrong")
    with pytest.raises(ProgrammingError, match="ERROR 1049"):
        arrowraft.connect(address, database="missing")
    monkeypatch.setenv("ARROWRAFT_PASSWORD", "sécret")
    with arrowraft.connect(address, user=database) as connection, connection.cursor() as own:
        assert own.execute("SELECT current_user()").fetchone()[0].startswith(database)


def test_verifies_the_server_certificate():
    address = os.environ["ARROWRAFT_SQL_TLS"]
    with arrowraft.connect(address, tls_ca=os.environ["ARROWRAFT_SQL_CA"]) as connection:
        with connection.cursor() as cursor:
            assert cursor.execute("SELECT 1").fetchall() == [(1,)]
    for tls in (True, False):
        with pytest.raises(OperationalError, match="TLS options"):
            arrowraft.connect(address, tls=tls)


def test_parameters_of_every_type_come_back_unchanged(cursor):
    row = (
        1,
        True,
        1.5,
        Decimal("12.30"),
        "it's ✓",
        b"\x00\xff",
        datetime.date(1969, 12, 31),
        datetime.datetime(2024, 2, 29, 1, 2, 3, 456789),
        datetime.datetime(2024, 2, 29, 1, 2, 3, tzinfo=datetime.timezone.utc),
        [1, None],
        None,
    )
    cursor.execute(
        "CREATE TABLE t (id INT PRIMARY KEY, a BOOLEAN, b DOUBLE, c DECIMAL(10, 2), d STRING,"
        " e BINARY, f DATE, g TIMESTAMP_NTZ, h TIMESTAMP, i ARRAY<BIGINT>, j STRING)"
    )
    cursor.execute(f"INSERT INTO t VALUES ({', '.join('?' * len(row))})", row)
    assert cursor.rowcount == 1
    assert cursor.execute("SELECT * FROM t WHERE id = ?", (1,)).fetchall() == [row]
    assert cursor.execute("SELECT * FROM t WHERE id = ?", (2,)).fetchall() == []
    with pytest.raises(ProgrammingError, match="1 placeholders, but 2 arguments"):
        cursor.execute("SELECT * FROM t WHERE id = ?", (1, 2))


def test_executemany_is_atomic(cursor):
    cursor.execute("CREATE TABLE t (id INT PRIMARY KEY, s STRING)")
    rows = [(i, None if i % 3 else str(i)) for i in range(2000)]
    with pytest.raises(Error) as failure:
        cursor.executemany("INSERT INTO t VALUES (?, ?)", [*rows, rows[0]])
    assert arrowraft.sqlstate(failure.value) == "23000"
    cursor.executemany("INSERT INTO t VALUES (?, ?)", rows)
    assert cursor.rowcount == 2000
    assert cursor.execute("SELECT * FROM t ORDER BY id").fetchall() == rows


def test_commit_rollback_and_close_without_autocommit(address, database, cursor):
    cursor.execute("CREATE TABLE t (id INT PRIMARY KEY)")
    with arrowraft.connect(address, database=database, autocommit=False) as manual:
        with manual.cursor() as writer:
            for value, end in [(1, manual.commit), (2, manual.rollback), (3, manual.commit)]:
                writer.execute("INSERT INTO t VALUES (?)", (value,))
                end()
            writer.execute("INSERT INTO t VALUES (?)", (4,))
    cursor.execute("SET arrowraft_dialect = 'mysql'")
    assert cursor.execute("SELECT id FROM t ORDER BY id FOR UPDATE").fetchall() == [(1,), (3,)]


def test_one_cursor_writes_while_another_reads(connection, cursor):
    cursor.execute("CREATE TABLE t (id INT PRIMARY KEY)")
    cursor.executemany("INSERT INTO t VALUES (?)", [(i,) for i in range(300)])
    with connection.cursor() as reader:
        reader.execute("SELECT id, repeat('x', 100000) AS padding FROM t")
        assert reader.fetchone()[0] == 0
        cursor.execute("DELETE FROM t")
        assert len(reader.fetchall()) == 299


def test_cancel_stops_a_statement_that_waits_for_a_lock(address, database, cursor):
    cursor.execute("CREATE TABLE t (id INT PRIMARY KEY, n INT)")
    cursor.execute("INSERT INTO t VALUES (1, 0)")
    with arrowraft.connect(address, database=database) as holder, holder.cursor() as locking:

        def update_is_running() -> bool:
            return "n = 4713" in str(locking.execute("SHOW PROCESSLIST").fetchall())

        def cancel() -> None:
            # The process list also shows the preparation, so the first cancellation can come too early.
            while not ended.wait(0.05):
                if update_is_running():
                    cursor.adbc_cancel()

        locking.execute("BEGIN")
        locking.execute("UPDATE t SET n = 1")
        ended = threading.Event()
        canceller = threading.Thread(target=cancel)
        canceller.start()
        try:
            with pytest.raises(OperationalError, match="(?i)cancel"):
                cursor.execute("UPDATE t SET n = 4713")
        finally:
            ended.set()
            canceller.join()
        deadline = time.monotonic() + 60
        while update_is_running():
            assert time.monotonic() < deadline
            time.sleep(0.01)
        locking.execute("COMMIT")
    assert cursor.execute("SELECT n FROM t").fetchall() == [(1,)]


def test_metadata(connection, cursor, database):
    cursor.execute("CREATE TABLE t (id INT PRIMARY KEY, s STRING)")
    assert connection.adbc_get_info()["vendor_name"] == "Arrowraft"
    assert connection.adbc_current_db_schema == database
    assert connection.adbc_get_table_schema("t", db_schema_filter=database).names == ["id", "s"]
    assert cursor.adbc_execute_schema("SELECT s FROM t").names == ["s"]
    [catalog] = connection.adbc_get_objects(db_schema_filter=database).read_all().to_pylist()
    [schema] = catalog["catalog_db_schemas"]
    [table] = schema["db_schema_tables"]
    assert [column["column_name"] for column in table["table_columns"]] == ["id", "s"]
