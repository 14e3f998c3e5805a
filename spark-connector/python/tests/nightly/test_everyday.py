"""Checks that tables created through MySQL behave like their Parquet copy. Requires a cluster."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pandas as pd
import pytest
from pyspark.ml import Pipeline
from pyspark.ml.feature import FeatureHasher, HashingTF, OneHotEncoder, StringIndexer, Tokenizer, VectorAssembler
from pyspark.sql import DataFrame, SparkSession, Window
from pyspark.sql import functions as F

import application_tables
import arrowraft
from application_tables import DATABASE, TABLES, contents

SETTINGS = {
    "spark.sql.session.timeZone": application_tables.ZONE,
    # These only save time.
    "spark.sql.shuffle.partitions": "1",
    "spark.sql.adaptive.enabled": "false",
}

MOVES = pd.DataFrame({"city": ["Köln", "paris"], "destination": ["Bonn", "Lyon"]})


@dataclass(frozen=True)
class Shop:
    """The tables in one of the two formats, and a folder for an operation's files."""

    spark: SparkSession
    customers: DataFrame
    orders: DataFrame
    stream: Callable[[str], DataFrame]
    folder: Path

    def sql(self, query: str) -> DataFrame:
        return self.spark.sql(query, customers=self.customers, orders=self.orders)

    def moves(self, source: str) -> DataFrame:
        if source == "pandas":
            return self.spark.createDataFrame(MOVES)
        MOVES.to_csv(self.folder / "moves.csv", index=False)
        return self.spark.read.csv(str(self.folder / "moves.csv"), header=True)

    def export(self, frame: DataFrame, file_format: str, *partition_columns: str) -> DataFrame:
        """Writes files and reads them back. Text formats are compared line by line."""
        path = str(self.folder / file_format)
        frame.write.save(path, file_format, partitionBy=list(partition_columns) or None)
        return self.spark.read.load(path, "text" if file_format in ("csv", "json") else file_format)

    def drain(self, stream: DataFrame, mode: str) -> DataFrame:
        writer = stream.writeStream.format("memory").queryName("drained").outputMode(mode)
        query = writer.trigger(availableNow=True).start(checkpointLocation=str(self.folder / "checkpoint"))
        assert query.awaitTermination(300)
        return self.spark.table("drained")


def fit_and_transform(frame: DataFrame, *stages) -> DataFrame:
    return Pipeline(stages=list(stages)).fit(frame).transform(frame)


def cached(shop: Shop):
    frame = shop.customers.cache()
    try:
        return contents(frame.where("active AND city = 'Köln'"))
    finally:
        frame.unpersist()


def pandas_contents(frame: DataFrame):
    rows = frame.orderBy(frame.columns[0]).toPandas()
    return rows.dtypes.to_dict(), rows.to_csv()


OPERATIONS = {
    "collect": lambda shop: shop.customers,
    "fillna": lambda shop: shop.customers.fillna("?").fillna(False),
    "dropna": lambda shop: shop.customers.dropna(),
    "replace": lambda shop: shop.customers.replace("Köln", "Cologne"),
    "distinct": lambda shop: shop.customers.select("profile", "active").distinct(),
    "dropDuplicates": lambda shop: shop.customers.dropDuplicates(["name"]).select("name"),
    "describe": lambda shop: shop.customers.describe("name", "city"),
    "cache": cached,
    "key filter": lambda shop: shop.customers.where(F.col("email").isin("User1@Example.com", "user2@example.com")),
    "index filter": lambda shop: shop.customers.where("city = 'koln'"),
    "string range": lambda shop: shop.customers.where("email < 'a' AND city > 'Z'"),
    "patterns": lambda shop: shop.customers.where("name LIKE '%ü%' OR name RLIKE '^JO' OR name ILIKE 'masse'"),
    "boolean filter": lambda shop: shop.customers.where("active = true"),
    "date filter": lambda shop: shop.customers.where("born < '2000-01-01'"),
    "datetime filter": lambda shop: shop.orders.where("placed >= '2024-03-10 03:30' AND shipped IS NULL"),
    "string functions": lambda shop: shop.customers.selectExpr(
        "replace(name, 'ü', 'ue')", "split(name, 'u')", "instr(name, 'ss')", "length(city)", "hash(name)"
    ),
    "date functions": lambda shop: shop.orders.selectExpr(
        "unix_timestamp(placed)", "CAST(placed AS LONG)", "date_format(shipped, 'd HH z')", "shipped - placed"
    ),
    "get_json_object": lambda shop: shop.customers.select(F.get_json_object("profile", "$.tier")),
    "from_json": lambda shop: shop.customers.select(F.explode(F.from_json("profile", "visits ARRAY<INT>").visits)),
    "filtered sum": lambda shop: shop.orders.where("status = 'paid'").agg(F.sum("total")),
    "groupBy": lambda shop: shop.customers.groupBy("city", "active").agg(F.min("born"), F.count("born"), F.max("name")),
    "groupBy day": lambda shop: shop.orders.groupBy(F.to_date("placed")).agg(F.countDistinct("status")),
    "collect_set": lambda shop: shop.orders.groupBy("channel").agg(F.sort_array(F.collect_set("status"))),
    "pivot": lambda shop: shop.orders.groupBy("status").pivot("channel").sum("total"),
    "rollup": lambda shop: shop.orders.rollup("status", "channel").count(),
    "top rows": lambda shop: shop.orders.orderBy("status", "channel", "shipped", "id").limit(7),
    "window": lambda shop: shop.orders.withColumn("rank", F.rank().over(Window.partitionBy("status").orderBy("note"))),
    "join": lambda shop: shop.orders.join(shop.customers, "email", "left"),
    "join with CSV": lambda shop: shop.customers.join(shop.moves("csv"), "city"),
    "join with pandas": lambda shop: shop.customers.join(shop.moves("pandas"), "city"),
    "unionByName": lambda shop: shop.customers.unionByName(shop.moves("pandas"), allowMissingColumns=True),
    "subtract": lambda shop: shop.orders.select("email").subtract(shop.customers.select("email")),
    "SQL subquery": lambda shop: shop.sql(
        "SELECT id FROM {orders} WHERE email IN (SELECT email FROM {customers} WHERE active)"
    ),
    "Python UDF": lambda shop: shop.customers.select(F.udf(lambda *values: repr(values))(*shop.customers.columns)),
    "pandas UDF": lambda shop: shop.orders.select(F.pandas_udf(lambda notes: notes.str.title(), "string")("note")),
    "applyInPandas": lambda shop: shop.orders.groupBy("status").applyInPandas(
        lambda group: group.nsmallest(2, "id"), shop.orders.schema
    ),
    "RDD": lambda shop: sorted(shop.customers.rdd.map(repr).collect()),
    "StringIndexer": lambda shop: fit_and_transform(
        shop.orders, StringIndexer(inputCol="status", outputCol="index"), OneHotEncoder(inputCol="index", outputCol="code")
    ),
    "Tokenizer": lambda shop: fit_and_transform(
        shop.orders, Tokenizer(inputCol="note", outputCol="words"), HashingTF(inputCol="words", outputCol="counts")
    ),
    "FeatureHasher": lambda shop: fit_and_transform(
        shop.customers, FeatureHasher(inputCols=["city", "active"], outputCol="features")
    ),
    "VectorAssembler": lambda shop: fit_and_transform(
        shop.customers, VectorAssembler(inputCols=["active"], outputCol="features", handleInvalid="skip")
    ),
    "streaming groupBy": lambda shop: shop.drain(shop.stream("customers").groupBy("city", "active").count(), "complete"),
    "withWatermark": lambda shop: shop.drain(
        shop.stream("orders").withWatermark("placed", "1 hour").groupBy(F.window("placed", "1 day"), "status").count(),
        "append",
    ),
    "toPandas with dates": lambda shop: pandas_contents(shop.customers),
    "toPandas with times": lambda shop: pandas_contents(shop.orders),
    "toArrow": lambda shop: shop.customers.orderBy("email").toArrow().to_pylist(),
    "write.csv": lambda shop: shop.export(shop.customers, "csv"),
    "write.json": lambda shop: shop.export(shop.orders, "json"),
    "write.orc": lambda shop: shop.export(shop.customers, "orc"),
    "partitionBy": lambda shop: shop.export(shop.orders, "parquet", "channel"),
}


@pytest.fixture(scope="module")
def spark(pd_address):
    session = arrowraft.session(pd_address)
    for name, value in SETTINGS.items():
        session.conf.set(name, value)
    yield session
    for name in SETTINGS:
        session.conf.unset(name)
    for view in ("drained", "moves"):
        session.catalog.dropTempView(view)


@pytest.fixture(scope="module")
def connection(pd_address):
    with application_tables.connect() as connection:
        application_tables.create_database(connection)
        yield connection
        connection.query(f"DROP DATABASE {DATABASE}")


@pytest.fixture(scope="module")
def parquet_tables(spark, tmp_path_factory):
    folder = tmp_path_factory.mktemp("copy")
    application_tables.write_parquet_copy(folder)
    tables = {name: spark.read.parquet(str(folder / name)) for name in TABLES}
    return {**tables, "stream": lambda name: spark.readStream.schema(tables[name].schema).parquet(str(folder / name))}


@pytest.fixture
def copy(spark, parquet_tables, tmp_path_factory) -> Shop:
    return Shop(spark, **parquet_tables, folder=tmp_path_factory.mktemp("files"))


@pytest.fixture
def live(spark, connection, tmp_path) -> Shop:
    return Shop(
        spark,
        **{name: spark.read.format("tikv").load(f"{DATABASE}.{name}") for name in TABLES},
        stream=lambda name: spark.readStream.format("tikv").load(f"{DATABASE}.{name}"),
        folder=tmp_path,
    )


@pytest.mark.parametrize("name", OPERATIONS)
def test_operation_has_same_result_as_on_parquet(name, live, copy):
    def result(shop: Shop):
        value = OPERATIONS[name](shop)
        return contents(value) if isinstance(value, DataFrame) else value

    expected = result(copy)
    assert expected and all(expected), "An empty result would prove nothing."
    assert result(live) == expected


@pytest.fixture
def target(connection):
    """A table like `customers` that a test may change."""
    application_tables.create_table(connection, "target", TABLES["customers"])
    yield f"{DATABASE}.target"
    connection.query("DROP TABLE target")


def lossy_values(connection, table: str):
    """Returns the stored values that Spark cannot distinguish, such as 1 and 2 in a TINYINT(1)."""
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT email, active, born, profile FROM {table} ORDER BY email")
        return cursor.fetchall()


def test_update_changes_only_the_assigned_column(spark, connection, target, copy):
    spark.sql(f"UPDATE {target} SET name = replace(name, 'ü', 'ue')")

    expected = copy.customers.withColumn("name", F.expr("replace(name, 'ü', 'ue')"))
    assert contents(spark.table(target)) == contents(expected)
    assert lossy_values(connection, target) == lossy_values(connection, "customers")


def test_delete_removes_only_exact_matches(spark, target, copy):
    condition = "name = 'Masse' OR email = 'user0@example.com'"
    spark.sql(f"DELETE FROM {target} WHERE {condition}")

    assert contents(spark.table(target)) == contents(copy.customers.where(f"({condition}) IS NOT TRUE"))


@pytest.mark.parametrize("source", ["csv", "pandas"])
def test_merges_external_data(source, spark, connection, target, copy):
    copy.moves(source).createOrReplaceTempView("moves")
    spark.sql(f"MERGE INTO {target} t USING moves m ON t.city = m.city WHEN MATCHED THEN UPDATE SET city = destination")

    assert contents(spark.table(target)) == contents(copy.customers.replace("Köln", "Bonn"))
    assert lossy_values(connection, target) == lossy_values(connection, "customers")


def test_jdbc_job_needs_only_another_format_and_url(spark, pd_address, target, copy):
    options = {"url": f"tikv://{pd_address}/{DATABASE}", "driver": "com.mysql.cj.jdbc.Driver", "user": "a", "password": "b"}
    customers = spark.read.format("tikv").options(**options, dbtable="customers", fetchsize=100).load()
    writer = customers.dropna().write.format("tikv").options(**options, dbtable="target", truncate=True)
    writer.mode("overwrite").save()

    assert contents(spark.table(target)) == contents(copy.customers.dropna())
