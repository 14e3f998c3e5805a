"""Tests bulk ingestion of the Arrow types that pandas, Polars and DuckDB produce."""

import datetime
from decimal import Decimal

import duckdb
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
from adbc_driver_manager import Error

import arrowraft

NOON = datetime.datetime(1960, 1, 2, 12, 0, 1)
LONG_TEXT = "longer than the twelve bytes that a view holds inline ✓"
CATEGORY = pa.dictionary(pa.uint8(), pa.large_string())

# The type that is sent, a value, and the type that comes back.
TYPES = [
    (pa.uint8(), 255, pa.int16()),
    (pa.uint16(), 2**16 - 1, pa.int32()),
    (pa.uint32(), 2**32 - 1, pa.int64()),
    (pa.uint64(), 2**64 - 1, pa.decimal128(20, 0)),
    (pa.int8(), -128, pa.int8()),
    (pa.float16(), 1.5, pa.float32()),
    (pa.decimal256(30, 4), Decimal("-1.2345"), pa.decimal128(30, 4)),
    (pa.large_string(), LONG_TEXT, pa.string()),
    (pa.string_view(), LONG_TEXT, pa.string()),
    (pa.string_view(), "short", pa.string()),
    (pa.binary_view(), b"\xff" * 20, pa.binary()),
    (pa.large_binary(), b"", pa.binary()),
    (pa.binary(2), b"ab", pa.binary()),
    (CATEGORY, "red", pa.string()),
    (pa.date64(), NOON.date(), pa.date32()),
    (pa.timestamp("s"), NOON, pa.timestamp("us")),
    (pa.timestamp("ms"), NOON, pa.timestamp("us")),
    (pa.timestamp("ns"), NOON.replace(microsecond=7), pa.timestamp("us")),
    (
        pa.timestamp("ns", "Asia/Tokyo"),
        NOON.replace(tzinfo=datetime.timezone.utc),
        pa.timestamp("us", "UTC"),
    ),
    (pa.duration("ms"), datetime.timedelta(days=-1), pa.duration("us")),
    (pa.large_list(pa.string_view()), [LONG_TEXT, None], pa.list_(pa.string())),
    (pa.list_(pa.uint8(), 2), [200, None], pa.list_(pa.int16())),
    (pa.list_(CATEGORY), ["a", "b", "a"], pa.list_(pa.string())),
    (pa.map_(pa.string(), pa.uint8()), [("a", 1), ("b", None)], pa.map_(pa.string(), pa.int16())),
    (
        pa.struct({"a": pa.list_(pa.timestamp("s"))}),
        {"a": [NOON]},
        pa.struct({"a": pa.list_(pa.timestamp("us"))}),
    ),
]


def test_every_type_comes_back_with_the_same_value(cursor):
    columns = {f"c{i}": pa.array([value, None], sent) for i, (sent, value, _) in enumerate(TYPES)}
    assert cursor.adbc_ingest("t", pa.table({"id": [1, 2], **columns})) == 2
    result = cursor.execute("SELECT * FROM t ORDER BY id").fetch_arrow_table()
    actual = [(column.type, column.to_pylist()) for column in result.columns[1:]]
    assert actual == [(returned, [value, None]) for _, value, returned in TYPES]


@pytest.mark.parametrize(
    "values, message",
    [
        (pa.array([1_000, 1_001], pa.timestamp("ns")), "contains 1001 ns"),
        (pa.array([2**62], pa.timestamp("s")), "outside the range"),
        (pa.array([Decimal(1)], pa.decimal256(50, 0)), "at most 38 digits"),
        (pa.array([b"\xff"]).view(pa.string()), "not valid UTF-8"),
    ],
    ids=["nanoseconds", "overflow", "decimal256", "utf8"],
)
def test_rejects_values_that_would_change(cursor, values, message):
    with pytest.raises(Error, match=f"Column 'c' .*{message}"):
        cursor.adbc_ingest("t", pa.table({"c": values}))
    assert cursor.execute("SHOW TABLES").fetchall() == []


def test_reports_data_that_arrow_cannot_decode(cursor):
    with pytest.raises(Error, match="cannot be decoded.*128-bit"):
        cursor.adbc_ingest("t", pa.table({"c": pa.array([Decimal(1)], pa.decimal64(10, 0))}))


@pytest.mark.parametrize(
    "column, exact, rounded",
    [
        ("INT", 2.0, 2.5),
        ("DECIMAL(5, 1)", 0.1, 0.15),
        ("DOUBLE", 2**60, 2**53 + 1),
        ("DATE", NOON.replace(hour=0, second=0), NOON),
        ("ARRAY<STRUCT<a: INT>>", [{"a": 1.0}, None], [{"a": 1.5}]),
    ],
)
def test_append_does_not_round(cursor, column, exact, rounded):
    cursor.execute(f"CREATE TABLE t (c {column})")
    assert cursor.adbc_ingest("t", pa.table({"c": [exact]}), mode="append") == 1
    with pytest.raises(Error, match="would be rounded"):
        cursor.adbc_ingest("t", pa.table({"c": [rounded]}), mode="append")


def test_each_batch_can_have_its_own_dictionary(cursor):
    batches = [pa.record_batch({"c": pa.array([color], CATEGORY)}) for color in ("red", "blue")]
    cursor.adbc_ingest("t", pa.RecordBatchReader.from_batches(batches[0].schema, batches))
    assert cursor.execute("SELECT c FROM t ORDER BY c").fetchall() == [("blue",), ("red",)]


def test_modes(cursor):
    def ingest(mode, value):
        cursor.adbc_ingest("t", pa.table({"n": [value]}), mode=mode)
        return [n for (n,) in cursor.execute("SELECT n FROM t ORDER BY n").fetchall()]

    with pytest.raises(Error, match="ERROR 1146"):
        ingest("append", 0)
    assert ingest("create_append", 1) == [1]
    with pytest.raises(Error, match="ERROR 1050"):
        ingest("create", 0)
    assert ingest("append", 2) == [1, 2]
    assert ingest("replace", "three") == ["three"]


def test_failing_source_writes_nothing(cursor):
    def batches():
        yield pa.record_batch({"n": [2]})
        raise ValueError("The source has failed.")

    cursor.adbc_ingest("t", pa.table({"n": [1]}))
    reader = pa.RecordBatchReader.from_batches(pa.schema({"n": pa.int64()}), batches())
    with pytest.raises(Error):
        cursor.adbc_ingest("t", reader, mode="append")
    assert cursor.execute("SELECT n FROM t").fetchall() == [(1,)]


@pytest.mark.parametrize("mode", ["append", "create_append"])
def test_append_belongs_to_the_open_transaction(address, database, cursor, mode):
    cursor.execute("CREATE TABLE t (n DECIMAL(5, 1) PRIMARY KEY)")
    with arrowraft.connect(address, database=database, autocommit=False) as manual:
        with manual.cursor() as writer:
            writer.adbc_ingest("t", pa.table({"n": [1, 2]}), mode=mode)
            manual.rollback()
            with pytest.raises(Error, match="1.25"):
                writer.adbc_ingest("t", pa.table({"n": [Decimal("1.25")]}), mode=mode)
            writer.adbc_ingest("t", pa.table({"n": [3, 4]}), mode=mode)
            manual.commit()
            writer.execute("START TRANSACTION READ ONLY")
            with pytest.raises(Error, match="ERROR 1792"):
                writer.adbc_ingest("t", pa.table({"n": [5]}), mode=mode)
    assert cursor.execute("SELECT n FROM t ORDER BY n").fetchall() == [(3,), (4,)]


def test_result_can_be_ingested_on_the_same_connection(connection, cursor):
    cursor.adbc_ingest("t", pa.table({"n": range(200)}))
    with connection.cursor() as source:
        source.execute("SELECT n, repeat('x', 100000) AS padding FROM t")
        stream = source.fetch_record_batch()
        numbers = (batch.select(["n"]) for batch in stream)
        reader = pa.RecordBatchReader.from_batches(pa.schema([stream.schema.field("n")]), numbers)
        assert cursor.adbc_ingest("u", reader) == 200


def test_pandas_round_trip(connection, database):
    frame = pd.DataFrame(
        {"n": [1, 2], "color": pd.Categorical(["a", None]), "at": pd.to_datetime([NOON, None])}
    )
    frame.to_sql("t", connection, schema=database, index=False)
    frame.to_sql("t", connection, schema=database, index=False, if_exists="replace")
    result = pd.read_sql_query("SELECT * FROM t ORDER BY n", connection)
    pd.testing.assert_frame_equal(result, frame.astype({"color": "str"}), check_dtype=False)


def test_polars_round_trip(connection):
    frame = pl.DataFrame({"s": [LONG_TEXT, None], "tags": [["a"], []], "point": [{"x": 1}, None]})
    frame.with_columns(e=pl.Series(["a", "b"], dtype=pl.Enum(["a", "b"]))).write_database("t", connection)
    result = pl.read_database("SELECT * FROM t ORDER BY e", connection)
    assert result.equals(frame.with_columns(e=pl.Series(["a", "b"])))


def test_duckdb_round_trip(cursor):
    query = "SELECT 1::UBIGINT a, 2.5 b, [1, 2] c, MAP {'k': 1} d, 'x'::ENUM('x') e, 3::HUGEINT f"
    cursor.adbc_ingest("t", duckdb.sql(query))
    assert cursor.execute("TABLE t").fetchall() == [(1, Decimal("2.5"), [1, 2], [("k", 1)], "x", 3)]
