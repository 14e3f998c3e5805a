"""Tests batch and streaming writes. Requires a cluster."""

import pyspark
import pytest
from pyspark.errors import IllegalArgumentException


def test_task_failure_is_reported_as_one_line(spark):
    with pytest.raises(IllegalArgumentException) as raised:
        spark.table("tpch.region").writeTo("tpch.region").append()
    [line] = str(raised.value).splitlines()
    assert "tpch.region already has a row with primary key" in line


def test_stream_creates_table_with_primary_key(spark, tmp_path):
    spark.sql("DROP TABLE IF EXISTS streamed.keyed")
    folder = tmp_path / "in"
    folder.mkdir()
    for name in ("a", "b"):
        (folder / name).write_text(f"1,{name}\n")
        rows = spark.readStream.schema("id INT, name STRING").csv(str(folder))
        writer = rows.writeStream.option("checkpointLocation", str(tmp_path / "checkpoint"))
        writer = writer.option("primary-key", "id").outputMode("update").trigger(availableNow=True)
        assert writer.toTable("streamed.keyed").awaitTermination(300)
        assert dict(spark.table("streamed.keyed").collect()) == {1: name}


@pytest.mark.skipif(pyspark.__version__.startswith("4.1."), reason="Spark 4.1 has no changelog")
def test_change_stream_copies_table_and_resumes_from_checkpoint(spark, tmp_path):
    for table in ("source", "copy"):
        spark.sql(f"CREATE OR REPLACE TABLE streamed.{table} (id INT PRIMARY KEY, name STRING)")

    def copied() -> dict[int, str]:
        changes = spark.readStream.option("changes.start", "rows").changes("streamed.source")
        rows = changes.where("_change_type <> 'update_preimage'").select("id", "name")
        writer = rows.writeStream.option("checkpointLocation", str(tmp_path)).outputMode("update")
        assert writer.trigger(availableNow=True).toTable("streamed.copy").awaitTermination(300)
        return dict(spark.table("streamed.copy").collect())

    spark.sql("INSERT INTO streamed.source VALUES (1, 'a'), (2, 'b')")
    assert copied() == {1: "a", 2: "b"}
    spark.sql("INSERT INTO streamed.source WITH (upsert = true) VALUES (2, 'c'), (3, 'd')")
    assert copied() == {1: "a", 2: "c", 3: "d"}


def test_write_options_and_table_stream(spark, tmp_path):
    """Covers the analyzer rules, which depend most on the version of Spark."""
    spark.sql("CREATE OR REPLACE TABLE options.t (id INT PRIMARY KEY, a STRING)")
    spark.sql("DROP TABLE IF EXISTS options.copy")

    def write(select: str, mode: str, **options):
        return spark.sql(select).write.format("tikv").mode(mode).options(**options)

    def rows(table: str) -> list[tuple]:
        return sorted(map(tuple, spark.table(table).collect()))

    write("SELECT 1 id, 'x' b", "overwrite", overwriteSchema=True).save("options.t")
    write("SELECT 2 id, 'y' b", "overwrite", replaceWhere="id > 1").saveAsTable("options.t")
    write("SELECT 1 id, 5 c", "append", mergeSchema=True, upsert=True).save("options.t")
    spark.sql("SELECT 2 id, 0 c").writeTo("options.t").option("upsert", True).append()
    spark.sql("INSERT INTO options.t WITH (upsert = true) (id, c) VALUES (2, 1)")
    assert spark.sql("UPDATE options.t SET c = 6 WHERE id = 2").first().num_affected_rows == 1
    assert rows("options.t") == [(1, "x", 5), (2, "y", 6)]

    stream = spark.readStream.format("tikv").option("maxRowsPerTrigger", 1).load("options.t")
    stream = stream.writeStream.option("checkpointLocation", str(tmp_path))
    assert stream.trigger(availableNow=True).toTable("options.copy").awaitTermination(300)
    assert rows("options.copy") == rows("options.t")
