"""Copies tables that were created through MySQL to Delta Lake.

Requires a cluster, and a version of Spark for which Maven Central has a release of Delta Lake.
"""

import pyspark

import application_tables
import arrowraft
from application_tables import DATABASE, TABLES, contents

DELTA_VERSION = "4.4.1"


def test_delta_copy_equals_parquet_copy(pd_address, tmp_path):
    spark_version = pyspark.__version__.rpartition(".")[0]
    config = {
        "spark.jars.packages": f"io.delta:delta-spark_{spark_version}_2.13:{DELTA_VERSION}",
        "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
        "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
        "spark.databricks.delta.snapshotPartitions": 1,
        "spark.sql.session.timeZone": application_tables.ZONE,
    }
    spark = arrowraft.session(pd_address, config=config)
    with application_tables.connect() as connection:
        application_tables.create_database(connection)
    application_tables.write_parquet_copy(tmp_path)

    for name in TABLES:
        path = str(tmp_path / "delta" / name)
        spark.read.format("tikv").load(f"{DATABASE}.{name}").write.format("delta").save(path)
        assert contents(spark.read.format("delta").load(path)) == contents(spark.read.parquet(str(tmp_path / name)))
