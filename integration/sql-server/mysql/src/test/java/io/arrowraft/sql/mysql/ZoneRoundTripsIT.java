package io.arrowraft.sql.mysql;

import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;

import io.arrowraft.testkit.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the round trips between zones that each type of statement waits for, and compares them
 * with the table in the manual. A statement with n round trips cannot take less than n times the
 * injected delay, and load only slows it down. So each statement is repeated until it is as fast as
 * the table says.
 */
@Tag("nightly")
class ZoneRoundTripsIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);
  private static final int RUNS_MAX = 20;
  private static final Path GUIDE = SourceTree.resolve("integration/docs/operations/zones.md");

  /** Statements in which {@code #} stands for a number that differs in every run. */
  private record Case(String name, String before, String measured, String after) {
    Case(String name, String measured) {
      this(name, "", measured, "");
    }
  }

  private static final String STALE = "SET arrowraft_max_staleness = 30";
  private static final String CURRENT = "SET arrowraft_max_staleness = 0";
  private static final String POINT = "SELECT v FROM t WHERE id = #";
  private static final String RANGE = "SELECT v FROM t WHERE id BETWEEN # AND # + 10";
  private static final String UPDATE = "UPDATE t SET v = v + 1 WHERE id = #";
  private static final String BOTH = UPDATE + "; UPDATE u SET v = v + 1 WHERE id = #";

  private static final List<Case> CASES =
      List.of(
          new Case("Point `SELECT`", POINT),
          new Case("Range `SELECT`", RANGE),
          new Case("Stale point `SELECT`", STALE, POINT, CURRENT),
          new Case("Stale range `SELECT`", STALE, RANGE, CURRENT),
          new Case(
              "`BEGIN` and `SELECT ... FOR UPDATE`",
              "",
              "BEGIN; " + POINT + " FOR UPDATE",
              "ROLLBACK"),
          new Case("`ROLLBACK`", "BEGIN; " + UPDATE, "ROLLBACK", ""),
          new Case("Autocommit `INSERT` with `AUTO_INCREMENT`", "INSERT INTO log (v) VALUES (#)"),
          new Case("Autocommit `UPDATE`", UPDATE),
          new Case("`BEGIN` and two `UPDATE`s", "", "BEGIN; " + BOTH, "ROLLBACK"),
          new Case("`COMMIT` in one region", "BEGIN; " + UPDATE, "COMMIT", ""),
          new Case("`COMMIT` across regions", "BEGIN; " + BOTH, "COMMIT", ""),
          new Case(
              "`COMMIT` after `SELECT ... FOR UPDATE`",
              "BEGIN; " + POINT + " FOR UPDATE; " + BOTH,
              "COMMIT",
              ""),
          new Case(
              "`SELECT` of a row just committed across regions",
              "BEGIN; " + BOTH + "; COMMIT",
              POINT,
              ""),
          new Case(
              "`UPDATE` of a row just committed across regions",
              "BEGIN; " + BOTH + "; COMMIT; BEGIN",
              UPDATE,
              "ROLLBACK"),
          new Case("`CREATE TABLE`", "CREATE TABLE c# (id INT PRIMARY KEY)"),
          new Case("`ALTER TABLE ... ADD COLUMN`", "ALTER TABLE wide ADD COLUMN c# INT"));

  private static final String AT_MOST = "up to ";

  private final SoftAssertions softly = new SoftAssertions();
  private Duration roundTrip = Duration.ZERO;
  private int next;

  @Test
  void statementsWaitForTheDocumentedRoundTrips(@TempDir Path directory) throws Exception {
    try (ZonedCluster cluster = new ZonedCluster(directory)) {
      ZonedCluster.Server local = cluster.server("a");
      ZonedCluster.Server remote = cluster.server("b");
      try (Connection near = local.connect();
          Connection far = remote.connect()) {
        String rows =
            IntStream.range(0, 500)
                .mapToObj(id -> "(" + id + ", 0)")
                .collect(Collectors.joining(","));
        run(
            near,
            "CREATE TABLE t (id INT PRIMARY KEY, v INT)",
            "CREATE TABLE u (id INT PRIMARY KEY, v INT)",
            "CREATE TABLE log (id BIGINT AUTO_INCREMENT PRIMARY KEY, v INT)",
            "CREATE TABLE wide (id INT PRIMARY KEY)",
            "INSERT INTO t VALUES " + rows,
            "INSERT INTO u VALUES " + rows);
        cluster.splitTables("t", "u", "log");
        for (Case each : CASES) {
          time(local, near, each);
          time(remote, far, each);
        }
        roundTrip = ROUND_TRIP;
        cluster.delay(roundTrip);

        check("Connect", () -> connect(local), () -> connect(remote));
        for (Case each : CASES) {
          check(each.name(), () -> time(local, near, each), () -> time(remote, far, each));
        }
        check(
            "Hibernating",
            "1",
            () -> {
              await("hibernation", WAIT_TIMEOUT)
                  .until(() -> cluster.metric("a", "arrowraft_store_awake_replicas") <= 1);
              // The lease outlasts the start of hibernation.
              run(far, "SELECT SLEEP(1)");
              return time(local, near, CASES.get(0));
            });
      }
    }
    softly.assertAll();
  }

  private void check(String name, Callable<Long> local, Callable<Long> remote) throws Exception {
    String[] cells =
        Files.readAllLines(GUIDE).stream()
            .filter(line -> line.startsWith("| " + name + " |"))
            .findFirst()
            .orElseThrow()
            .split("\\|", -1);
    check(name + ", local", cells[2].strip(), local);
    check(name + ", remote", cells[3].strip(), remote);
  }

  private void check(String name, String cell, Callable<Long> nanos) throws Exception {
    long documented = Long.parseLong(cell.replace(AT_MOST, ""));
    // These statements consist of so many steps that load adds more than one delay.
    long allowed = cell.startsWith(AT_MOST) ? 2 * documented : documented;
    List<Long> millis = new ArrayList<>();
    long roundTrips;
    do {
      millis.add(TimeUnit.NANOSECONDS.toMillis(nanos.call()));
      roundTrips = Collections.min(millis) / ROUND_TRIP.toMillis();
    } while (roundTrips > allowed && millis.size() < RUNS_MAX);
    System.out.println(name + ": " + millis + " ms");
    softly
        .assertThat(roundTrips)
        .as(name)
        .isBetween(cell.startsWith(AT_MOST) ? 1 : documented, allowed);
  }

  private static long connect(ZonedCluster.Server server) throws SQLException {
    long start = System.nanoTime();
    server.connect().close();
    return System.nanoTime() - start;
  }

  private long time(ZonedCluster.Server server, Connection connection, Case measured)
      throws SQLException {
    next++;
    // With the delay, the preparation could use up the schema lease in every run.
    server.delay(Duration.ZERO);
    runAll(connection, measured.before());
    server.delay(roundTrip);
    long start = System.nanoTime();
    runAll(connection, measured.measured());
    long nanos = System.nanoTime() - start;
    runAll(connection, measured.after());
    return nanos;
  }

  private void runAll(Connection connection, String statements) throws SQLException {
    if (!statements.isEmpty()) {
      run(connection, statements.replace("#", Integer.toString(next)).split("; ", -1));
    }
  }
}
