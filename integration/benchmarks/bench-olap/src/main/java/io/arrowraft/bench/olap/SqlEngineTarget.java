package io.arrowraft.bench.olap;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.tpch.TpchTables;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;

/** The SQL server's engine, in this process like DuckDB, on a cluster of separate processes. */
final class SqlEngineTarget implements SqlTarget, AutoCloseable {
  private final SqlEngine engine;
  private final SqlSession session;

  SqlEngineTarget(String pdAddress, Dialect dialect) {
    engine =
        SqlEngine.start(
            SqlSettings.fixed()
                .with(SqlSettings.PD_ENDPOINTS, List.of(pdAddress))
                // Warnings would interleave with the table of results.
                .with(SqlSettings.SLOW_LOG_THRESHOLD, Duration.ofHours(1)),
            new SimpleMeterRegistry());
    session = engine.open(SqlAccounts.internalUser(), dialect, "benchmark", () -> {});
    session.use(TpchTables.NAMESPACE);
  }

  @Override
  public TimedQueryResult query(String sql) {
    long start = System.nanoTime();
    QueryResult result = (QueryResult) session.execute(sql);
    List<List<Object>> rows = new ArrayList<>();
    try (RowStream stream = result.rows()) {
      for (InternalRow row = stream.next(); row != null; row = stream.next()) {
        List<Object> values = new ArrayList<>();
        for (int column = 0; column < result.columns().size(); column++) {
          DataType type = result.columns().get(column).type();
          values.add(
              row.isNullAt(column)
                  ? null
                  : CatalystTypeConverters.convertToScala(row.get(column, type), type));
        }
        rows.add(values);
      }
    }
    return new TimedQueryResult(rows, Duration.ofNanos(System.nanoTime() - start));
  }

  /** Returns the first line of {@code EXPLAIN}. */
  String route(String sql) {
    return query("EXPLAIN " + sql).rows().get(0).get(0).toString();
  }

  @Override
  public void close() {
    session.close();
    engine.close();
  }
}
