"""Creates Spark sessions whose current catalog is an Arrowraft cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from arrowraft import spark_connect
from arrowraft.requirements import require_java, require_pyspark

if TYPE_CHECKING:
    from pyspark.sql import SparkSession

CATALOG = "tikv"
CATALOG_CLASS = "io.arrowraft.spark.TikvCatalog"
# The error conditions of Spark 4.3 and of earlier versions.
CLASS_NOT_FOUND = ("CANNOT_LOAD_CATALOG.PLUGIN_CLASS_NOT_FOUND", "_LEGACY_ERROR_TEMP_2215")


def connector_jar() -> Path:
    """Returns the path of the connector jar, for applications that start Spark themselves."""
    return Path(__file__).with_name("jars") / "arrowraft-spark-connector.jar"


def session(
    pd_addresses: str | Iterable[str],
    *,
    options: Mapping[str, Any] | None = None,
    config: Mapping[str, Any] | None = None,
) -> SparkSession:
    """Returns a Spark session that is connected to a cluster. Starts Spark if it is not running.

    The cluster becomes the current catalog, so `spark.table("tpch.nation")` reads one of its
    tables. Tables of other catalogs need their fully qualified names.

    A Spark Connect client uses its active session, or the server in `spark.remote` or
    `$SPARK_REMOTE`. That server must have been started with the connector jar.

    Parameters
    ----------
    pd_addresses
        The `host:port` addresses of the placement drivers, as a list or a comma-separated string.
    options
        Catalog options, such as `{"timeout.seconds": 5}`. See "Spark options" in the manual.
    config
        Spark settings, such as `{"spark.master": "spark://host:7077"}`. They are ignored if Spark
        is already running.

    Raises
    ------
    ValueError
        If no address is specified.
    ImportError
        If PySpark is missing or older than 4.1.
    RuntimeError
        If Java is missing or older than 17, or Spark is already running without the connector jar.
    pyspark.errors.PySparkException
        If no placement driver is reachable at the addresses, or an option is invalid.
    """
    if not pd_addresses:
        raise ValueError("A placement driver address is required, for example 127.0.0.1:2379.")
    require_pyspark()
    addresses = pd_addresses if isinstance(pd_addresses, str) else ",".join(pd_addresses)
    catalog = {f"spark.sql.catalog.{CATALOG}.pd.addresses": addresses}
    for name, value in (options or {}).items():
        catalog[f"spark.sql.catalog.{CATALOG}.{name}"] = _to_string(value)
    catalog[f"spark.sql.catalog.{CATALOG}"] = CATALOG_CLASS

    settings = {name: _to_string(value) for name, value in (config or {}).items()}
    spark = _running_session(settings)
    if spark is None:
        spark = _start_session(settings)
    elif _catalog_settings(spark) not in ({}, catalog):
        # A session caches its catalogs, so different catalog settings require a new session.
        spark = _new_session(spark)
    for name, value in catalog.items():
        spark.conf.set(name, value)
    _use_catalog(spark)
    return spark


def _new_session(spark: SparkSession) -> SparkSession:
    return spark_connect.new_session(spark) if spark_connect.is_client(spark) else spark.newSession()


def _use_catalog(spark: SparkSession) -> None:
    from pyspark.errors import PySparkException

    try:
        # USE reads this session's settings, whereas setCurrentCatalog reads the active session's.
        spark.sql(f"USE {CATALOG}")
    except PySparkException as error:
        if error.getCondition() not in CLASS_NOT_FOUND:
            raise
        # Uploading the jar is not enough: Spark loads its extensions only when a session starts.
        raise RuntimeError(
            f"The Spark Connect server does not have the connector jar. Copy {connector_jar()} "
            f"to the server, and restart it with: start-connect-server.sh --jars {connector_jar().name}"
        ) from None


def _to_string(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _catalog_settings(spark: SparkSession) -> dict[str, str]:
    """Returns the session's settings for the Arrowraft catalog."""
    own = f"spark.sql.catalog.{CATALOG}"
    return {
        name: value
        for name, value in spark.conf.getAll.items()
        if name == own or name.startswith(own + ".")
    }


def _running_session(config: dict[str, str]) -> SparkSession | None:
    """Returns the running session, if any. Raises `RuntimeError` if it lacks the connector."""
    remote = spark_connect.running_session()
    if remote is not None or spark_connect.server_url(config):
        return remote

    from pyspark import SparkContext
    from pyspark.sql import SparkSession

    if SparkContext._active_spark_context is not None:
        if not _has_connector():
            raise RuntimeError(
                "Spark is already running in this process without the connector jar. Call "
                "spark.stop(), then call arrowraft.session again."
            )
        return SparkSession.builder.getOrCreate()
    if SparkContext._gateway is not None and not _has_connector():
        # The JVM outlives its sessions, and loads jars only at startup, so it must be restarted.
        SparkContext._gateway.shutdown()
        SparkContext._gateway = SparkContext._jvm = None
    return None


def _has_connector() -> bool:
    from py4j.protocol import Py4JJavaError
    from pyspark import SparkContext

    java = SparkContext._gateway.jvm.java.lang
    loader = java.Thread.currentThread().getContextClassLoader()
    try:
        java.Class.forName("io.arrowraft.spark.TikvSource", False, loader)
        return True
    except Py4JJavaError:
        return False


def _start_session(config: dict[str, str]) -> SparkSession:
    from pyspark.sql import SparkSession

    if url := spark_connect.server_url(config):
        return SparkSession.builder.config(map={**config, "spark.remote": url}).getOrCreate()

    from pyspark import SparkContext  # pyspark-client does not have this class.

    if SparkContext._gateway is None:
        require_java()
    logs = Path(__file__).with_name("log4j2.properties").as_uri()
    settings = {
        "spark.app.name": "arrowraft",
        "spark.driver.defaultJavaOptions": f"-Dlog4j2.configurationFile={logs}",
        "spark.ui.showConsoleProgress": "false",
        **config,
        "spark.jars": ",".join(filter(None, [str(connector_jar()), config.get("spark.jars")])),
    }
    return SparkSession.builder.config(map=settings).getOrCreate()
