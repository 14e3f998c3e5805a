package io.arrowraft.sql.execute.local;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Opens sessions whose queries run in the local executor, and measures what they read. */
final class LocalSessions {
  private static final int ROWS_PER_INSERT = 500;

  /** The result and the cost of a query. */
  record Measured(List<String> rows, long rowsRead, long roundTrips) {}

  private LocalSessions() {}

  static TestSession open() {
    return local(SqlFixture.session());
  }

  static TestSession open(Dialect dialect, String namespace) {
    return local(SqlFixture.session(SqlFixture.engine(), dialect, namespace));
  }

  static TestSession local(TestSession session) {
    session.run("SET arrowraft_route = 'local'");
    return session;
  }

  /** Returns statements that insert rows 1 to {@code count}, whose values are given as SQL. */
  static String[] inserts(String table, int count, IntFunction<String> values) {
    List<String> statements = new ArrayList<>();
    for (int first = 1; first <= count; first += ROWS_PER_INSERT) {
      statements.add(
          IntStream.range(first, Math.min(count + 1, first + ROWS_PER_INSERT))
              .mapToObj(values)
              .collect(Collectors.joining("), (", "INSERT INTO " + table + " VALUES (", ")")));
    }
    return statements.toArray(String[]::new);
  }

  static Measured measure(TestSession session, String sql) {
    long rowsRead = count(session, "rows_read");
    long roundTrips = count(session, "round_trips");
    List<String> rows = session.rows(sql);
    return new Measured(
        rows, count(session, "rows_read") - rowsRead, count(session, "round_trips") - roundTrips);
  }

  static long count(TestSession session, String name) {
    var meters = session.engine().context().meters();
    return (long) meters.get("arrowraft_sql_local_" + name + "_total").counter().count();
  }

  static String explain(TestSession session, String sql) {
    return String.join("\n", session.rows("EXPLAIN " + sql));
  }
}
