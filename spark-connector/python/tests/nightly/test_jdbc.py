"""Compares `format("tikv")` with Spark's `format("jdbc")` on a real MySQL, for every column type.

Requires a cluster, a MySQL server on port `$MYSQL_PORT`, and Connector/J's jar in `$MYSQL_DRIVER`.
"""

import os

import pytest

import application_tables
import arrowraft
from application_tables import DATABASE, TABLES, ZONE, contents

STRINGS = ["", "Maße ", "😀"]
BYTES = [b"", b"\x00\xff"]
VALUES = {
    "BOOLEAN": [0, 1, 2, -1],
    "TINYINT(1)": [0, 1, 127],
    "TINYINT(1) UNSIGNED": [0, 1, 255],
    "TINYINT": [-128, 127],
    "TINYINT UNSIGNED": [0, 255],
    "SMALLINT": [-(2**15), 2**15 - 1],
    "SMALLINT UNSIGNED": [0, 2**16 - 1],
    "MEDIUMINT": [-(2**23), 2**23 - 1],
    "MEDIUMINT UNSIGNED": [0, 2**24 - 1],
    "INT": [-(2**31), 2**31 - 1],
    "INT UNSIGNED": [0, 2**32 - 1],
    "INT(5) ZEROFILL": [42],
    "BIGINT": [-(2**63), 2**63 - 1],
    "BIGINT UNSIGNED": [0, 2**63 - 1],
    "BIT(1)": [0, 1],
    "BIT(12)": [0, 5, 4095],
    "BIT(64)": [1, 2**63 - 1],
    "DECIMAL(10,2)": ["-99999999.99", "0.5"],
    "DECIMAL(10,2) UNSIGNED": ["99999999.99"],
    "DECIMAL(38,10)": ["1234567890123456789012345678.0123456789"],
    "FLOAT": [0.1, -1e30],
    "FLOAT UNSIGNED": [0.5],
    "FLOAT(7,2)": [1.234],
    "DOUBLE": [0.1, 1e300],
    "CHAR(8)": STRINGS,
    "VARCHAR(8)": STRINGS,
    "VARCHAR(8) COLLATE utf8mb4_general_ci": STRINGS,
    "VARCHAR(8) COLLATE utf8mb4_bin": STRINGS,
    **{f"{size}TEXT": STRINGS for size in ("TINY", "", "MEDIUM", "LONG")},
    "ENUM('small', 'xl')": ["small", "XL"],
    "SET('a', 'b')": ["", "b,a"],
    "BINARY(4)": BYTES,
    "VARBINARY(4)": BYTES,
    **{f"{size}BLOB": BYTES for size in ("TINY", "", "MEDIUM", "LONG")},
    "DATE": ["0000-00-00", "1000-01-01", "2024-02-29", "9999-12-31"],
    "DATETIME": ["0000-00-00", "1969-12-31 23:59:59", "2024-03-10 03:30:00", "2024-11-03 01:30:00"],
    "DATETIME(6)": ["2024-07-01 12:00:00.123456", "9999-12-30 23:59:59.999999"],
    "TIMESTAMP(3)": ["0000-00-00", "2024-01-15 12:00:00.123"],
    "TIME": ["00:00:00", "23:59:59"],
    "TIME(6)": ["12:34:56.789"],  # JDBC drops microseconds.
    "YEAR": [1901, 2155],
    "JSON": ['{"bb":[1,2.5,null],"c":{"é":"a\\"\\n"}}', '"text"', "null", "[]", "true"],
}
COLUMNS = {declaration: f"c{number}" for number, declaration in enumerate(VALUES)}

# The documented differences, as the expression that converts JDBC's value to the connector's.
DIFFERENCES = {
    "BIGINT UNSIGNED": "CAST({} AS BIGINT)",
    "FLOAT UNSIGNED": "CAST({} AS FLOAT)",
    # In the hour that occurs twice, JDBC returns the later instant, and Spark's cast the earlier one.
    "DATETIME": "CAST(CAST({} AS TIMESTAMP_NTZ) AS TIMESTAMP)",
}
NTZ_DIFFERENCES = {
    "DATETIME(6)": "convert_timezone('UTC', current_timezone(), {})",
    "TIME": "CAST(convert_timezone('UTC', current_timezone(), {}) AS TIMESTAMP)",
}


@pytest.fixture(scope="module")
def spark(pd_address):
    config = {"spark.jars": os.environ["MYSQL_DRIVER"], "spark.driver.extraJavaOptions": f"-Duser.timezone={ZONE}"}
    # Two more documented differences: by default, JDBC pads CHAR and returns BIT(n) as BINARY.
    config["spark.sql.readSideCharPadding"] = False
    config["spark.sql.legacy.mysql.bitArrayMapping.enabled"] = True
    return arrowraft.session(pd_address, config=config)


@pytest.fixture(scope="module")
def read(spark, pd_address):
    """Creates the same tables in both systems. Returns a job that reads from either of them."""
    mysql_port = int(os.environ["MYSQL_PORT"])
    columns = [application_tables.Column("id", "INT PRIMARY KEY", None, list(range(6)))]
    for declaration, values in VALUES.items():
        columns.append(application_tables.Column(COLUMNS[declaration], declaration, None, [*values, None]))
    for port in (None, mysql_port):
        with application_tables.connect(port) as connection:
            connection.query("SET time_zone = '-05:00'")
            application_tables.create_database(connection)
            application_tables.create_table(connection, "all_types", columns)

    # A TIMESTAMP is correct through JDBC only if MySQL's session has the offset of the JVM.
    parameters = "zeroDateTimeBehavior=CONVERT_TO_NULL&sessionVariables=time_zone='-05:00'"
    urls = {
        "jdbc": f"jdbc:mysql://127.0.0.1:{mysql_port}/{DATABASE}?{parameters}",
        "tikv": f"tikv://{pd_address}/{DATABASE}",
    }

    def job(source: str, table: str, **options):
        reader = spark.read.format(source).option("url", urls[source]).option("dbtable", table)
        return reader.options(driver="com.mysql.cj.jdbc.Driver", user="root", password="", **options).load()

    return job


def assert_same_column(read, declaration: str, differences=DIFFERENCES, **options):
    column = COLUMNS[declaration]
    converted = differences.get(declaration, "{}").format(column)
    expected = read("jdbc", "all_types", **options).selectExpr("id", f"{converted} AS {column}")
    assert contents(read("tikv", "all_types", **options).select("id", column)) == contents(expected)


@pytest.mark.parametrize("declaration", VALUES)
def test_column_has_type_and_values_of_jdbc(read, declaration):
    assert_same_column(read, declaration)


@pytest.mark.parametrize("declaration", ["DATETIME(6)", "TIMESTAMP(3)", "TIME"])
def test_prefers_timestamp_ntz_as_jdbc_does(read, declaration):
    assert_same_column(read, declaration, NTZ_DIFFERENCES, preferTimestampNTZ=True)


def test_partition_bounds_do_not_filter_rows(read):
    assert_same_column(read, "INT", partitionColumn="id", lowerBound=2, upperBound=4, numPartitions=2)


def test_parquet_copy_of_everyday_tests_equals_jdbc(spark, read, tmp_path):
    application_tables.write_parquet_copy(tmp_path)
    for name in TABLES:
        assert contents(spark.read.parquet(str(tmp_path / name))) == contents(read("jdbc", name))
