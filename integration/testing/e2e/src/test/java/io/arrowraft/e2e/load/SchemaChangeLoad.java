package io.arrowraft.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Changes the tables of {@link ListAppendLoad} while it runs. Each table is changed through another
 * SQL server, and each new index is compared with the rows.
 */
public final class SchemaChangeLoad {
  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final String CHECK = "CHECK TABLE %s";
  private static final List<String> CYCLE =
      List.of(
          "ALTER TABLE %s ADD INDEX by_n (n)",
          "ALTER TABLE %s ADD COLUMN extra INT NOT NULL DEFAULT 7 AFTER id",
          CHECK,
          "ALTER TABLE %s MODIFY extra BIGINT NOT NULL DEFAULT 8",
          "ALTER TABLE %s DROP INDEX by_n",
          "ALTER TABLE %s DROP COLUMN extra");

  /** A duplicate column or index, or a missing one: an interrupted attempt has taken effect. */
  private static final Set<Integer> ALREADY_APPLIED = Set.of(1060, 1061, 1091);

  private final SqlWorkers workers;
  private final AtomicInteger tables = new AtomicInteger();
  private final ThreadLocal<String> table =
      ThreadLocal.withInitial(() -> ListAppendLoad.TABLES.get(tables.getAndIncrement()));
  private final ThreadLocal<Integer> step = ThreadLocal.withInitial(() -> 0);
  private final AtomicInteger changes = new AtomicInteger();

  /** Uses workers that have at most one server for each table. */
  public SchemaChangeLoad(SqlWorkers workers) {
    this.workers = workers;
  }

  public void start() {
    workers.start(1, this::runStep);
  }

  private void runStep(Connection connection) throws SQLException {
    String statement = CYCLE.get(step.get() % CYCLE.size());
    try {
      if (statement.equals(CHECK)) {
        check(connection, table.get());
      } else {
        SqlWorkers.execute(connection, statement.formatted(table.get()));
        changes.incrementAndGet();
      }
    } catch (SQLException failure) {
      if (!ALREADY_APPLIED.contains(failure.getErrorCode())) {
        throw failure;
      }
    }
    step.set(step.get() + 1);
    workers.awaitStop(INTERVAL);
  }

  private static void check(Connection connection, String table) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(CHECK.formatted(table))) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.getString("Msg_text")).as("the check of %s", table).isEqualTo("OK");
    }
  }

  /**
   * Compares all indexes with the rows.
   *
   * @return the number of acknowledged schema changes
   */
  public int verify() throws SQLException {
    try (Connection connection = workers.connect(0)) {
      for (String each : ListAppendLoad.TABLES) {
        check(connection, each);
      }
    }
    return changes.get();
  }
}
