package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fixes the requests and Raft entries that each shape of statement costs, in a single region. */
class RequestCountsTest {
  /** Lease renewals and other background work add requests to some of the attempts. */
  private static final int ATTEMPTS = 20;

  private static final MeterRegistry METERS = new SimpleMeterRegistry();

  private static TestSession sql;
  private static int nextId = 1;

  @BeforeAll
  static void load() {
    sql = SqlFixture.session();
    ((CompositeMeterRegistry) sql.engine().context().client().calls().environment().meters())
        .add(METERS);
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, k INT, u INT, c INT, KEY (k), UNIQUE KEY (u))");
    sql.run(
        IntStream.rangeClosed(1, 400)
            .mapToObj(id -> "(%1$d, %1$d, %1$d, 0)".formatted(id))
            .collect(Collectors.joining(", ", "INSERT INTO t VALUES ", "")));
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  @ParameterizedTest(name = "{3}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Timestamps, requests to stores, Raft entries, statements.
          0 | 1 | 0 | SELECT c FROM t WHERE id = ?
          0 | 1 | 0 | SELECT id FROM t WHERE u = ? LIMIT 1
          1 | 1 | 0 | SELECT c FROM t WHERE id IN (?, 400)
          1 | 2 | 0 | SELECT id, u FROM t WHERE id = ? OR u = 400
          1 | 1 | 0 | SELECT c FROM t WHERE id BETWEEN ? AND ? + 99
          1 | 2 | 0 | SELECT c FROM t WHERE u = ?
          1 | 2 | 1 | UPDATE t SET c = c + 1 WHERE id = ?
          1 | 2 | 1 | UPDATE t SET k = k + 1 WHERE id = ?
          1 | 4 | 1 | UPDATE t SET u = -u WHERE id = ?
          1 | 3 | 1 | DELETE FROM t WHERE id = ?
          1 | 1 | 1 | INSERT INTO t VALUES (1000 + ?, 0, 1000 + ?, 0)
          1 | 2 | 0 | BEGIN; SELECT c FROM t WHERE id = ?; SELECT k FROM t WHERE id = ?; COMMIT
          2 | 2 | 0 | BEGIN; SELECT c FROM t WHERE id = ? FOR UPDATE; COMMIT
          2 | 3 | 1 | BEGIN; UPDATE t SET c = 1 WHERE id = ?; UPDATE t SET k = 0 WHERE id = 401 - ?; COMMIT
          2 | 3 | 1 | BEGIN; DELETE FROM t WHERE id = ?; INSERT INTO t VALUES (?, 7, ?, 0); COMMIT
          """)
  void statementsCost(long timestamps, long requests, long entries, String statements) {
    long[] least = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long[] before = counts();
      for (String statement : statements.replace("?", String.valueOf(nextId++)).split(";")) {
        if (sql.session().execute(statement) instanceof QueryResult result) {
          assertThat(TestSession.text(result)).isNotEmpty();
        }
      }
      long[] after = counts();
      Arrays.setAll(least, i -> Math.min(least[i], after[i] - before[i]));
    }
    assertThat(least).containsExactly(timestamps, requests, entries);
  }

  private static long[] counts() {
    return new long[] {
      count("arrowraft_client_timestamps_total"),
      count("arrowraft_client_requests_total"),
      SqlFixture.cluster().raftProposals()
    };
  }

  private static long count(String name) {
    return METERS.get(name).counters().stream().mapToLong(counter -> (long) counter.count()).sum();
  }
}
