package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Transfers money through several SQL servers with Connector/J. Each transfer also inserts a row
 * into a journal, from which {@link #verify} recomputes the balances.
 */
public final class SqlBank implements AutoCloseable {
  private static final int ACCOUNTS = 200;
  private static final long OPENING_BALANCE = 1_000;
  private static final int WORKERS_PER_SERVER = 3;

  /** Deadlock, lock timeout, NOWAIT and an unavailable cluster. */
  private static final Set<Integer> RETRYABLE = Set.of(1213, 1205, 3572, 1297);

  private final int[] ports;
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLongArray commits;
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Long> unknown = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> workers = new ArrayList<>();
  private volatile boolean stopping;

  /** Creates the tables and starts the transfers. */
  public SqlBank(int... ports) throws SQLException {
    this.ports = ports.clone();
    this.commits = new AtomicLongArray(ports.length);
    try (Connection connection = connect(0);
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE DATABASE bank");
      sql.execute(
          "CREATE TABLE bank.accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL, KEY (balance))");
      sql.execute(
          "CREATE TABLE bank.journal (id BIGINT PRIMARY KEY, payer INT, payee INT, amount INT)");
      sql.execute(
          IntStream.range(0, ACCOUNTS)
              .mapToObj(id -> "(" + id + ", " + OPENING_BALANCE + ")")
              .collect(Collectors.joining(", ", "INSERT INTO bank.accounts VALUES ", "")));
      connection.commit();
    }
    for (int worker = 0; worker < ports.length * WORKERS_PER_SERVER; worker++) {
      int server = worker % ports.length;
      workers.add(threads.submit(() -> work(server)));
    }
  }

  private Connection connect(int server) throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:mysql://127.0.0.1:"
                + ports[server]
                + "/?socketTimeout=120000&useServerPrepStmts="
                + (server % 2 == 0),
            "root",
            "");
    connection.setAutoCommit(false);
    return connection;
  }

  public long commits(int server) throws InterruptedException, ExecutionException {
    for (Future<?> worker : workers) {
      if (worker.isDone()) {
        worker.get();
      }
    }
    return commits.get(server);
  }

  private Void work(int server) throws SQLException, InterruptedException {
    while (!stopping) {
      try (Connection connection = connect(server)) {
        while (!stopping) {
          transfer(connection);
          if (commits.incrementAndGet(server) % 10 == 0) {
            assertThat(column(connection, "SELECT sum(balance) FROM bank.accounts"))
                .containsExactly(ACCOUNTS * OPENING_BALANCE);
            connection.commit();
          }
        }
      } catch (SQLException failure) {
        if (!isConnectionFailure(failure) && !RETRYABLE.contains(failure.getErrorCode())) {
          throw failure;
        }
        Thread.sleep(100);
      }
    }
    return null;
  }

  /** Also true for a commit whose outcome the server reports as unknown. */
  private static boolean isConnectionFailure(SQLException failure) {
    return String.valueOf(failure.getSQLState()).startsWith("08");
  }

  private void transfer(Connection connection) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long id = ids.incrementAndGet();
    int payer = random.nextInt(ACCOUNTS);
    int payee = random.nextInt(ACCOUNTS);
    int amount = random.nextInt(1, 50);
    // One side is a read followed by a write, which loses updates unless the read locks the row.
    long balance =
        column(
                connection,
                "SELECT balance FROM bank.accounts WHERE id = " + payer + " FOR UPDATE NOWAIT")
            .get(0);
    update(
        connection, "UPDATE bank.accounts SET balance = ? WHERE id = ?", balance - amount, payer);
    update(
        connection, "UPDATE bank.accounts SET balance = balance + ? WHERE id = ?", amount, payee);
    update(connection, "INSERT INTO bank.journal VALUES (?, ?, ?, ?)", id, payer, payee, amount);
    try {
      connection.commit();
      acknowledged.add(id);
    } catch (SQLException failure) {
      if (isConnectionFailure(failure)) {
        unknown.add(id);
      }
      throw failure;
    }
  }

  private static void update(Connection connection, String sql, long... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setLong(i + 1, values[i]);
      }
      assertThat(statement.executeUpdate()).as(sql).isOne();
    }
  }

  private static List<Long> column(Connection connection, String query) throws SQLException {
    List<Long> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getLong(1));
      }
    }
    return values;
  }

  /** Stops the transfers, and checks the journal and the balances through every server. */
  public void verify() throws Exception {
    stopping = true;
    for (Future<?> worker : workers) {
      worker.get();
    }
    for (int server = 0; server < ports.length; server++) {
      try (Connection connection = connect(server)) {
        Set<Long> journal = new HashSet<>(column(connection, "SELECT id FROM bank.journal"));
        assertThat(acknowledged)
            .as("acknowledged transfers that are lost")
            .filteredOn(id -> !journal.contains(id))
            .isEmpty();
        journal.removeAll(acknowledged);
        assertThat(journal).as("transfers that committed after an error").isSubsetOf(unknown);
        assertThat(
                column(
                    connection,
                    """
                    SELECT balance
                      + (SELECT coalesce(sum(amount), 0) FROM bank.journal WHERE payer = a.id)
                      - (SELECT coalesce(sum(amount), 0) FROM bank.journal WHERE payee = a.id)
                    FROM bank.accounts a
                    """))
            .hasSize(ACCOUNTS)
            .containsOnly(OPENING_BALANCE);
      }
    }
  }

  @Override
  public void close() {
    stopping = true;
    threads.shutdownNow();
  }
}
