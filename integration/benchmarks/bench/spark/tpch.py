"""Runs TPC-H in one Spark session on Parquet and on a cluster, each with and without Comet."""

import argparse
import contextlib
import importlib.util
import math
import os
import statistics
import sys
import tempfile
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from operator import itemgetter
from pathlib import Path
from typing import NamedTuple

import servers
from pyspark.sql import Row, SparkSession

HOME = servers.LAUNCHER.parent
TABLES = "region nation supplier customer part partsupp orders lineitem".split()
SCAN_METRICS = ("rowsScanned", "rowsFromChunks", "rowsSent", "joinKeys")
CHUNKS_TIMEOUT_SECONDS = 600
# Smaller tables may be too small to get column chunks.
CHUNKS_FROM_ROWS = 50_000


class System(NamedTuple):
    name: str
    namespace: str
    comet: bool


BASELINE = System("Parquet", "spark_catalog.default", False)
SYSTEMS = (
    BASELINE,
    System("Arrowraft", "tikv.tpch", False),
    System("Parquet with Comet", "spark_catalog.default", True),
    System("Arrowraft with Comet", "tikv.tpch", True),
)


def select(spark: SparkSession, system: System) -> None:
    """Configures the session. Only the connector's scans require Comet's native shuffle."""
    on_parquet = system.namespace == BASELINE.namespace
    spark.conf.set("spark.comet.enabled", system.comet)
    spark.conf.set("spark.comet.shuffle.mode", "auto" if on_parquet else "native")
    spark.sql(f"USE {system.namespace}")


def connector_jar() -> Path:
    jars = sorted((HOME / "spark-connector/runtime/target").glob("arrowraft-spark-runtime-*.jar"))
    if len(jars) != 1:
        raise SystemExit("The connector jar is missing. Run `mvn -DskipTests package` first.")
    return jars[0]


def start_spark(address: str, comet: Path, warehouse: str, cores: int) -> SparkSession:
    settings = {
        "spark.master": f"local[{cores}]",
        "spark.driver.memory": "3g",
        "spark.driver.extraClassPath": os.pathsep.join([str(comet), str(connector_jar())]),
        "spark.plugins": "org.apache.spark.CometPlugin",
        "spark.shuffle.manager": "org.apache.spark.sql.comet.execution.shuffle.CometShuffleManager",
        "spark.memory.offHeap.enabled": "true",
        "spark.memory.offHeap.size": "2g",
        "spark.comet.sparkToColumnar.enabled": "true",
        "spark.comet.sparkToColumnar.supportedOperatorList": "BatchScan",
        "spark.sql.catalog.tikv": "io.arrowraft.spark.TikvCatalog",
        "spark.sql.catalog.tikv.pd.addresses": address,
        "spark.sql.shuffle.partitions": str(cores),
        "spark.sql.warehouse.dir": warehouse,
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
    }
    spark = SparkSession.builder.config(map=settings).getOrCreate()
    spark.sparkContext.setLogLevel("ERROR")
    return spark


def query_texts(spark: SparkSession, numbers: list[int]) -> dict[int, str]:
    """Returns the queries of the Java benchmarks, from the launcher's class path."""
    gateway, java = spark.sparkContext._gateway, spark.sparkContext._jvm.java
    entries = (HOME / "integration/tools/cli/target/classpath.txt").read_text().strip().split(os.pathsep)
    urls = gateway.new_array(java.net.URL, len(entries))
    for index, entry in enumerate(entries):
        urls[index] = java.net.URL((HOME / entry).as_uri() + ("/" if (HOME / entry).is_dir() else ""))
    loader = java.net.URLClassLoader(urls, java.lang.ClassLoader.getPlatformClassLoader())
    method = loader.loadClass("io.arrowraft.tpch.TpchQuery").getMethod("all", None)
    queries = method.invoke(None, None)
    return {number: queries[number - 1].sql() for number in numbers}


def nodes(plan) -> Iterator:
    """Yields the operators of an executed plan."""
    name = plan.getClass().getSimpleName()
    if name == "AdaptiveSparkPlanExec":
        yield from nodes(plan.executedPlan())
    elif name.endswith("QueryStageExec"):
        yield from nodes(plan.plan())
    else:
        yield name, plan
        children = plan.children()
        for index in range(children.size()):
            yield from nodes(children.apply(index))


def plan_counts(execution) -> Counter:
    """Counts Comet's operators and sums the metrics of the connector's scans."""
    counts = Counter()
    for name, plan in nodes(execution.executedPlan()):
        counts["cometOperators"] += name.startswith("Comet")
        if name == "BatchScanExec":
            metrics = plan.metrics()
            counts.update({metric: metrics.apply(metric).value() for metric in SCAN_METRICS})
    return counts


def prepare(spark: SparkSession) -> None:
    """Copies the tables to Parquet, and scans them until the stores have built their chunks."""
    spark.conf.set("spark.comet.enabled", "false")
    for table in TABLES:
        spark.table(f"tikv.tpch.{table}").write.saveAsTable(f"{BASELINE.namespace}.{table}")
    await_chunks(spark, "tikv.tpch")


def await_chunks(spark: SparkSession, namespace: str) -> None:
    deadline = time.monotonic() + CHUNKS_TIMEOUT_SECONDS
    for table in TABLES:
        while True:
            execution = spark.table(f"{namespace}.{table}")._jdf.queryExecution()
            rows = execution.toRdd().count()
            if rows < CHUNKS_FROM_ROWS or plan_counts(execution)["rowsFromChunks"] > 0.95 * rows:
                break
            if time.monotonic() > deadline:
                raise SystemExit(f"{table} has no column chunks after {CHUNKS_TIMEOUT_SECONDS} s.")
            time.sleep(1)


def check_repartition(spark: SparkSession) -> None:
    """Checks a shuffle directly above a scan, which fails in Comet's default shuffle mode."""
    for system in SYSTEMS:
        select(spark, system)
        if len(spark.table("region").repartition(2).collect()) != 5:
            raise SystemExit(f"Repartitioning loses or repeats rows on {system.name}.")


def same_rows(actual: list[Row], expected: list[Row]) -> bool:
    """Compares results in order. Floating-point sums depend on the order of their terms."""
    return len(actual) == len(expected) and all(
        a == b or (isinstance(a, float) and b is not None and math.isclose(a, b, rel_tol=1e-9))
        for rows in zip(actual, expected)
        for a, b in zip(*rows, strict=True)
    )


def measure(spark: SparkSession, queries: dict[int, str], warmups: int, rounds: int):
    """Returns the seconds of each round by system and query, and the plan counts by system."""
    seconds, counts, expected = defaultdict(list), defaultdict(Counter), {}
    # The rounds of a query are consecutive. Spark caches only 100 generated classes, so a pass over
    # all queries would evict them, and every round would measure their compilation.
    for number, text in queries.items():
        for turn in range(warmups + rounds):
            # The baseline runs first in the first round. Later rounds rotate the order.
            first = turn % len(SYSTEMS)
            for system in SYSTEMS[first:] + SYSTEMS[:first]:
                select(spark, system)
                start = time.perf_counter()
                query = spark.sql(text)
                rows = query.collect()
                elapsed = time.perf_counter() - start
                print(f"round {turn}: Q{number} {system.name} {elapsed:.2f} s", file=sys.stderr)
                if turn >= warmups:
                    seconds[system, number].append(elapsed)
                if not same_rows(rows, expected.setdefault(number, rows)):
                    raise SystemExit(f"Q{number} on {system.name} differs from {BASELINE.name}.")
                if turn == warmups + rounds - 1:
                    counts[system].update(plan_counts(query._jdf.queryExecution()))
    return seconds, counts


def print_table(header: list[str], rows: list[list]) -> None:
    for cells in (header, ["---"] + ["---:"] * (len(header) - 1), *rows):
        print("| " + " | ".join(map(str, cells)) + " |")
    print()


def relative(seconds: dict, system: System, number: int, pick=statistics.median) -> float:
    return pick(seconds[system, number]) / pick(seconds[BASELINE, number])


def mean(seconds: dict, system: System, pick=statistics.median) -> float:
    numbers = {number for _, number in seconds}
    return statistics.geometric_mean(relative(seconds, system, each, pick) for each in numbers)


def report(seconds: dict, counts: dict, numbers: list[int], rounds: int) -> None:
    def spread(system: System) -> str:
        means = [mean(seconds, system, itemgetter(turn)) for turn in range(rounds)]
        return f"{min(means):.2f} to {max(means):.2f}"

    others = SYSTEMS[1:]
    print(f"All results are equal. Times are medians of {rounds} rounds, relative to Parquet.\n")
    print_table(
        ["Query", "Parquet (ms)", *(system.name for system in others)],
        [
            *(
                [f"Q{number}", f"{1000 * statistics.median(seconds[BASELINE, number]):,.0f}"]
                + [f"{relative(seconds, system, number):.2f}" for system in others]
                for number in numbers
            ),
            ["Geometric mean", "", *(f"{mean(seconds, system):.2f}" for system in others)],
            ["Its range over the rounds", "", *map(spread, others)],
        ],
    )
    names = ["cometOperators", *SCAN_METRICS]
    print_table(
        ["Totals of the last round", *names],
        [[system.name, *(counts[system][name] for name in names)] for system in SYSTEMS],
    )


def plot(seconds: dict, numbers: list[int], scale: float, path: Path) -> None:
    """Draws each query's median as a bar, and its fastest and slowest round as a line."""
    from matplotlib import pyplot  # Only this option requires Matplotlib.

    pyplot.rcParams["svg.fonttype"] = "none"
    figure, axes = pyplot.subplots(figsize=(11, 4), layout="constrained")
    width = 0.28
    for index, (system, color) in enumerate(zip(SYSTEMS[1:], ("#7fb6d6", "#e0a458", "#17557a"))):
        positions = [position + (index - 1) * width for position in range(len(numbers))]
        heights = [relative(seconds, system, number) for number in numbers]
        label = f"{system.name}: {mean(seconds, system):.2f}"
        axes.bar(positions, heights, width, color=color, label=label)
        for position, number in zip(positions, numbers):
            times, base = seconds[system, number], statistics.median(seconds[BASELINE, number])
            axes.vlines(position, min(times) / base, max(times) / base, "#263238", linewidth=0.6)
    axes.axhline(1, color="#263238", linestyle="--", linewidth=0.8, label="Parquet: 1.00")
    axes.set_xticks(range(len(numbers)), [f"Q{number}" for number in numbers])
    axes.set_title(f"Spark query time relative to Parquet, TPC-H scale {scale:g} (lower is better)")
    axes.spines[["top", "right"]].set_visible(False)
    axes.margins(x=0.01)
    figure.legend(title="Geometric mean", loc="outside lower center", ncols=4, frameon=False)
    figure.savefig(path, metadata={"Date": None})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--comet", type=Path, required=True, help="Comet's jar for this PySpark")
    parser.add_argument("--scale", type=float, default=1, help="TPC-H scale factor")
    parser.add_argument("--stores", type=int, default=1)
    parser.add_argument("--pd", help="use this cluster's demo tables instead of starting a cluster")
    parser.add_argument("--cores", type=int, default=os.cpu_count())
    parser.add_argument("--warmups", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--queries", type=int, nargs="+", default=list(range(1, 23)))
    parser.add_argument("--plot", type=Path, help="write a chart to this SVG file")
    options = parser.parse_args()
    if options.plot and not importlib.util.find_spec("matplotlib"):
        parser.error("--plot requires Matplotlib. Run `pip install matplotlib`.")
    if not options.comet.is_file():
        parser.error(f"Comet's jar {options.comet} does not exist.")
    cluster = (
        contextlib.nullcontext(options.pd)
        if options.pd
        else servers.cluster(options.stores, options.scale)
    )
    with (
        cluster as address,
        tempfile.TemporaryDirectory() as warehouse,
        start_spark(address, options.comet.resolve(), warehouse, options.cores) as spark,
    ):
        queries = query_texts(spark, options.queries)
        prepare(spark)
        check_repartition(spark)
        seconds, counts = measure(spark, queries, options.warmups, options.rounds)
    report(seconds, counts, options.queries, options.rounds)
    if options.plot:
        plot(seconds, options.queries, options.scale, options.plot)


if __name__ == "__main__":
    main()
