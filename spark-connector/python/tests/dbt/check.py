"""Builds this dbt project repeatedly and checks the results. `DbtLongIT` runs it in a copy of this folder."""

import json
import os
from pathlib import Path

from dbt.cli.main import dbtRunner
from pyspark.sql import SparkSession

if "ARROWRAFT_JAR" not in os.environ:
    import arrowraft

    os.environ["ARROWRAFT_JAR"] = str(arrowraft.connector_jar())


def dbt(*arguments: str) -> None:
    result = dbtRunner().invoke([*arguments, "--no-send-anonymous-usage-stats"])
    assert result.success, f"dbt {' '.join(arguments)} failed: {result.exception}"


def expect(query: str, *rows: tuple) -> None:
    actual = sorted(tuple(row) for row in SparkSession.builder.getOrCreate().sql(query).collect())
    assert actual == list(rows), f"{query} returned {actual}"


dbt("build")
expect("SELECT id, amount FROM analytics.current_orders", (1, 10), (2, 20), (4, 5))
expect("SELECT * FROM analytics.revenue", ("Ada", 10), ("Bo", 25))

Path("seeds/orders.csv").write_text(
    "id,customer,amount,changed,note\n"
    "1,Ada,15,2026-01-03,raised\n"
    "2,Bo,20,2026-01-01,\n"
    "4,Bo,5,2026-01-02,\n"
    "5,Cy,7,2026-01-03,new\n"
)
dbt("build")
expect(
    "SELECT id, amount, note FROM analytics.current_orders",
    (1, 15, "raised"),
    (2, 20, None),
    (4, 5, None),
    (5, 7, "new"),
)
expect("SELECT * FROM analytics.revenue", ("Ada", 15), ("Bo", 25), ("Cy", 7))
expect("SELECT day(changed), total FROM analytics.daily_revenue", (1, 30), (2, 5), (3, 22))
expect("SELECT amount, dbt_valid_to IS NULL FROM analytics.order_history WHERE id = 1", (10, False), (15, True))

dbt("run", "--select", "revenue", "--vars", "{revenue: view}")
expect("SHOW VIEWS IN analytics", ("analytics", "revenue", False), ("analytics", "valid_orders", False))
dbt("run", "--full-refresh")
expect("SHOW VIEWS IN analytics", ("analytics", "valid_orders", False))

dbt("docs", "generate")
documented = json.loads(Path("target/catalog.json").read_text())["nodes"]
assert "amount" in documented["model.shop.valid_orders"]["columns"], documented
