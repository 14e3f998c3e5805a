"""Tests reads that pass through Python workers. Requires a cluster."""

from pyspark.sql.functions import udf


def test_arrow_udf_keeps_the_columns_of_each_batch(spark):
    """Spark 4.2 holds on to a scan's batches while a UDF runs, but the reader reuses its vectors."""
    orders = spark.read.option("batch.rows", 500).table("tpch.orders").select("o_orderkey")
    copy = udf(lambda key: key, "long", useArrow=True)

    rows = orders.select("o_orderkey", copy("o_orderkey").alias("copy")).collect()

    assert len({row.o_orderkey for row in rows}) == len(rows) == orders.count()
    assert all(row.o_orderkey == row.copy for row in rows)
