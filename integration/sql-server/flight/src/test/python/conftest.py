"""Fixtures for the server that `PythonClientsIT` starts, or any other at `$ARROWRAFT_SQL`."""

import os
import uuid

import pytest

import arrowraft


@pytest.fixture(scope="session")
def address() -> str:
    return os.environ["ARROWRAFT_SQL"]


@pytest.fixture
def database(address) -> str:
    name = f"py_{uuid.uuid4().hex[:12]}"
    with arrowraft.connect(address) as connection, connection.cursor() as cursor:
        cursor.execute(f"CREATE DATABASE {name}")
    return name


@pytest.fixture
def connection(address, database):
    with arrowraft.connect(address, database=database) as connection:
        yield connection


@pytest.fixture
def cursor(connection):
    with connection.cursor() as cursor:
        yield cursor
