package io.arrowraft.e2e.load;

import static io.arrowraft.e2e.load.SqlWorkers.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.load.ListTransaction.Append;
import io.arrowraft.e2e.load.ListTransaction.Kind;
import io.arrowraft.e2e.load.ListTransaction.Outcome;
import io.arrowraft.e2e.load.ListTransaction.Read;
import io.arrowraft.e2e.load.ListTransaction.Step;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Jepsen's list-append workload in SQL. Each row holds a list. Transactions append unique elements
 * to a few lists and read others: by primary key, through an index, with a lock, or from a stale
 * snapshot. {@link ListAppendChecker} checks their history.
 */
public final class ListAppendLoad {
  /** The tables, over which the lists are spread so that transactions span regions. */
  public static final List<String> TABLES = List.of("lists.t0", "lists.t1", "lists.t2");

  private static final int WORKERS_PER_SERVER = 8;
  private static final int ACTIVE_LISTS = 120;

  /** A full list is replaced by a new one, which keeps the reads small. */
  private static final int LIST_LENGTH_MAX = 24;

  private final SqlWorkers workers;
  private final Queue<ListTransaction> history = new ConcurrentLinkedQueue<>();

  /** For each active list, the number of appends to it and to the lists that it has replaced. */
  private final AtomicLongArray appends = new AtomicLongArray(ACTIVE_LISTS);

  /** Creates the tables. */
  public ListAppendLoad(SqlWorkers workers) throws SQLException {
    this.workers = workers;
    try (Connection connection = workers.connect(0)) {
      execute(connection, "CREATE DATABASE lists");
      for (String table : TABLES) {
        execute(
            connection,
            "CREATE TABLE %s (id BIGINT PRIMARY KEY, alias BIGINT, n INT, elements TEXT, KEY (alias))"
                .formatted(table));
      }
    }
  }

  public void start() {
    workers.start(WORKERS_PER_SERVER, this::runTransaction);
  }

  private void runTransaction(Connection connection) throws SQLException {
    int choice = ThreadLocalRandom.current().nextInt(100);
    Kind kind = choice < 50 ? Kind.POINT_READ : choice < 54 ? Kind.STALE : Kind.PESSIMISTIC;
    boolean autocommit = kind == Kind.POINT_READ || choice >= 72;
    List<Step> steps = new ArrayList<>();
    long invoked = System.nanoTime();
    Outcome outcome = Outcome.FAILED;
    boolean committing = autocommit;
    try {
      if (kind == Kind.POINT_READ) {
        read(connection, steps, "id", false);
      } else if (autocommit) {
        append(connection, steps);
      } else {
        runSteps(connection, kind, steps);
        committing = true;
        execute(connection, "COMMIT");
      }
      outcome = Outcome.COMMITTED;
    } catch (SQLException failure) {
      if (committing && SqlWorkers.isConnectionFailure(failure)) {
        outcome = Outcome.UNKNOWN;
      }
      throw failure;
    } finally {
      history.add(new ListTransaction(kind, invoked, System.nanoTime(), outcome, steps));
    }
  }

  private void runSteps(Connection connection, Kind kind, List<Step> steps) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    boolean stale = kind == Kind.STALE;
    if (stale) {
      execute(connection, "SET arrowraft_max_staleness = 10", "START TRANSACTION READ ONLY");
    } else {
      execute(connection, "BEGIN");
    }
    try {
      for (int left = random.nextInt(2, 5); left > 0; left--) {
        switch (random.nextInt(stale ? 2 : 5)) {
          case 0 -> read(connection, steps, "id", false);
          case 1 -> read(connection, steps, "alias", false);
          case 2 -> read(connection, steps, "id", true);
          default -> append(connection, steps);
        }
      }
    } finally {
      if (stale) {
        execute(connection, "SET arrowraft_max_staleness = 0");
      }
    }
  }

  private void append(Connection connection, List<Step> steps) throws SQLException {
    int slot = chooseSlot(steps);
    long count = appends.getAndIncrement(slot);
    Append append = new Append(key(slot, count), (int) (count % LIST_LENGTH_MAX));
    steps.add(append);
    try (PreparedStatement statement =
        connection.prepareStatement(
            "INSERT INTO %s (id, alias, n, elements) VALUES (?, ?, 1, ?)".formatted(table(slot))
                + " ON DUPLICATE KEY UPDATE n = n + 1, elements = CONCAT(elements, ',', VALUES(elements))")) {
      statement.setLong(1, append.key());
      statement.setLong(2, append.key());
      statement.setString(3, Integer.toString(append.element()));
      statement.execute();
    }
  }

  private void read(Connection connection, List<Step> steps, String column, boolean locking)
      throws SQLException {
    int slot = chooseSlot(steps);
    long key = key(slot, appends.get(slot));
    try (PreparedStatement statement =
        connection.prepareStatement(
            "SELECT elements FROM %s WHERE %s = ?%s"
                .formatted(table(slot), column, locking ? " FOR UPDATE" : ""))) {
      statement.setLong(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        steps.add(new Read(key, rows.next() ? parse(rows.getString(1)) : List.of(), locking));
        assertThat(rows.next()).as("a second row for list %d", key).isFalse();
      }
    }
  }

  /** Often repeats the previous list, so that a transaction reads its own writes. */
  private static int chooseSlot(List<Step> steps) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return steps.isEmpty() || random.nextInt(4) > 0
        ? random.nextInt(ACTIVE_LISTS)
        : (int) (steps.get(steps.size() - 1).key() % ACTIVE_LISTS);
  }

  private static long key(int slot, long appendCount) {
    return appendCount / LIST_LENGTH_MAX * ACTIVE_LISTS + slot;
  }

  private static String table(int slot) {
    return TABLES.get(slot % TABLES.size());
  }

  private static List<Integer> parse(String elements) {
    return Arrays.stream(elements.split(",", -1)).map(Integer::valueOf).toList();
  }

  /**
   * Checks the history. The workers must have stopped.
   *
   * @return the number of transactions with an unknown outcome that took effect
   */
  public long verify() throws SQLException {
    Map<Long, List<Integer>> lists = new HashMap<>();
    try (Connection connection = workers.connect(0);
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN");
      for (String table : TABLES) {
        try (ResultSet rows = statement.executeQuery("SELECT id, elements FROM " + table)) {
          while (rows.next()) {
            lists.put(rows.getLong(1), parse(rows.getString(2)));
          }
        }
      }
    }
    ListAppendChecker checker = new ListAppendChecker(List.copyOf(history), lists);
    assertThat(checker.anomalies()).isEmpty();
    return checker.unknownThatTookEffect();
  }
}
