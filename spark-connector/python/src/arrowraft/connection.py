"""Connects to an SQL server through Arrow Flight SQL."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from adbc_driver_manager.dbapi import Connection

PASSWORD_VARIABLE = "ARROWRAFT_PASSWORD"

# Batches are small, but one row is never split and can exceed the driver's default of 16 MiB.
MESSAGE_BYTES_MAX = 256 << 20


def connect(
    address: str = "127.0.0.1:4001",
    *,
    user: str = "root",
    password: str | None = None,
    database: str | None = None,
    autocommit: bool = True,
    tls: bool = False,
    tls_ca: str | os.PathLike[str] | None = None,
    options: Mapping[str, str] | None = None,
) -> Connection:
    """Returns an ADBC connection (DB-API 2.0) to an SQL server.

    Statements are in Spark SQL, with `?` as the placeholder. pandas and Polars accept the
    connection directly, and its cursors return Arrow data.

    Parameters
    ----------
    address
        The `host:port` of the server's Flight SQL port.
    user
        The user to log in as.
    password
        The user's password. The default is `$ARROWRAFT_PASSWORD`, or no password.
    database
        The namespace for the tables whose names are not qualified.
    autocommit
        Whether each statement commits by itself. If false, call `commit()` or `rollback()`.
    tls
        Whether to use TLS. The server's certificate is verified with the system's CAs.
    tls_ca
        A PEM file with the CAs to trust instead. It implies `tls`.
    options
        Further options of the ADBC driver, such as
        `{"adbc.flight.sql.rpc.timeout_seconds.query": "30"}`.

    Raises
    ------
    adbc_driver_manager.OperationalError
        If the server is unreachable.
    adbc_driver_manager.ProgrammingError
        If the server rejects the user, the password or the database.
    """
    # Imported here, so that applications that use only Spark do not load the driver.
    from adbc_driver_flightsql import DatabaseOptions, dbapi
    from adbc_driver_manager import AdbcStatusCode, Error, OperationalError

    if "://" in address or not address.rpartition(":")[2].isdigit():
        raise ValueError(f"The address {address!r} is invalid. Use host:port, as in 127.0.0.1:4001.")
    settings = {
        "username": user,
        "password": os.environ.get(PASSWORD_VARIABLE, "") if password is None else password,
        DatabaseOptions.WITH_MAX_MSG_SIZE.value: str(MESSAGE_BYTES_MAX),
    }
    if tls_ca is not None:
        settings[DatabaseOptions.TLS_ROOT_CERTS.value] = Path(tls_ca).read_text()
    scheme = "grpc+tls" if tls or tls_ca is not None else "grpc+tcp"
    try:
        connection = dbapi.connect(
            f"{scheme}://{address}", {**settings, **(options or {})}, autocommit=autocommit
        )
    except Error as error:
        if error.status_code != AdbcStatusCode.IO:
            raise
        raise OperationalError(
            f"Cannot connect to an SQL server at {address}. Check that it is running, and "
            f"check the address of its Flight SQL port and the TLS options. {error}",
            status_code=error.status_code,
        ) from None
    try:
        if database is not None:
            connection.adbc_current_db_schema = database
    except BaseException:
        connection.close()
        raise
    return connection


def sqlstate(error: BaseException) -> str | None:
    """Returns the SQLSTATE of an error that the server reported, such as `40001` for a deadlock.

    The ADBC driver does not set the `sqlstate` attribute of its exceptions.
    """
    for name, value in getattr(error, "details", None) or ():
        if name in ("x-sql-state", b"x-sql-state"):
            return value.decode()
    return None
