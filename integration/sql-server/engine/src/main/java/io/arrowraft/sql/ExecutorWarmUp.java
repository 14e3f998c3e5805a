package io.arrowraft.sql;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs short queries on the first rows of an existing table until the JVM has compiled the path
 * from a session to the stores. It writes and locks nothing.
 */
final class ExecutorWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(ExecutorWarmUp.class);

  /** The warm-up ends after a period in which the compilers were mostly idle. */
  private static final Duration PERIOD = Duration.ofMillis(500);

  private static final Duration IDLE_COMPILATION_MAX = PERIOD.dividedBy(5);
  private static final int TABLES_MAX = 16;
  private static final int GETS_PER_TRANSACTION = 8;

  private final SqlSession session;
  private final Deadline end;

  ExecutorWarmUp(SqlSession session, Duration timeMax) {
    this.session = session;
    this.end = Deadline.after(timeMax, SystemTime.INSTANCE);
  }

  /** Warms up with the first table that has a primary key and a row. A failure only ends it. */
  void run(AsyncClient client) {
    if (isOver()) {
      return;
    }
    try {
      session.execute("SET max_execution_time = 2000");
      Iterator<TableName> tables =
          client.await(client.tables().tables()).stream().limit(TABLES_MAX).iterator();
      boolean done = false;
      while (!done && !isOver() && tables.hasNext()) {
        done = repeatQueries(client.await(client.tables().open(tables.next().toString())).schema());
      }
    } catch (RuntimeException failure) {
      LOG.atWarn()
          .setCause(failure)
          .log("The warm-up ended early, so the first statements will be slower");
    }
  }

  /** Returns false if the table has no primary key or no row. */
  boolean repeatQueries(TableSchema table) {
    List<String> key =
        table.primaryKeyColumns().stream()
            .map(column -> SqlQuoting.identifier(column.name()))
            .toList();
    if (key.isEmpty()) {
      return false;
    }
    String name =
        SqlQuoting.identifier(table.tableName().namespace())
            + "."
            + SqlQuoting.identifier(table.name());
    String columns = String.join(", ", key);
    List<SqlValue> first =
        query(parse("SELECT %s FROM %s ORDER BY %1$s LIMIT 1".formatted(columns, name)), List.of());
    if (first.isEmpty()) {
      return false;
    }
    SqlText get =
        parse("SELECT * FROM %s WHERE %s = ?".formatted(name, String.join(" = ? AND ", key)));
    String page =
        "SELECT * FROM %s WHERE %s >= ? ORDER BY %s LIMIT 20".formatted(name, key.get(0), columns);
    List<SqlText> scans =
        Stream.of(
                page,
                "SELECT count(*), max(%s) FROM (%s) page".formatted(key.get(0), page),
                "SELECT DISTINCT %s FROM (%s) page ORDER BY 1 DESC".formatted(key.get(0), page))
            .map(ExecutorWarmUp::parse)
            .toList();
    long compiled;
    do {
      compiled = compilationMillis();
      Deadline period = Deadline.after(PERIOD, SystemTime.INSTANCE);
      while (!period.isExpired(SystemTime.INSTANCE)) {
        query(get, first);
        session.execute("BEGIN");
        IntStream.range(0, GETS_PER_TRANSACTION).forEach(each -> query(get, first));
        scans.forEach(scan -> query(scan, first.subList(0, 1)));
        session.execute("COMMIT");
      }
    } while (!isOver() && compilationMillis() - compiled > IDLE_COMPILATION_MAX.toMillis());
    return true;
  }

  /** Reads a whole result, and returns the values of its last row. */
  private List<SqlValue> query(SqlText text, List<SqlValue> arguments) {
    QueryResult result = (QueryResult) session.execute(text, arguments);
    List<SqlValue> values = new ArrayList<>();
    try (RowStream rows = result.rows()) {
      for (InternalRow row; (row = rows.next()) != null; ) {
        values.clear();
        for (ResultColumn column : result.columns()) {
          Object value = InternalRow.copyValue(row.get(values.size(), column.type()));
          values.add(new SqlValue(value, column.type()));
        }
      }
    }
    return values;
  }

  private boolean isOver() {
    return end.isExpired(SystemTime.INSTANCE);
  }

  private static long compilationMillis() {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    return compiler == null ? 0 : compiler.getTotalCompilationTime();
  }

  private static SqlText parse(String sql) {
    return SqlText.parse(sql, Dialect.MYSQL);
  }
}
