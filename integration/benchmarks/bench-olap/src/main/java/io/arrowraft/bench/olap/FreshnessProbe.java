package io.arrowraft.bench.olap;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures what Spark sees while transactions run. A probe reads the number of committed orders
 * from the database, and then repeats a Spark query until that includes these orders.
 */
final class FreshnessProbe {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String ORDERS = "SELECT sum(d_next_o_id) FROM district";

  /** The second column is consistency condition 1 of TPC-C, which is zero in every snapshot. */
  private static final String STATE =
      "SELECT sum(d_next_o_id), sum(d_ytd) - (SELECT sum(w_ytd) FROM warehouse) FROM district";

  private final List<Duration> delays = new ArrayList<>();
  private int stale;
  private int inconsistent;

  void probe(Connection database, SqlTarget spark) throws SQLException {
    long committed;
    try (Statement statement = database.createStatement();
        ResultSet orders = statement.executeQuery(ORDERS)) {
      orders.next();
      committed = orders.getLong(1);
    }
    TimedQueryResult state = spark.query(STATE);
    inconsistent += ((BigDecimal) state.rows().get(0).get(1)).signum() == 0 ? 0 : 1;
    stale += orders(state) < committed ? 1 : 0;
    Duration delay = state.elapsed();
    while (orders(state) < committed) {
      if (delay.compareTo(TIMEOUT) > 0) {
        throw new IllegalStateException("Spark does not see committed orders after " + TIMEOUT);
      }
      state = spark.query(STATE);
      delay = delay.plus(state.elapsed());
    }
    delays.add(delay);
  }

  private static long orders(TimedQueryResult state) {
    return ((Number) state.rows().get(0).get(0)).longValue();
  }

  /** Returns whether each probe saw a consistent snapshot with all earlier commits. */
  boolean isExact() {
    return stale == 0 && inconsistent == 0;
  }

  String staleReads() {
    return stale + " of " + delays.size();
  }

  String inconsistentReads() {
    return inconsistent + " of " + delays.size();
  }

  /** Returns the median and the maximum time until Spark returned the committed orders. */
  String delayMillis() {
    long[] sorted = delays.stream().mapToLong(Duration::toMillis).sorted().toArray();
    return sorted[sorted.length / 2] + ", " + sorted[sorted.length - 1];
  }
}
