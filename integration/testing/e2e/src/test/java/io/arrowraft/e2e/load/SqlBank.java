package io.arrowraft.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Transfers money through several SQL servers with Connector/J. Each transfer also inserts a row
 * into a journal, from which {@link #verify} recomputes the balances.
 */
public final class SqlBank {
  private static final int ACCOUNTS = 200;
  private static final long OPENING_BALANCE = 1_000;
  private static final int TRANSFERS_PER_AUDIT = 10;

  private final SqlWorkers workers;
  private final AtomicLong ids = new AtomicLong();
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Long> unknown = ConcurrentHashMap.newKeySet();

  /** Creates the tables. */
  public SqlBank(SqlWorkers workers) throws SQLException {
    this.workers = workers;
    try (Connection connection = workers.connect(0)) {
      SqlWorkers.execute(
          connection,
          "CREATE DATABASE bank",
          "CREATE TABLE bank.accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL, KEY (balance))",
          "CREATE TABLE bank.journal (id BIGINT PRIMARY KEY, payer INT, payee INT, amount INT)",
          IntStream.range(0, ACCOUNTS)
              .mapToObj(id -> "(" + id + ", " + OPENING_BALANCE + ")")
              .collect(Collectors.joining(", ", "INSERT INTO bank.accounts VALUES ", "")));
    }
  }

  public SqlBank start(int threadsPerServer) {
    workers.start(threadsPerServer, this::transfer);
    return this;
  }

  private void transfer(Connection connection) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long id = ids.incrementAndGet();
    int payer = random.nextInt(ACCOUNTS);
    int payee = random.nextInt(ACCOUNTS);
    int amount = random.nextInt(1, 50);
    SqlWorkers.execute(connection, "BEGIN");
    if (id % TRANSFERS_PER_AUDIT == 0) {
      assertThat(column(connection, "SELECT sum(balance) FROM bank.accounts"))
          .containsExactly(ACCOUNTS * OPENING_BALANCE);
    }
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
      SqlWorkers.execute(connection, "COMMIT");
      acknowledged.add(id);
    } catch (SQLException failure) {
      if (SqlWorkers.isConnectionFailure(failure)) {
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

  /** Stops the workers, and checks the journal and the balances through every server. */
  public void verify() throws SQLException {
    workers.stop();
    for (int server = 0; server < workers.servers(); server++) {
      try (Connection connection = workers.connect(server)) {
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
}
