package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.testing.TestSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random statements on a few rows from several sessions. */
final class ConcurrentWritesIT extends WriteFixture {
  private static final int SESSIONS = 4;
  private static final int ROUNDS = Integer.getInteger("writes.rounds", 24);
  private static final long SEED = Long.getLong("writes.seed", 1);
  private static final Set<SqlError> EXPECTED =
      Set.of(
          SqlError.DUPLICATE_KEY,
          SqlError.NO_REFERENCED_ROW,
          SqlError.ROW_IS_REFERENCED,
          SqlError.DEADLOCK);

  private static final List<String> STATEMENTS =
      List.of(
          "INSERT IGNORE INTO p VALUES (%d, %d)",
          "INSERT IGNORE INTO p VALUES (%d, %d)",
          "REPLACE INTO p VALUES (%d, %d)",
          "DELETE FROM p WHERE id = %d",
          "UPDATE p SET id = %d WHERE id = %d",
          "UPDATE p SET code = %d WHERE id = %d",
          "INSERT INTO c VALUES (%d, %d) ON DUPLICATE KEY UPDATE pid = VALUES(pid)",
          "INSERT INTO c VALUES (%d, %d)",
          "UPDATE c SET id = %d WHERE id = %d",
          "REPLACE INTO g VALUES (%d, %d, NULL)",
          "REPLACE INTO g VALUES (%d, NULL, %d)",
          "DELETE FROM g WHERE id <> %d");

  private static final String ORPHANS =
      """
      SELECT 'c', c.id FROM c LEFT JOIN p ON pid = p.id WHERE p.id IS NULL UNION ALL
      SELECT 'g.cid', g.id FROM g LEFT JOIN c ON cid = c.id WHERE cid IS NOT NULL AND c.id IS NULL UNION ALL
      SELECT 'g.code', g.id FROM g LEFT JOIN p ON g.code = p.code WHERE g.code IS NOT NULL AND p.id IS NULL""";

  @Test
  void noSnapshotContainsAnOrphan() throws Exception {
    checkForeignKeys(ROUNDS);
  }

  @Test
  @Tag("nightly")
  void noSnapshotContainsAnOrphanInALongRun() throws Exception {
    checkForeignKeys(20 * ROUNDS);
  }

  private void checkForeignKeys(int rounds) throws Exception {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY, code INT UNIQUE)",
        "CREATE TABLE c (id INT PRIMARY KEY, pid INT NOT NULL, FOREIGN KEY (pid) REFERENCES p (id) ON DELETE CASCADE ON UPDATE CASCADE)",
        "CREATE TABLE g (id INT PRIMARY KEY, cid INT, code INT, FOREIGN KEY (cid) REFERENCES c (id) ON DELETE SET NULL ON UPDATE CASCADE, FOREIGN KEY (code) REFERENCES p (code))");
    AtomicInteger childrenSeen = new AtomicInteger();
    concurrently(
        rounds,
        (session, random) -> {
          boolean explicit = random.nextBoolean();
          session.run(explicit ? "BEGIN" : "COMMIT");
          for (int i = 0; i < 3; i++) {
            String statement = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
            try {
              session.run(statement.formatted(random.nextInt(3), random.nextInt(3)));
            } catch (SqlException failure) {
              if (!EXPECTED.contains(failure.error())) {
                throw failure;
              }
            }
          }
          session.run(random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
          assertThat(session.rows(ORPHANS)).as("orphans with seed %d", SEED).isEmpty();
          childrenSeen.addAndGet(session.rows("SELECT id FROM c").size());
        });
    assertThat(childrenSeen.get()).isPositive();
  }

  @Test
  void eachKeyIsInsertedOnceAndThenFoundByEverySession() throws Exception {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, n INT, KEY (n))");
    AtomicInteger inserted = new AtomicInteger();
    AtomicInteger attempts = new AtomicInteger();
    concurrently(
        ROUNDS,
        (session, random) -> {
          int id = attempts.getAndIncrement() / SESSIONS;
          boolean explicit = random.nextInt(3) == 0;
          session.run(explicit ? "BEGIN" : "COMMIT");
          try {
            session.run("INSERT INTO t VALUES (%d, %d, 0)".formatted(id, id));
            inserted.incrementAndGet();
          } catch (SqlException failure) {
            assertThat(failure.error()).isEqualTo(SqlError.DUPLICATE_KEY);
          }
          session.run("COMMIT");
          assertThat(session.rows("SELECT u FROM t WHERE id = " + id)).containsExactly("" + id);
        });
    assertThat(inserted).hasValue(ROUNDS);
    assertRows("SELECT count(*) FROM t WHERE n = 0", "" + ROUNDS);
  }

  @Test
  void upsertsAndUpdatesLoseNoIncrement() throws Exception {
    sql.run("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, u INT UNIQUE, n INT)");
    AtomicInteger increments = new AtomicInteger();
    concurrently(
        ROUNDS / 3,
        (session, random) -> {
          session.run(
              "INSERT INTO t (u, n) VALUES (%d, 1), (%d, 1) ON DUPLICATE KEY UPDATE n = n + 1"
                  .formatted(random.nextInt(4), random.nextInt(4)));
          long updated =
              session.run("UPDATE t SET n = n + 1 WHERE u >= " + random.nextInt(4)).affectedRows();
          increments.addAndGet(2 + (int) updated);
        });
    assertRows("SELECT sum(n), count(*) - count(DISTINCT u) FROM t", increments + "|0");
  }

  @Test
  void insertsThatReadTheirTargetLoseNoIncrement() throws Exception {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 0)");
    List<String> increments =
        List.of(
            "REPLACE INTO t SELECT id, n + 1 FROM t",
            "INSERT INTO t SELECT id, n + 1 FROM t ON DUPLICATE KEY UPDATE n = VALUES(n)",
            "INSERT INTO t VALUES (1, 0) ON DUPLICATE KEY UPDATE n = (SELECT max(n) + 1 FROM t)");
    concurrently(ROUNDS / 3, (session, random) -> session.run(increments.get(random.nextInt(3))));
    assertRows("SELECT n FROM t", Integer.toString(SESSIONS * (ROUNDS / 3)));
  }

  @Test
  void archivingNeitherLosesNorRepeatsAnAmount() throws Exception {
    sql.run("CREATE TABLE k (id INT PRIMARY KEY, v INT)", "CREATE TABLE archive (v INT)");
    concurrently(
        ROUNDS / 3,
        (session, random) -> {
          session.run(
              "INSERT INTO k VALUES (%d, 1) ON DUPLICATE KEY UPDATE v = v + 1"
                  .formatted(random.nextInt(3)));
          try {
            session.run("BEGIN", "INSERT INTO archive SELECT v FROM k", "DELETE FROM k", "COMMIT");
          } catch (SqlException failure) {
            assertThat(failure.error()).isEqualTo(SqlError.DEADLOCK);
          }
        });
    assertRows(
        "SELECT sum(v) FROM (SELECT v FROM k UNION ALL SELECT v FROM archive) AS amounts",
        Integer.toString(SESSIONS * (ROUNDS / 3)));
  }

  private void concurrently(int rounds, BiConsumer<TestSession, Random> round) throws Exception {
    List<Callable<Void>> workers = new ArrayList<>();
    for (int i = 0; i < SESSIONS; i++) {
      Random random = new Random(SEED * SESSIONS + i);
      workers.add(
          () -> {
            try (TestSession session = sql.another()) {
              for (int done = 0; done < rounds; done++) {
                round.accept(session, random);
              }
            }
            return null;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
    try {
      for (Future<Void> worker : threads.invokeAll(workers)) {
        worker.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
