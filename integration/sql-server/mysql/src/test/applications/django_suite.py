"""Runs modules of Django's own test suite, and prints the name of every test that passes.

The suite is part of Django's source distribution, which this script downloads. Failures are described in django_suite.log
in the working directory.
"""
import os
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

import django
import pymysql
from django.test.runner import DiscoverRunner

# Django imports this module as its settings, and to find the runner.
pymysql.version_info = (2, 2, 1, "final", 0)
pymysql.install_as_MySQLdb()
DATABASES = {
    alias: {
        "ENGINE": "django.db.backends.mysql",
        **{key: os.environ["MYSQL_" + key] for key in ("HOST", "PORT", "USER", "PASSWORD")},
        "NAME": os.environ["MYSQL_DATABASE"],
        "TEST": {"NAME": f"{os.environ['MYSQL_DATABASE']}_{alias}"},
    }
    for alias in ("default", "other")
}
SECRET_KEY = "tests"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
USE_TZ = False
TEST_RUNNER = "django_suite.Runner"


class Result(unittest.TextTestResult):
    def addSuccess(self, test):
        print("passed", test.id(), file=sys.__stdout__, flush=True)


class Runner(DiscoverRunner):
    def get_resultclass(self):
        return Result

    def build_suite(self, *args, **kwargs):
        # Without indexes on expressions, this test fails and leaves its index in a model that later tests use.
        last = "test_composed_func_transform_index_with_fk"
        return self.test_suite(sorted(super().build_suite(*args, **kwargs), key=lambda test: test.id().endswith(last)))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        sources = Path(sys.prefix, f"django-{django.__version__}")
        if not sources.exists():
            subprocess.run([sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--no-binary=django", "--dest", directory,
                            f"django=={django.__version__}"], check=True)
            with tarfile.open(next(Path(directory).glob("*.tar.gz"))) as archive:
                archive.extractall(sys.prefix, filter="data")
    with open("django_suite.log", "w") as log:
        # The exit code is ignored, because some tests also fail on MySQL.
        subprocess.run([sys.executable, sources / "tests/runtests.py", "--settings=django_suite", "--noinput", "--parallel=1", *sys.argv[1:]],
                       env={**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parent)}, stderr=log)
