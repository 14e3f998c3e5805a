"""Tests the errors for a missing or outdated PySpark or Java."""

import sys
from types import SimpleNamespace

import pytest

import arrowraft


def test_reports_missing_pyspark(monkeypatch):
    monkeypatch.setitem(sys.modules, "pyspark", None)
    with pytest.raises(ImportError, match="^PySpark is not installed. Run: pip install 'pyspark>=4.1'$"):
        arrowraft.session("127.0.0.1:2379")


@pytest.mark.parametrize("version", ["3.5.7", "4.0.1"])
def test_rejects_old_pyspark(monkeypatch, version):
    monkeypatch.setitem(sys.modules, "pyspark", SimpleNamespace(__version__=version))
    with pytest.raises(ImportError, match=f"^PySpark {version} is too old: 4.1 or newer is required"):
        arrowraft.session("127.0.0.1:2379")


def test_reports_missing_java(monkeypatch, tmp_path):
    from arrowraft.requirements import require_java

    monkeypatch.setenv("JAVA_HOME", str(tmp_path))
    with pytest.raises(RuntimeError, match=f"^Spark requires Java 17 .* not found in JAVA_HOME .*{tmp_path}"):
        require_java()
    monkeypatch.delenv("JAVA_HOME")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(RuntimeError, match="^Spark requires Java 17 .* not found in the PATH"):
        require_java()


@pytest.mark.parametrize("version, major", [("1.8.0_402", 8), ("11.0.22", 11)])
def test_rejects_old_java(monkeypatch, tmp_path, version, major):
    from arrowraft.requirements import require_java

    java = tmp_path / "bin" / "java"
    java.parent.mkdir()
    java.write_text(f"#!/bin/sh\necho 'openjdk version \"{version}\" 2024-01-16' >&2\n")
    java.chmod(0o755)
    monkeypatch.setenv("JAVA_HOME", str(tmp_path))
    with pytest.raises(RuntimeError, match=f"^Spark requires Java 17 or newer, but {java} is Java {major}[.]"):
        require_java()
