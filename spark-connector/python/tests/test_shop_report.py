"""Runs the example shop's report. Requires a cluster on which `ShopDemo` has run."""

import runpy
from collections import Counter
from pathlib import Path

import pytest

REPORT = Path(__file__).resolve().parents[3] / "integration/examples/shop_report.py"


def test_report_agrees_with_the_orders_that_java_wrote(spark):
    if not spark.catalog.databaseExists("webshop"):
        pytest.skip("The shop has no tables. Run ShopDemo from integration/examples.")
    report = runpy.run_path(str(REPORT))
    categories = {row.sku: row.category for row in spark.table("webshop.products").collect()}
    expected = Counter()
    for order in spark.table("webshop.orders").collect():
        for line in order.lines if order.status == "PLACED" else []:
            expected[order.ship_to.city, categories[line.sku]] += line.quantity * line.price

    revenue = report["revenue"](spark).collect()
    inventory = report["inventory"](spark).collect()

    assert len(expected) > 1
    assert {(row.city, row.category): row.revenue for row in revenue} == expected
    assert {row.sku: row.supplied for row in inventory} == dict.fromkeys(categories, 100_000)
