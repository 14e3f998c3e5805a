package io.arrowraft.bench.olap;

import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** A Spark session in which the benchmark's tables are views of one data source. */
record SparkTarget(SparkSession session) implements SqlTarget {
  static SparkTarget over(
      SparkSession spark, BiFunction<SparkSession, TpchTable<?>, Dataset<Row>> source) {
    SparkSession session = spark.newSession();
    for (TpchTable<?> table : TpchTables.all()) {
      source.apply(session, table).createOrReplaceTempView(TpchTables.name(table));
    }
    return new SparkTarget(session);
  }

  @Override
  public TimedQueryResult query(String sql) {
    long start = System.nanoTime();
    Dataset<Row> query = session.sql(sql);
    query.queryExecution().executedPlan();
    Duration planning = Duration.ofNanos(System.nanoTime() - start);
    List<Row> rows = collect(query);
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    return new TimedQueryResult(
        rows.stream()
            .map(row -> IntStream.range(0, row.size()).mapToObj(row::get).toList())
            .toList(),
        took,
        planning);
  }

  /**
   * Runs a query and returns its plan, which adaptive query execution finalizes only at run time.
   */
  String finalPlan(String sql) {
    Dataset<Row> query = session.sql(sql);
    collect(query);
    return query.queryExecution().executedPlan().toString();
  }

  private List<Row> collect(Dataset<Row> query) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    ended
        .orTimeout(QUERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .exceptionally(
            late -> {
              session.sparkContext().cancelAllJobs();
              return null;
            });
    try {
      return query.collectAsList();
    } finally {
      ended.complete(null);
    }
  }
}
