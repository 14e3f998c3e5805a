"""Checks that the PySpark and Java versions that `arrowraft.session` requires are installed."""

import os
import re
import shutil
import subprocess

SPARK_AT_LEAST = (4, 1)
JAVA_AT_LEAST = 17


def require_pyspark() -> None:
    """Raises `ImportError` if PySpark is missing or too old."""
    needed = "{}.{}".format(*SPARK_AT_LEAST)
    install = f"pip install 'pyspark>={needed}'"
    try:
        import pyspark
    except ModuleNotFoundError:
        raise ImportError(f"PySpark is not installed. Run: {install}") from None
    version = re.match(r"(\d+)\.(\d+)", pyspark.__version__)
    if version and tuple(map(int, version.groups())) < SPARK_AT_LEAST:
        raise ImportError(
            f"PySpark {pyspark.__version__} is too old: {needed} or newer is required. "
            f"Run: {install}"
        )


def require_java() -> None:
    """Raises `RuntimeError` if the Java that Spark would start is missing or too old."""
    home = os.environ.get("JAVA_HOME")
    where = f"JAVA_HOME ({home})" if home else "the PATH"
    java = shutil.which("java", path=os.path.join(home, "bin") if home else None)
    if java is None:
        raise RuntimeError(
            f"Spark requires Java {JAVA_AT_LEAST} or newer, but java was not found in {where}. "
            "Install Java, or set JAVA_HOME to an existing installation."
        )
    output = subprocess.run([java, "-version"], capture_output=True, text=True).stderr
    version = re.search(r'version "(?:1\.)?(\d+)', output)
    if version and int(version[1]) < JAVA_AT_LEAST:
        raise RuntimeError(
            f"Spark requires Java {JAVA_AT_LEAST} or newer, but {java} is Java {version[1]}. "
            "Install a newer version, or set JAVA_HOME to one."
        )
