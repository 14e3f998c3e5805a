package io.arrowraft.sql;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which statements of a session with {@code arrowraft_max_staleness} read stale data. */
class StaleReadsTest {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private final TestSession writer = SqlFixture.session();
  private final TestSession reader = writer.another();
  private int value;

  @BeforeEach
  void awaitStaleReads() {
    writer.run(
        "CREATE TABLE t (id INT PRIMARY KEY, v INT)",
        "CREATE TABLE u (id INT PRIMARY KEY, v INT)",
        "INSERT INTO t VALUES (1, 0)",
        "INSERT INTO u VALUES (1, 0)");
    reader.run("SET arrowraft_max_staleness = 60");
    await("a stale read", WAIT_TIMEOUT)
        .until(
            () -> {
              increment();
              try {
                List<String> rows = reader.rows("SELECT v FROM u WHERE id = 1");
                return !rows.isEmpty() && !rows.equals(current());
              } catch (SqlException failure) {
                assertThat(failure.error()).isEqualTo(SqlError.UNKNOWN_TABLE);
                return false;
              }
            });
  }

  @AfterEach
  void close() {
    reader.close();
    writer.close();
  }

  private void increment() {
    value++;
    writer.run("BEGIN", "UPDATE t SET v = " + value, "UPDATE u SET v = " + value, "COMMIT");
  }

  private List<String> current() {
    return List.of(Integer.toString(value));
  }

  @Test
  void writesLockingReadsAndTheirTransactionsReadCurrentData() {
    increment();
    assertThat(reader.rows("SELECT v FROM t WHERE id = 1 FOR UPDATE")).isEqualTo(current());
    increment();
    reader.run("INSERT INTO u SELECT 2, v FROM t", "CREATE TABLE copy AS SELECT v FROM t");
    assertThat(writer.rows("SELECT v FROM u WHERE id = 2")).isEqualTo(current());
    assertThat(writer.rows("SELECT v FROM copy")).isEqualTo(current());
    increment();
    reader.run("BEGIN");
    assertThat(reader.rows("SELECT v FROM t")).isEqualTo(current());
    reader.run("COMMIT", "CREATE TEMPORARY TABLE own (v INT)");
    increment();
    reader.run("INSERT INTO own SELECT v FROM t");
    assertThat(reader.rows("SELECT own.v FROM own JOIN t USING (v)")).isEqualTo(current());
  }

  @Test
  void readOnlyTransactionKeepsOneSnapshotAndItsSchema() {
    reader.run("START TRANSACTION READ ONLY");
    List<String> first = reader.rows("SELECT * FROM t");
    increment();
    writer.run("ALTER TABLE t ADD COLUMN added INT DEFAULT 7", "DROP TABLE u");
    try (TestSession other = writer.another()) {
      other.run("SET arrowraft_max_staleness = 60");
      await("the new column", WAIT_TIMEOUT)
          .until(() -> other.rows("SELECT * FROM t").equals(List.of("1|" + value + "|7")));
    }

    for (String route : List.of("local", "coprocessor")) {
      reader.run("SET arrowraft_route = '" + route + "'");
      assertThat(reader.rows("SELECT * FROM t")).isEqualTo(first);
      assertThat(reader.rows("SELECT * FROM u")).isEqualTo(first);
    }
    reader.run("COMMIT");
    await("a later snapshot", WAIT_TIMEOUT)
        .until(() -> !reader.rows("SELECT * FROM t").equals(first));
  }
}
