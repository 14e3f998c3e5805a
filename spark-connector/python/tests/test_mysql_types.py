"""Checks through the MySQL protocol what Spark stores in the columns whose types it converts."""

import os
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest

COLUMNS = """
    id INT NOT NULL, note CHAR(20), flag TINYINT(1), doc JSON, day DATE, moment DATETIME NOT NULL DEFAULT 0,
    stamp TIMESTAMP NULL, duration TIME, vintage YEAR"""
# Berlin skips the hour of the second row, which therefore equals the third in Spark.
ROWS = """
    (1, 'a', 5, '{"bb": 1.50, "c": [1e40]}', 0, 0, 0, '-100:00:01', 0),
    (2, 'b', -1, 'null', '2025-03-30', '2025-03-30 02:30', '2025-10-26 00:30', '10:00', 2006),
    (3, 'c', 0, NULL, NULL, '2025-03-30 03:30', NULL, NULL, NULL)"""
CONVERTED = "id, flag, doc, day, moment, stamp, duration, vintage"


@pytest.fixture
def mysql(spark):
    """Returns a function that runs a statement in the database `converted` and returns strings."""
    port = int(os.environ.get("ARROWRAFT_SQL_PORT", "4000"))
    with pymysql.connect(host="127.0.0.1", port=port, user="root", autocommit=True, conv={}) as connection:

        def run(statement):
            with connection.cursor() as cursor:
                cursor.execute(statement)
                return list(cursor)

        run("SET sql_mode = 'STRICT_ALL_TABLES', time_zone = '+00:00'")
        run("CREATE DATABASE converted")
        run("USE converted")
        spark.conf.set("spark.sql.session.timeZone", "Europe/Berlin")
        yield run
        spark.conf.unset("spark.sql.session.timeZone")
        run("DROP DATABASE converted")


def create(mysql, key="PRIMARY KEY (id)"):
    mysql(f"CREATE TABLE t ({COLUMNS}, {key})")
    mysql(f"INSERT INTO t VALUES {ROWS}")
    return mysql(f"SELECT {CONVERTED} FROM t ORDER BY id")


def rows(frame):
    return [tuple(row) for row in frame.collect()]


@pytest.mark.parametrize("key", ["PRIMARY KEY (id)", "PRIMARY KEY (moment, flag)", "KEY (moment)"])
def test_statements_keep_the_values_that_they_do_not_assign(spark, mysql, key):
    before = create(mysql, key)

    spark.sql("UPDATE converted.t SET note = upper(note), flag = flag, day = if(id > 9, NULL, day)")
    spark.sql("""MERGE INTO converted.t USING converted.t s ON t.id = s.id AND s.id > 1
        WHEN MATCHED THEN UPDATE SET note = s.note || '!' WHEN NOT MATCHED BY SOURCE THEN UPDATE SET note = 'x'""")

    assert mysql(f"SELECT {CONVERTED} FROM t ORDER BY id") == before
    assert mysql("SELECT note FROM t ORDER BY id") == [("x",), ("B!",), ("C!",)]
    spark.sql("DELETE FROM converted.t WHERE flag")
    assert mysql("SELECT id FROM t") == [("3",)]


def test_assignment_is_stored_even_if_spark_sees_no_difference(spark, mysql):
    create(mysql, "PRIMARY KEY (id, flag)")

    spark.sql("UPDATE converted.t SET day = NULL WHERE flag = 5")
    spark.sql("""MERGE INTO converted.t USING (FROM range(3)) s ON t.id = s.id
        WHEN MATCHED AND s.id = 1 THEN UPDATE SET stamp = NULL WHEN MATCHED THEN UPDATE SET flag = true""")

    assert mysql("SELECT flag, day, stamp FROM t WHERE id < 3 ORDER BY id") == [
        ("5", None, None),
        ("1", "2025-03-30", "2025-10-26 00:30:00"),
    ]


def test_every_writer_converts_values_and_keeps_the_declared_types(spark, mysql, tmp_path):
    mysql(f"CREATE TABLE t ({COLUMNS}, PRIMARY KEY (id))")
    columns = mysql("SHOW COLUMNS FROM t")
    row = spark.sql("""SELECT 7 id, 'n' note, true flag, '{"a":1}' doc, DATE'2025-07-01' day,
        TIMESTAMP'2025-07-01 12:00:00.6' moment, TIMESTAMP'2025-07-01 12:00:00.4' stamp,
        TIMESTAMP'1970-01-01 08:15:00' duration, DATE'1999-01-01' vintage""")
    row.write.parquet(str(tmp_path / "row"))
    stream = spark.readStream.schema(row.schema).parquet(str(tmp_path / "row")).writeStream.trigger(availableNow=True)
    stored = ("7", "1", '{"a": 1}', "2025-07-01", "2025-07-01 12:00:01", "2025-07-01 10:00:00", "08:15:00", "1999")

    for write in [
        lambda: row.writeTo("converted.t").append(),
        lambda: row.writeTo("converted.t").options(upsert=True, mergeSchema=True).append(),
        lambda: row.drop("note").writeTo("converted.t").options(upsert=True).append(),
        lambda: row.write.format("tikv").mode("overwrite").option("replaceWhere", "flag").save("converted.t"),
        lambda: row.write.mode("overwrite").insertInto("converted.t"),
        lambda: stream.toTable("converted.t", checkpointLocation=str(tmp_path / "log")).awaitTermination(),
        lambda: row.write.mode("overwrite").saveAsTable("converted.t"),
    ]:
        write()
        assert mysql(f"SELECT {CONVERTED} FROM t WHERE microsecond(moment) + microsecond(stamp) = 0") == [stored]
        assert mysql("SHOW COLUMNS FROM t") == columns
        mysql("DELETE FROM t")


def test_omitted_columns_get_their_defaults(spark, mysql):
    mysql("""CREATE TABLE t (id INT PRIMARY KEY, zero DATETIME NOT NULL DEFAULT 0, level TINYINT(1) DEFAULT 3,
        flag BOOL NOT NULL DEFAULT 1, fixed DATETIME DEFAULT '2020-07-01 12:00', doc JSON DEFAULT ('[1]'),
        big BOOL AS (id > 1) STORED NOT NULL, created DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP)""")

    spark.sql("INSERT INTO converted.t (id) VALUES (1)")
    spark.sql("ALTER TABLE converted.t ALTER COLUMN flag SET DEFAULT false")
    spark.sql("INSERT INTO converted.t (id) VALUES (2)")

    assert mysql("SELECT zero, level, flag, fixed, doc, big, year(created) > 2000 FROM t ORDER BY id") == [
        ("0000-00-00 00:00:00", "3", "1", "2020-07-01 12:00:00", "[1]", "0", "1"),
        ("0000-00-00 00:00:00", "3", "0", "2020-07-01 12:00:00", "[1]", "1", "1"),
    ]


def test_write_from_another_thread_uses_the_settings_of_the_session(spark, mysql):
    mysql("CREATE TABLE t (code CHAR(4), given DATETIME, fixed DATETIME DEFAULT '2020-07-01 12:00')")
    writer = spark.sql("SELECT 'a  ' code, to_timestamp_ntz('2025-07-01 08:00:0' || id) given FROM range(1)").write

    with ThreadPoolExecutor(1) as thread:
        thread.submit(writer.format("tikv").mode("append").save, "converted.t").result()

    assert mysql("SELECT * FROM t") == [("a", "2025-07-01 08:00:00", "2020-07-01 12:00:00")]


def test_rejects_values_that_a_column_cannot_hold(spark, mysql):
    before = create(mysql)

    for assignment, message in [
        ("doc = '{oops'", "column doc: Invalid JSON"),
        ("duration = now()", "duration has type TIME"),
        ("moment = NULL", "moment"),
        ("moment = TIMESTAMP_NTZ'2025-03-30 02:30:00'", "Europe/Berlin skips that time"),
    ]:
        with pytest.raises(Exception, match=message):
            spark.sql(f"UPDATE converted.t SET {assignment} WHERE id = 1")
    assert mysql(f"SELECT {CONVERTED} FROM t ORDER BY id") == before


def test_native_types_copy_rows_exactly(spark, mysql):
    before = create(mysql)
    mysql("CREATE TABLE copy LIKE t")

    exact = spark.read.format("tikv").option("mysql.native-types", "all").load("converted.t")
    exact.write.format("tikv").option("mysql.native-types", "all").mode("append").save("converted.copy")

    assert mysql(f"SELECT {CONVERTED} FROM copy ORDER BY id") == before
    types = dict(spark.read.format("tikv").load("converted.t", preferTimestampNTZ=True).dtypes)
    assert (types["moment"], types["flag"]) == ("timestamp_ntz", "boolean")
    with pytest.raises(Exception, match="set 'spark.datasource.tikv.mysql.native-types' in the session"):
        spark.read.option("mysql.native-types", "json").table("converted.t").collect()


def test_numeric_use_reads_the_stored_number(spark, mysql):
    create(mysql)

    assert rows(spark.table("converted.t").where("flag = 5").select("id", "flag")) == [(1, True)]
    joined = """SELECT sum(a.flag), max(b.flag + 1), count_if(b.vintage IN (2006))
        FROM converted.t a LEFT JOIN converted.t b ON b.id = a.id + 1 WHERE a.flag <> 0"""
    assert rows(spark.sql(joined)) == [(4, 1, 1)]


def test_filters_and_aggregates_are_pushed_down_on_the_stored_columns(spark, mysql, capsys):
    create(mysql)

    query = spark.sql("""SELECT string(date(moment)), count(*) FROM converted.t
        WHERE moment >= '2025-01-01' AND NOT flag GROUP BY date(moment)""")

    assert rows(query) == [("2025-03-30", 1)]
    query.explain()
    plan = capsys.readouterr().out
    assert "(moment >= TIMESTAMP_NTZ '2025-01-01T00:00:00Z')" in plan
    assert "(flag = 0)" in plan
    assert "pushed aggregates=[COUNT(*)] group by" in plan


def test_numeric_use_includes_between(spark, mysql):
    create(mysql)

    assert rows(spark.sql("SELECT id FROM converted.t WHERE vintage BETWEEN 2000 AND 2010")) == [(2,)]
    assert rows(spark.sql("SELECT id FROM converted.t WHERE flag NOT BETWEEN -1 AND 1")) == [(1,)]


def test_numeric_use_is_rejected_once_different_numbers_have_become_one_row(spark, mysql):
    create(mysql)
    table = spark.table("converted.t")

    for flags in [table.select("flag").distinct(), spark.sql("SELECT DISTINCT flag FROM converted.t")]:
        with pytest.raises(Exception, match="DATATYPE_MISMATCH"):
            flags.where("flag = -1").collect()
    assert table.dropDuplicates(["id"]).where("flag = -1").count() == 1


def test_copy_has_null_for_a_zero_default(spark, mysql):
    create(mysql)

    spark.table("converted.t").write.saveAsTable("converted.copy")
    spark.sql("INSERT INTO converted.copy (id) VALUES (4)")
    spark.sql("SELECT 4 id").writeTo("converted.t").append()
    spark.sql("UPDATE converted.t SET moment = DEFAULT WHERE id = 2")

    assert mysql("SELECT id FROM copy WHERE moment IS NULL ORDER BY id") == [("1",), ("4",)]
    assert mysql("SELECT id FROM t WHERE year(moment) = 0 ORDER BY id") == [("1",), ("2",), ("4",)]


def test_create_table_like_keeps_expressions_on_converted_columns(spark, mysql):
    if spark.version.startswith("4.1."):
        pytest.skip("CREATE TABLE LIKE requires Spark 4.2.")
    mysql(f"CREATE TABLE t ({COLUMNS}, five BOOL AS (flag = 5) STORED, age INT AS (2030 - vintage) STORED)")

    spark.sql("CREATE TABLE converted.copy LIKE converted.t")

    mysql("INSERT INTO copy (id, flag, vintage) VALUES (1, 5, 2006)")
    assert mysql("SELECT five, age FROM copy") == [("1", "24")]
    assert mysql("SHOW COLUMNS FROM copy") == mysql("SHOW COLUMNS FROM t")


def test_clock_default_has_the_precision_of_its_column(spark, mysql):
    mysql("CREATE TABLE t (id INT, moment DATETIME DEFAULT now(), stamp TIMESTAMP(1) DEFAULT now(1))")

    spark.sql("INSERT INTO converted.t (id) VALUES (1)")

    assert mysql("SELECT microsecond(moment), microsecond(stamp) % 100000 FROM t") == [("0", "0")]


def test_cache_does_not_hide_a_write_with_other_native_types(spark, mysql):
    create(mysql)
    exact = spark.read.format("tikv").option("mysql.native-types", "all")

    assert spark.table("converted.t").cache().count() == 3
    spark.range(4, 5).write.format("tikv").option("mysql.native-types", "all").mode("append").save("converted.t")
    assert spark.table("converted.t").count() == 4

    for change, remaining in [
        (lambda: spark.sql("DELETE FROM converted.t WHERE id = 1"), 3),
        (lambda: (mysql("DELETE FROM t WHERE id = 4"), spark.sql("REFRESH TABLE converted.t")), 2),
        (lambda: spark.table("converted.t").limit(1).write.mode("overwrite").saveAsTable("converted.t"), 1),
    ]:
        exact.load("converted.t").cache().count()
        change()
        assert exact.load("converted.t").count() == remaining


def test_variant_is_written_to_a_json_column_as_the_same_document(spark, mysql, tmp_path):
    mysql("CREATE TABLE t (id INT PRIMARY KEY, doc JSON)")
    documents = ['"1"', "null", '{"a": [1]}', None]
    source = spark.createDataFrame(list(enumerate(documents)), "id INT, text STRING")
    source.selectExpr("id", "parse_json(text) doc").write.parquet(str(tmp_path / "rows"))
    variants = spark.read.parquet(str(tmp_path / "rows"))
    stream = spark.readStream.schema(variants.schema).parquet(str(tmp_path / "rows"))
    sink = stream.writeStream.trigger(availableNow=True)
    merge = "MERGE INTO converted.t USING {s} s ON t.id = s.id"

    for write in [
        lambda: variants.writeTo("converted.t").append(),
        lambda: variants.writeTo("converted.t").options(upsert=True).append(),
        lambda: spark.sql(f"{merge} WHEN NOT MATCHED THEN INSERT *", s=variants),
        lambda: spark.sql(f"{merge} WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT *", s=variants),
        lambda: sink.toTable("converted.t", checkpointLocation=str(tmp_path / "log")).awaitTermination(),
    ]:
        mysql("DELETE FROM t")
        write()
        spark.sql("UPDATE converted.t SET doc = parse_json(doc)")
        assert [doc for (doc,) in mysql("SELECT doc FROM t ORDER BY id")] == documents
