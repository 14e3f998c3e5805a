"""Runs the `sql` and `python` examples of the manual and the READMEs. Needs a cluster.

The blocks of a page run in order, in an empty working directory, and share their variables. `spark`
is the result of `arrowraft.session`, the TPC-H tables of `--demo` exist, and `127.0.0.1:2379`
stands for the test cluster. Each page creates its own tables; its namespaces are dropped afterwards.
The `./arrowraft backup` commands of a page run first, so that its examples can read their files.

A `text` block that directly follows an example must match the example's output:

- SQL statements end with a semicolon at the end of a line. Their results are printed as by `show`,
  except for the row counts of `UPDATE`, `DELETE` and `MERGE`.
- Read timestamps, dates with a time of day, Spark's expression ids and the widths of table columns
  may differ. For any other value that varies, write `...`, which matches any text.
- If the example must fail, the last line of its output is `SomeException: message`.

With `MANUAL_UPDATE=1`, output blocks that do not match are rewritten. Start a new one empty, or as
`Exception: ?` for an example that must fail. Select a page with `-k`, as in `-k spark/ddl`.

A block is skipped if the line `<!-- Run by SomeTest. -->` precedes it. Python on the pages in
`clients` uses TiKV's client rather than Spark, and is checked with the other client examples. The
pages in `sql` need an SQL server, and are checked by the tests of its modules.
"""

import contextlib
import io
import os
import re
import subprocess
import textwrap
from dataclasses import dataclass
from pathlib import Path

import pymysql
import pytest
from pyspark.errors import PySparkException

import arrowraft

ROOT = Path(__file__).resolve().parents[3]
DOCS = ROOT / "integration/docs"
READMES = [ROOT / "README.md", ROOT / "spark-connector/python/README.md"]
DOCUMENTED_ADDRESS = "127.0.0.1:2379"
UPDATE = os.environ.get("MANUAL_UPDATE") == "1"

FENCE = re.compile(r"(?ms)^(?P<indent> *)```(?P<language>\w*)\n(?P<body>.*?)^(?P=indent)```$")
RUN_ELSEWHERE = re.compile(r"<!-- Run by \w+\. -->\s*\Z")
RUN_IN_SERVER = re.compile(r"<!-- Run in the SQL server\. -->\s*\Z")
STATEMENT_END = re.compile(r"(?m);[ ]*(?:--.*)?$")
BACKUP_COMMAND = re.compile(r"(?m)^\./arrowraft (backup [^#\n]*)")
FAILURE = re.compile(r"(?m)^\w*Exception: ")
VARYING = [
    (re.compile(r"\b\d{18}\b"), "<timestamp>"),
    (re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?"), "<time>"),
    (re.compile(r"(#|plan_id=)\d+"), "<id>"),
    (re.compile(r"-{2,}"), "-"),
    (re.compile(r" *\| *"), "|"),
    (re.compile(r"(?m) +$"), ""),
]


@dataclass(frozen=True)
class Example:
    line: int
    language: str
    code: str
    output: re.Match[str] | None

    @property
    def expected(self) -> str:
        return textwrap.dedent(self.output["body"]) if self.output else ""


def examples(page: Path) -> list[Example]:
    if page.parent == DOCS / "sql":
        return []  # The tests of the SQL server run these pages.
    text = page.read_text()
    if page.parent == DOCS / "sql":
        return []
    languages = {"sql"} if page.parent == DOCS / "clients" else {"sql", "python"}
    fences = list(FENCE.finditer(text))
    found = []
    for fence, following in zip(fences, [*fences[1:], None]):
        before = text[: fence.start()]
        if fence["language"] in languages and not RUN_ELSEWHERE.search(before):
            has_output = (
                following is not None
                and following["language"] == "text"
                and not text[fence.end() : following.start()].strip()
            )
            found.append(
                Example(
                    before.count("\n") + 1,
                    "server" if RUN_IN_SERVER.search(before) else fence["language"],
                    textwrap.dedent(fence["body"]),
                    following if has_output else None,
                )
            )
    return found


def matches(expected: str, actual: str) -> bool:
    def normalized(output: str) -> str:
        for pattern, replacement in VARYING:
            output = pattern.sub(replacement, output)
        return re.sub(r"\n+", "\n", output).strip()

    pattern = ".*".join(re.escape(part) for part in normalized(expected).split("..."))
    return re.fullmatch(pattern, normalized(actual), re.DOTALL) is not None


def run_sql(spark, code: str) -> None:
    for statement in filter(str.strip, STATEMENT_END.split(code)):
        result = spark.sql(statement)
        if result.columns in (["plan"], ["createtab_stmt"]):
            print(result.first()[0])
        elif result.columns and result.columns[0] != "num_affected_rows":
            result.show(100, truncate=False)


def run_in_sql_server(code: str) -> None:
    port = int(os.environ.get("ARROWRAFT_SQL_PORT", "4000"))
    with pymysql.connect(host="127.0.0.1", port=port, user="root", autocommit=True) as connection:
        for statement in filter(str.strip, STATEMENT_END.split(code)):
            connection.query(statement)


def run(page: Path, example: Example, variables: dict, pd_address: str) -> str:
    """Runs an example and returns its output."""
    code = example.code.replace(DOCUMENTED_ADDRESS, pd_address)
    with contextlib.redirect_stdout(io.StringIO()) as output:
        try:
            if example.language == "sql":
                run_sql(variables["spark"], code)
            elif example.language == "server":
                run_in_sql_server(code)
            else:
                # The padding makes tracebacks show the line numbers of the page.
                exec(compile("\n" * example.line + code, page, "exec"), variables)
        except PySparkException as error:
            if not FAILURE.search(example.expected):
                raise AssertionError(f"{page}:{example.line} failed: {error}") from None
            print(f"{type(error).__name__}: {error}")
    return output.getvalue().replace(pd_address, DOCUMENTED_ADDRESS)


def rewrite(page: Path, outputs: list[tuple[Example, str]]) -> None:
    text = page.read_text()
    for example, output in reversed(outputs):
        start, end = example.output.span("body")
        body = re.sub(r"(?m) +$", "", output).strip("\n") + "\n"
        text = text[:start] + textwrap.indent(body, example.output["indent"]) + text[end:]
    page.write_text(text)


@pytest.fixture
def page_session(spark, pd_address, tmp_path, monkeypatch):
    """The shared session. Reverts what a page changes in the session and in the cluster."""

    def namespaces() -> set[str]:
        return {row.namespace for row in spark.sql("SHOW NAMESPACES IN tikv").collect()}

    monkeypatch.chdir(tmp_path)
    existing = namespaces()
    yield spark
    for stream in spark.streams.active:
        stream.stop()
    spark.catalog.clearCache()
    for namespace in namespaces() - existing:
        spark.sql(f"DROP NAMESPACE tikv.{namespace} CASCADE")
    spark.sql("USE spark_catalog")
    spark.sql("RESET")
    arrowraft.session(pd_address)


@pytest.mark.parametrize(
    "page",
    [page for page in [*READMES, *sorted(DOCS.rglob("*.md"))] if examples(page)],
    ids=lambda page: page.relative_to(ROOT).as_posix(),
)
def test_examples_run_and_print_their_output(page, page_session, pd_address):
    for command in BACKUP_COMMAND.findall(page.read_text()):
        arguments = [ROOT / "arrowraft", *command.split(), f"--pd={pd_address}"]
        subprocess.run(arguments, check=True, timeout=300)
    variables = {"spark": page_session}
    stale = []
    for example in examples(page):
        output = run(page, example, variables, pd_address)
        if example.output and not matches(example.expected, output):
            stale.append((example, output))
    if UPDATE:
        rewrite(page, stale)
    elif stale:
        report = "".join(f"{page}:{example.line} printed:\n{output}" for example, output in stale)
        pytest.fail(f"{report}Set MANUAL_UPDATE=1 to rewrite the output blocks.", pytrace=False)


def test_only_varying_values_may_differ():
    assert matches("+--+\n|467349436723200000 |id#1|", "+----+\n|467349439868928000|id#25|\n")
    assert matches("regions=..., rows=3", "regions=12, rows=3")
    assert not matches("regions=..., rows=3", "regions=12, rows=30")
    assert not matches("|1|", "|1|\n|2|")
    assert not matches("|-1|", "|1|")
    assert not matches("", "|1|")
