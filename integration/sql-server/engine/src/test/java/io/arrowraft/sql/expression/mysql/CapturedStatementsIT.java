package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.ReferenceServer;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Replays the statements that real clients sent to MySQL 8.4, on our engine and on MariaDB.
 *
 * <p>{@code statements.jsonl} has one statement of each form, in the order in which the clients
 * first sent them. If MariaDB lacks the syntax of a statement, the field {@code mariadb} has an
 * equivalent. The field {@code kind} determines what must be equal, besides the error number.
 * Statements of the kind {@code seed} were not captured: they replace repeated statements.
 */
class CapturedStatementsIT {
  private static final double AGREEING_SHARE_MIN = 0.98;

  /** The clients that used each database, in order. */
  private static final Map<String, List<String>> DATABASES =
      new TreeMap<>(
          Map.of(
              "sbtest", List.of("sysbench"),
              "todo", List.of("godriver", "cli"),
              "sa", List.of("sqlalchemy", "pandas"),
              "django", List.of("django"),
              "hib", List.of("hibernate", "connectorj"),
              "tpcc", List.of("tpcc")));

  private record Captured(int line, String client, String kind, String sql, String mariadbSql) {
    boolean agrees(ComparedOutcome ours, ComparedOutcome theirs) {
      boolean sameError = ours.error() == theirs.error();
      return switch (kind) {
        case "query", "dml", "seed" ->
            ours.agreesWith(theirs, sql.toUpperCase(Locale.ROOT).matches("(?s).*ORDER BY [^)]*"));
        // The two servers describe types differently, and draw different random numbers.
        case "metadata", "random" -> sameError && ours.rows().size() == theirs.rows().size();
        default -> sameError;
      };
    }
  }

  /** The details of each difference, by its entry in {@code replay-exceptions.txt}. */
  private final Map<String, String> differences = new ConcurrentSkipListMap<>();

  private final AtomicInteger queriesWithRows = new AtomicInteger();

  @Test
  void agreesWithMariaDbExceptForTheListedStatements() throws Exception {
    ReferenceServer server = ReferenceServer.mariaDb();
    List<Captured> statements = read();
    List<Callable<Void>> replays = new ArrayList<>();
    for (String database : DATABASES.keySet()) {
      replays.add(() -> replay(server, database, statements));
    }
    // Schema changes mostly wait for leases, so the databases are replayed concurrently.
    ExecutorService threads = Executors.newFixedThreadPool(replays.size());
    try {
      for (Future<Void> replay : threads.invokeAll(replays)) {
        replay.get();
      }
    } finally {
      threads.shutdownNow();
    }

    long total = statements.stream().filter(captured -> !captured.kind().equals("seed")).count();
    List<String> differing =
        differences.keySet().stream().filter(key -> Character.isDigit(key.charAt(0))).toList();
    long rejected = differing.stream().filter(key -> key.endsWith("rejected")).count();
    LoggerFactory.getLogger(getClass())
        .warn(
            "Of {} captured statements, {} were accepted and {} agreed; {} queries returned rows",
            total,
            total - rejected,
            total - differing.size(),
            queriesWithRows);
    List<String> failures = compareWithListedExceptions();
    if (!failures.isEmpty()) {
      LoggerFactory.getLogger(getClass()).error("Differences:\n{}", String.join("\n", failures));
      throw new AssertionError(String.join("\n", failures));
    }
    assertThat(1 - (double) differing.size() / total).isGreaterThanOrEqualTo(AGREEING_SHARE_MIN);
  }

  private List<String> compareWithListedExceptions() throws IOException {
    Map<String, String> unlisted = new TreeMap<>(differences);
    List<String> failures = new ArrayList<>();
    for (String line : MySqlExpressionsIT.lines("replay-exceptions.txt")) {
      if (unlisted.remove(line.substring(0, line.indexOf(':'))) == null) {
        failures.add("No longer an exception: " + line);
      }
    }
    unlisted.forEach((key, details) -> failures.add(key + ": " + details));
    return failures;
  }

  private static List<Captured> read() throws IOException {
    ObjectMapper json = new ObjectMapper();
    List<Captured> statements = new ArrayList<>();
    for (String line : MySqlExpressionsIT.lines("statements.jsonl")) {
      JsonNode fields = json.readTree(line);
      String sql = fields.get("statement").asText();
      statements.add(
          new Captured(
              statements.size() + 1,
              fields.get("client").asText(),
              fields.get("kind").asText(),
              sql,
              fields.path("mariadb").asText(sql)));
    }
    return statements;
  }

  private Void replay(ReferenceServer server, String database, List<Captured> statements)
      throws SQLException {
    try (TestSession admin = SqlFixture.session()) {
      admin.run("CREATE DATABASE " + database);
    }
    for (String client : DATABASES.get(database)) {
      try (TestSession ours = SqlFixture.session(SqlFixture.engine(), Dialect.MYSQL, database);
          Connection theirs = server.connect(database)) {
        for (Captured captured : statements) {
          if (captured.client().equals(client)) {
            compare("" + captured.line(), captured, ours, theirs);
          }
        }
        compare(client, new Captured(0, client, "session", "COMMIT", "COMMIT"), ours, theirs);
      }
      compareTables(server, database);
    }
    return null;
  }

  private void compareTables(ReferenceServer server, String database) throws SQLException {
    try (TestSession ours = SqlFixture.session(SqlFixture.engine(), Dialect.MYSQL, database);
        Connection theirs = server.connect(database)) {
      for (List<Object> table : ComparedOutcome.of(theirs, "SHOW TABLES").rows()) {
        String sql = "SELECT * FROM `" + table.get(0) + "`";
        compare(database + "." + table.get(0), new Captured(0, "", "dml", sql, sql), ours, theirs);
      }
    }
  }

  private void compare(String name, Captured captured, TestSession ours, Connection theirs) {
    ComparedOutcome actual = ComparedOutcome.of(ours.session(), captured.sql());
    ComparedOutcome expected = ComparedOutcome.of(theirs, captured.mariadbSql());
    if (captured.kind().equals("query") && !actual.rows().isEmpty()) {
      queriesWithRows.incrementAndGet();
    }
    // A syntax error on both sides is not an agreement, because MySQL accepted the statement.
    if (!captured.agrees(actual, expected) || actual.error() == SqlError.SYNTAX.number()) {
      differences.put(
          name + (actual.failed() ? " rejected" : " differs"),
          "%.300s%n    ours:    %s%n    MariaDB: %s".formatted(captured.sql(), actual, expected));
    }
  }
}
