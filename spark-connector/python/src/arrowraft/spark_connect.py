"""Finds or opens the session of a Spark Connect client, which has no JVM."""

from __future__ import annotations

import atexit
import os
import sys
from collections.abc import Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyspark.sql import SparkSession


def running_session() -> SparkSession | None:
    """Returns the active Spark Connect session, if there is one."""
    from pyspark.errors import PySparkRuntimeError

    # An import would fail without the optional dependencies of Spark Connect.
    client = sys.modules.get("pyspark.sql.connect.session")
    if client is None:
        return None
    try:
        return client.SparkSession.active()
    except PySparkRuntimeError as error:
        if error.getCondition() != "NO_ACTIVE_OR_DEFAULT_SESSION":
            raise
        return None


def server_url(config: Mapping[str, str]) -> str | None:
    """Returns the URL of the configured server, or None if Spark is to run on this machine."""
    from pyspark.util import is_remote_only

    url = config.get("spark.remote", os.environ.get("SPARK_REMOTE"))
    if url and not url.startswith("local"):
        return url
    if is_remote_only():
        raise RuntimeError(
            "pyspark-client cannot start Spark. Set SPARK_REMOTE to the URL of a Spark Connect "
            "server, such as sc://localhost:15002, or install pyspark instead."
        )
    return None


def is_client(spark: SparkSession) -> bool:
    client = sys.modules.get("pyspark.sql.connect.session")
    return client is not None and isinstance(spark, client.SparkSession)


def new_session(spark: SparkSession) -> SparkSession:
    """Opens another session on the same server. Clients before 4.3 have no `newSession`."""
    other = type(spark)(spark.client._builder)
    # The session's finalizer would wait forever for gRPC's threads while the interpreter exits.
    atexit.register(other.client.close)
    if other.session_id == spark.session_id:
        raise RuntimeError(
            "The Spark Connect session already has other settings for its Arrowraft catalog. "
            "Remove session_id from the server's URL, so that a new session can be opened."
        )
    return other
