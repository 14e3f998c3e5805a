"""Runs the `python` blocks of the manual's page in order, and compares their output.

A `text` block directly after an example is its output. `MANUAL_UPDATE=1` rewrites those blocks.
"""

import contextlib
import io
import os
import re
from pathlib import Path

import arrowraft

PAGE = Path(__file__).resolve().parents[5] / "docs/sql/python.md"
EXAMPLE = re.compile(r"(?ms)^```python\n(?P<code>.*?)^```\n(?:\n```text\n(?P<output>.*?)^```\n)?")


def test_examples_print_their_output(address):
    with arrowraft.connect(address) as connection, connection.cursor() as cursor:
        cursor.execute("DROP DATABASE IF EXISTS store CASCADE")
    text = PAGE.read_text()
    variables = {}

    def run(example: re.Match[str]) -> str:
        # The padding makes tracebacks show the line numbers of the page.
        padding = "\n" * text.count("\n", 0, example.start("code"))
        code = example["code"].replace("127.0.0.1:4001", address)
        with contextlib.redirect_stdout(io.StringIO()) as output:
            exec(compile(padding + code, PAGE, "exec"), variables)
        printed = re.sub(r"(?m) +$", "", output.getvalue())
        return f"```python\n{example['code']}```\n" + (f"\n```text\n{printed}```\n" if printed else "")

    actual = EXAMPLE.sub(run, text)
    assert {"pd", "pl", "duckdb"} <= variables.keys()
    if os.environ.get("MANUAL_UPDATE") == "1":
        PAGE.write_text(actual)
    else:
        assert actual == text
