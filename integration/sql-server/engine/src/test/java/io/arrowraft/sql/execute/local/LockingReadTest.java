package io.arrowraft.sql.execute.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.TestSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which rows {@code FOR UPDATE} locks and returns. */
class LockingReadTest {
  private static final int JOBS = 12;
  private static final int WORKERS = 4;

  private static TestSession first;
  private static TestSession second;

  @BeforeAll
  static void create() {
    first = LocalSessions.open();
    second = first.another();
    first.run(
        "CREATE TABLE jobs (id INT PRIMARY KEY, queue INT, done INT, cost INT, KEY (queue, done))",
        "CREATE TABLE queues (id INT PRIMARY KEY, total INT)");
  }

  @BeforeEach
  void fill() {
    first.run("DELETE FROM jobs", "DELETE FROM queues", "INSERT INTO queues VALUES (0, 0), (1, 0)");
    first.run(LocalSessions.inserts("jobs", JOBS, i -> i + ", " + i % 2 + ", 0, " + (100 - i)));
    first.run("BEGIN");
  }

  @AfterEach
  void rollBack() {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
  }

  @AfterAll
  static void close() {
    first.close();
    second.close();
  }

  /** Returns the ids of the rows that the first session holds. */
  private static List<String> locked(String table) {
    List<String> ids = new ArrayList<>(second.rows("SELECT id FROM " + table));
    ids.removeAll(second.rows("SELECT id FROM " + table + " FOR UPDATE SKIP LOCKED"));
    return ids;
  }

  @Test
  void locksOnlyTheRowsThatRemainAfterFilterSortAndLimit() {
    assertThat(first.rows("SELECT id FROM jobs WHERE id % 3 = 0 ORDER BY cost LIMIT 2 FOR UPDATE"))
        .containsExactly("12", "9");
    assertThat(
            first.rows(
                "SELECT id FROM jobs WHERE id IN (1, 2, 4) ORDER BY cost LIMIT 1 FOR UPDATE"))
        .containsExactly("4");
    assertThat(locked("jobs")).containsExactly("4", "9", "12");
  }

  @Test
  void locksAndReadsAKeyInOneRoundTripEvenIfItIsAbsent() {
    assertThat(LocalSessions.measure(first, "SELECT cost FROM jobs WHERE id = 1 FOR UPDATE"))
        .isEqualTo(new LocalSessions.Measured(List.of("99"), 1, 1));
    assertThat(first.rows("SELECT cost FROM jobs WHERE id = 77 FOR UPDATE")).isEmpty();
    second.fails(SqlError.LOCK_NOT_AVAILABLE, "SELECT * FROM jobs WHERE id = 77 FOR UPDATE NOWAIT");
    second.fails(
        SqlError.LOCK_NOT_AVAILABLE, "SELECT * FROM jobs WHERE cost = 99 FOR UPDATE NOWAIT");
  }

  @Test
  void locksAnAbsentKeyOfAUniqueIndex() {
    first.run("CREATE TABLE users (id INT PRIMARY KEY, name VARCHAR(9) UNIQUE)", "BEGIN");
    assertThat(first.rows("SELECT id FROM users WHERE name = 'ann' FOR UPDATE")).isEmpty();
    first.run("DELETE FROM users WHERE name IN ('bob', 'cy')");
    for (String name : List.of("ann", "cy")) {
      second.fails(
          SqlError.LOCK_NOT_AVAILABLE,
          "SELECT id FROM users WHERE name = '" + name + "' FOR UPDATE NOWAIT");
    }
    second.run("INSERT INTO users VALUES (2, 'dan')");
    first.run("INSERT INTO users VALUES (1, 'ann')");
  }

  @Test
  void onlyOneWorkerFindsAUniqueKeyAbsent() throws Exception {
    first.run("CREATE TABLE tags (id INT PRIMARY KEY, name INT UNIQUE)");
    List<String> created =
        concurrently(
            (worker, sql) -> {
              List<String> own = new ArrayList<>();
              for (int name = 0; name < 5; name++) {
                sql.run("BEGIN");
                if (sql.rows("SELECT id FROM tags WHERE name = " + name + " FOR UPDATE")
                    .isEmpty()) {
                  sql.run("INSERT INTO tags VALUES (%d, %d)".formatted(10 * worker + name, name));
                  own.add(Integer.toString(name));
                }
                sql.run("COMMIT");
              }
              return own;
            });
    assertThat(created).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
  }

  @Test
  void locksTheRowsOfAllJoinedTablesUnlessSomeAreNamed() {
    String join = "SELECT j.id FROM jobs j JOIN queues q ON q.id = j.queue WHERE j.cost = ";
    first.rows(join + "99 FOR UPDATE");
    first.rows(join + "98 FOR UPDATE OF j");
    assertThat(locked("jobs")).containsExactly("1", "2");
    assertThat(locked("queues")).containsExactly("1");
  }

  @Test
  void locksTheInputOfAnAggregateButNotOfASubquery() {
    assertThat(
            first.rows(
                "SELECT sum(cost) FROM jobs WHERE id < 5 AND queue IN (SELECT id FROM queues WHERE id > 0) FOR UPDATE"))
        .containsExactly("196");
    assertThat(locked("jobs")).containsExactly("1", "3");
    assertThat(locked("queues")).isEmpty();
  }

  @Test
  void readsRowsThatWereCommittedAfterTheSnapshot() {
    String query = "SELECT id FROM jobs WHERE queue = 1 AND cost > 96";
    assertThat(first.rows(query)).containsExactly("1", "3");
    second.run("UPDATE jobs SET queue = 1 - queue WHERE id IN (1, 2)");
    assertThat(first.rows(query + " FOR UPDATE")).containsExactly("2", "3");
    assertThat(first.rows(query)).containsExactly("1", "3");
  }

  @Test
  void skipsLockedRowsBeforeItAppliesTheLimitOrAnAggregate() {
    first.rows("SELECT id FROM jobs WHERE id IN (1, 2, 4, 12) FOR UPDATE");
    second.run("BEGIN");
    assertThat(second.rows("SELECT id FROM jobs ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED"))
        .containsExactly("3", "5");
    assertThat(second.rows("SELECT id FROM jobs ORDER BY cost LIMIT 1 FOR UPDATE SKIP LOCKED"))
        .containsExactly("11");
    assertThat(second.rows("SELECT count(*) FROM jobs WHERE id < 7 FOR UPDATE SKIP LOCKED"))
        .containsExactly("3");
    assertThat(first.rows("SELECT id FROM jobs FOR UPDATE SKIP LOCKED"))
        .containsExactly("1", "2", "4", "7", "8", "9", "10", "12");
  }

  @Test
  void appliesTheLockingClauseOfASubquery() {
    first.rows("SELECT (SELECT id FROM jobs WHERE cost = 99 FOR UPDATE)");
    first.rows(
        "SELECT id FROM queues WHERE id + 2 IN (SELECT id FROM jobs WHERE cost = 98 FOR UPDATE)");
    assertThat(locked("jobs")).containsExactly("1", "2");
    assertThat(locked("queues")).isEmpty();
    String next =
        "(SELECT id FROM jobs WHERE done = 0 ORDER BY id LIMIT %d FOR UPDATE SKIP LOCKED)";
    second.run("UPDATE jobs SET done = 1 WHERE id = " + next.formatted(1));
    second.run("UPDATE jobs SET done = 2 WHERE id IN " + next.formatted(2));
    assertThat(second.rows("SELECT id, done FROM jobs WHERE done > 0"))
        .containsExactly("3|1", "4|2", "5|2");
  }

  @Test
  void neverLosesAnUpdateWhicheverPathReadsTheRow() throws Exception {
    List<String> reads =
        List.of(
            "SELECT cost FROM jobs WHERE id = 1 FOR UPDATE",
            "SELECT cost FROM jobs WHERE queue = 1 ORDER BY id LIMIT 1 FOR UPDATE",
            "SELECT max(cost) FROM jobs WHERE id + 0 = 1 FOR UPDATE",
            "SELECT cost FROM queues q JOIN jobs j ON j.id = q.id FOR UPDATE OF j");
    concurrently(
        (worker, sql) -> {
          for (int i = 0; i < 10; i++) {
            sql.run("BEGIN");
            int cost = Integer.parseInt(sql.rows(reads.get(worker)).get(0));
            sql.run("UPDATE jobs SET cost = " + (cost + 1) + " WHERE id = 1", "COMMIT");
            sql.run("UPDATE jobs SET cost = cost + 1 WHERE queue = 1 AND id + 0 < 2");
          }
          return List.of();
        });
    assertThat(second.rows("SELECT cost FROM jobs WHERE id = 1")).containsExactly("179");
  }

  @Test
  void givesEachJobToExactlyOneWorker() throws Exception {
    List<String> taken =
        concurrently(
            (worker, sql) -> {
              String next =
                  "SELECT id FROM jobs WHERE done = 0 ORDER BY id LIMIT 1 FOR UPDATE"
                      + (worker == 0 ? "" : " SKIP LOCKED");
              List<String> own = new ArrayList<>();
              while (true) {
                sql.run("BEGIN");
                List<String> job = sql.rows(next);
                if (job.isEmpty()) {
                  return own;
                }
                sql.run("UPDATE jobs SET done = done + 1 WHERE id = " + job.get(0), "COMMIT");
                own.addAll(job);
              }
            });
    assertThat(taken).hasSize(JOBS).doesNotHaveDuplicates();
    assertThat(second.rows("SELECT DISTINCT done FROM jobs")).containsExactly("1");
  }

  private static List<String> concurrently(BiFunction<Integer, TestSession, List<String>> work)
      throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
    try {
      List<Callable<List<String>>> tasks = new ArrayList<>();
      for (int i = 0; i < WORKERS; i++) {
        int worker = i;
        tasks.add(
            () -> {
              try (TestSession sql = first.another()) {
                return work.apply(worker, sql);
              }
            });
      }
      List<String> results = new ArrayList<>();
      for (Future<List<String>> result : threads.invokeAll(tasks)) {
        results.addAll(result.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }
}
