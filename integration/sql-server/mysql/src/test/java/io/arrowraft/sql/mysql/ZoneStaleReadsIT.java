package io.arrowraft.sql.mysql;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.DelayProxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that stale reads need nothing from other zones, and that they wake no region. */
@Tag("nightly")
class ZoneStaleReadsIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final int ROWS = 6_000;
  private static final String JOIN =
      "SELECT COUNT(*), SUM(t.v) FROM t JOIN u ON t.id = u.id WHERE t.id < #";

  @Test
  void everyRouteReadsHibernatingRegionsWhileTheServerCannotReachOtherZones(@TempDir Path directory)
      throws Exception {
    try (ZonedCluster cluster = new ZonedCluster(directory)) {
      ZonedCluster.Server local = cluster.server("a");
      ZonedCluster.Server remote = cluster.server("b");
      try (Connection near = local.connect();
          Connection far = remote.connect();
          Connection observer = cluster.server("b").connect()) {
        String values =
            IntStream.range(0, ROWS)
                .mapToObj(id -> "(%d, 1, %d)".formatted(id, id))
                .collect(Collectors.joining(","));
        run(
            near,
            "CREATE TABLE t (id INT PRIMARY KEY, v INT, k INT, KEY (k))",
            "CREATE TABLE u (id INT PRIMARY KEY, v INT, k INT)",
            "CREATE VIEW both_tables AS SELECT t.id, u.v FROM t JOIN u ON t.id = u.id",
            "INSERT INTO t VALUES " + values,
            "INSERT INTO u VALUES " + values);
        cluster.splitTables("t", "u");
        // The first reads fill the caches of regions, and start the stores' rounds.
        readOnEveryRoute(far, 5_500, 1);
        run(far, "SET arrowraft_max_staleness = 60", "SET max_execution_time = 60000");
        awaitValue(far, 1);
        readOnEveryRoute(far, 5_500, 1);

        remote.delay(Duration.ofHours(1));
        run(near, "ALTER TABLE t ADD COLUMN added INT DEFAULT 7", "UPDATE t SET v = 2");
        // A lock that the zone's replica still has must be resolved in another zone.
        run(observer, "SET arrowraft_max_staleness = 60");
        awaitValue(observer, 2);
        assertThat(rows(observer, "SELECT SUM(v) FROM t")).containsExactly("" + 2 * ROWS);
        awaitValue(far, 2);
        // The SQL servers poll the catalog's region, which has one replica in the zone.
        await("hibernation", WAIT_TIMEOUT)
            .until(() -> cluster.metric("b", "arrowraft_store_awake_replicas") <= 1);
        long readIndexes = cluster.metric("b", "arrowraft_store_reads_index_total");

        readOnEveryRoute(far, 5_900, 2);
        assertThat(rows(far, "SELECT added FROM t WHERE id = 1")).containsExactly("7");
        assertThat(cluster.metric("b", "arrowraft_store_reads_index_total")).isEqualTo(readIndexes);
        assertThat(cluster.metric("b", "arrowraft_store_awake_replicas")).isLessThanOrEqualTo(1);
        assertThat(cluster.metric("b", "arrowraft_rpc_forwarded_calls_total")).isZero();
        remote.links().forEach(DelayProxy::close);
      }
    }
  }

  private static void awaitValue(Connection connection, int value) {
    await("a stale read of " + value, WAIT_TIMEOUT)
        .until(
            () -> {
              try {
                return rows(connection, "SELECT v FROM t WHERE id = 1").equals(List.of("" + value));
              } catch (SQLException failure) {
                throw new AssertionError(failure);
              }
            });
  }

  private static void readOnEveryRoute(Connection connection, int limit, int value)
      throws SQLException {
    for (String route : List.of("local", "coprocessor", "spark", "auto")) {
      run(connection, "SET arrowraft_route = '" + route + "'");
      assertThat(rows(connection, JOIN.replace("#", "" + limit)))
          .as(route)
          .containsExactly(limit + "|" + limit * value);
      assertThat(rows(connection, "SELECT v FROM t WHERE k = " + limit))
          .as(route)
          .containsExactly("" + value);
      assertThat(rows(connection, "SELECT COUNT(*) FROM t WHERE k < " + limit))
          .as(route)
          .containsExactly("" + limit);
      assertThat(rows(connection, "SELECT SUM(v) FROM both_tables"))
          .as(route)
          .containsExactly("" + ROWS);
    }
  }
}
