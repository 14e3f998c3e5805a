package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.ReferenceServer;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Compares expressions with MariaDB. The file {@code expressions.txt} describes its format. */
class MySqlExpressionsIT {
  private static final String REJECTED = "error: ";
  private static final String EXPECTED = " => ";

  /** Planning dominates the time of a statement, so one statement has many expressions. */
  private static final int BATCH_SIZE = 20;

  private static final List<String> SETUP =
      List.of(
          """
          CREATE TABLE t (id INT PRIMARY KEY, i INT, big BIGINT, tiny TINYINT, flag TINYINT(1),
            n DECIMAL(10,3), x DOUBLE, f FLOAT, s VARCHAR(30), num VARCHAR(10), b VARBINARY(10),
            d DATE, dt DATETIME(6), ts TIMESTAMP(6) NULL, tm TIME(6), j JSON)\
          """,
          """
          INSERT INTO t VALUES
            (1, 7, 9007199254740993, 100, 1, 2.5, 2.5, 1.1, 'héllo wörld', '012', 'abc', '2024-02-29',
              '2024-02-29 13:14:15.123456', '2024-03-01 00:00:00.000001', '13:14:15.000001',
              '{"a": 1, "b": [1, 2, {"c": "x"}], "s": "text", "z": null}'),
            (2, -7, -5, -100, 0, -2.555, -0.5, -3, '', '-1.5', x'00ff', '2021-01-03',
              '2021-01-03 00:00:01.000001', '1999-12-31 23:59:59.500001', '-100:00:01.500001', '[3, 4]'),
            (3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
              NULL)\
          """);

  private static TestSession ours;
  private static Connection reference;

  private final List<String> failures = new ArrayList<>();

  @BeforeAll
  static void createTable() throws Exception {
    ReferenceServer server = ReferenceServer.mariaDb();
    ours = SqlFixture.session();
    reference = server.connect(ours.namespace());
    for (String sql : SETUP) {
      ours.run(sql);
      assertThat(ComparedOutcome.of(reference, sql).message()).isEmpty();
    }
  }

  @AfterAll
  static void disconnect() throws SQLException {
    if (reference != null) {
      reference.close();
      ours.close();
    }
  }

  @AfterEach
  void reportAllFailures() {
    if (!failures.isEmpty()) {
      LoggerFactory.getLogger(getClass()).error("Differences:\n{}", String.join("\n", failures));
      throw new AssertionError(failures.size() + " failures:\n" + String.join("\n", failures));
    }
  }

  static List<String> lines(String resource) throws IOException {
    try (InputStream in = MySqlExpressionsIT.class.getResourceAsStream("/dialect/" + resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }

  private static String query(String line) {
    return isStatement(line) ? line : "SELECT " + line + " FROM t ORDER BY id";
  }

  private static boolean isStatement(String line) {
    return line.startsWith("SELECT ") || line.startsWith("WITH ");
  }

  private static List<String> compared() throws IOException {
    return lines("expressions.txt").stream()
        .filter(line -> !line.startsWith(REJECTED) && !line.contains(EXPECTED))
        .toList();
  }

  @Test
  void returnsTheValuesThatMariaDbReturns() throws IOException {
    compareInBatches(compared().stream().filter(line -> !isStatement(line)).toList(), BATCH_SIZE);
    compareInBatches(compared().stream().filter(MySqlExpressionsIT::isStatement).toList(), 1);
  }

  /** Spark generates code for the expressions, whereas the server interprets them. */
  @Test
  @Tag("nightly")
  void returnsTheSameValuesOnSpark() throws IOException {
    ours.run("SET arrowraft_route = 'spark'");
    try {
      returnsTheValuesThatMariaDbReturns();
    } finally {
      ours.run("SET arrowraft_route = DEFAULT");
    }
  }

  private void compareInBatches(List<String> lines, int size) {
    for (int start = 0; start < lines.size(); start += size) {
      List<String> batch = lines.subList(start, Math.min(lines.size(), start + size));
      String sql = query(String.join(", ", batch));
      ComparedOutcome actual = ComparedOutcome.of(ours.session(), sql);
      ComparedOutcome expected = ComparedOutcome.of(reference, sql);
      if (size == 1) {
        compare(batch.get(0), actual, expected);
      } else if (actual.failed() || expected.failed()) {
        compareInBatches(batch, 1);
      } else {
        for (int i = 0; i < batch.size(); i++) {
          compare(batch.get(i), actual.column(i), expected.column(i));
        }
      }
    }
  }

  private void compare(String line, ComparedOutcome actual, ComparedOutcome expected) {
    if (actual.failed() || !actual.agreesWith(expected, true)) {
      failures.add(line + "\n    ours:    " + actual + "\n    MariaDB: " + expected);
    }
  }

  @Test
  void rejectsWhatItCannotEvaluateAsMySqlDoes() throws IOException {
    for (String line : lines("expressions.txt")) {
      if (line.startsWith(REJECTED)) {
        ComparedOutcome actual =
            ComparedOutcome.of(ours.session(), query(line.substring(REJECTED.length())));
        if (!actual.failed() || actual.error() == SqlError.INTERNAL.number()) {
          failures.add(line + "\n    ours: " + actual);
        }
      }
    }
  }

  @Test
  void returnsTheListedValuesWhereMariaDbIsNotTheReference() throws IOException {
    for (String line : lines("expressions.txt")) {
      int arrow = line.indexOf(EXPECTED);
      if (arrow >= 0) {
        String actual =
            ComparedOutcome.of(ours.session(), query(line.substring(0, arrow))).firstValue();
        if (!actual.equals(line.substring(arrow + EXPECTED.length()))) {
          failures.add(line + "\n    ours: " + actual);
        }
      }
    }
  }

  @Test
  void convertsAssignedValuesAsMariaDbDoesInStrictMode() throws IOException {
    int id = 100;
    for (String line : lines("assignments.txt")) {
      boolean rejected = line.startsWith(REJECTED);
      String assignment = rejected ? line.substring(REJECTED.length()) : line;
      String insert = "INSERT INTO t SET id = " + ++id + ", " + assignment;
      String select = "SELECT %s FROM t WHERE id = %d".formatted(assignment.split(" ", 2)[0], id);
      ComparedOutcome actual = ComparedOutcome.of(ours.session(), insert);
      if (rejected || actual.failed()) {
        if (!rejected || !actual.failed() || actual.error() == SqlError.INTERNAL.number()) {
          failures.add(line + "\n    ours: " + actual);
        }
      } else {
        compare(line, actual, ComparedOutcome.of(reference, insert));
        compare(
            line,
            ComparedOutcome.of(ours.session(), select),
            ComparedOutcome.of(reference, select));
      }
    }
    String cleanUp = "DELETE FROM t WHERE id > 100";
    compare(
        cleanUp,
        ComparedOutcome.of(ours.session(), cleanUp),
        ComparedOutcome.of(reference, cleanUp));
  }

  @Test
  void classifiesEveryFunctionThatBothSparkAndMariaDbHave() throws IOException {
    Set<String> classified = new TreeSet<>();
    lines("shared-function-names.txt")
        .forEach(line -> classified.addAll(List.of(line.split(" ", -1))));
    FunctionRegistry mysql = DialectRules.of(Dialect.MYSQL).functions();
    for (FunctionIdentifier function :
        list(DialectRules.of(Dialect.SPARK).functions().listFunction())) {
      String name = function.funcName();
      boolean replaced =
          mysql.functionExists(FunctionTable.identifier(FunctionTable.SPARK_PREFIX + name));
      boolean listed = classified.remove(name);
      if (replaced && listed) {
        failures.add(name + " is replaced: remove it from shared-function-names.txt");
      } else if (!replaced && !listed && name.matches("\\w+") && isKnownToMariaDb(name)) {
        failures.add(name + " exists in both: replace it, or add it to shared-function-names.txt");
      }
    }
    classified.forEach(name -> failures.add(name + " is not a function of Spark"));
  }

  private static boolean isKnownToMariaDb(String function) {
    int error = ComparedOutcome.of(reference, "SELECT " + function + "(1)").error();
    return error != SqlError.UNKNOWN_FUNCTION.number();
  }
}
