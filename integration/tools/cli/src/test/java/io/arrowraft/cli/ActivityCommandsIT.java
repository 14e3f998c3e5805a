package io.arrowraft.cli;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the statements of a SQL user through the stores and the dashboard to {@code ctl}. */
class ActivityCommandsIT {
  private static EmbeddedCluster cluster;
  private static SqlEngine engine;

  private final TestSession session = open();

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster =
        EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory)
                    .withStores(1)
                    .withSetting("slow-log-threshold", "500ms"))
            .extendPlacementDrivers(DashboardExtension::new);
    engine =
        SqlEngine.start(
            SqlSettings.fixed().with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress())),
            new SimpleMeterRegistry());
    try (TestSession setup = open()) {
      setup.run(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, note TEXT)",
          "INSERT INTO shop.orders VALUES (1, 'a'), (42, 'b'), (500, 'c')");
    }
  }

  private static TestSession open() {
    return new TestSession(
        engine, engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "test", () -> {}));
  }

  @AfterEach
  void close() {
    session.close();
  }

  @AfterAll
  static void stop() {
    engine.close();
    cluster.close();
  }

  @Test
  void listsAQueryWithItsUserAndPlanAndCancelsIt() {
    // The result exceeds all buffers, so the task keeps running while its rows are not read.
    session.run(
        "CREATE TABLE shop.files (id BIGINT PRIMARY KEY, note LONGTEXT COLLATE utf8mb4_0900_bin)");
    for (int id = 0; id < 400; id += 100) {
      session.run(
          IntStream.range(id, id + 100)
              .mapToObj(each -> "(" + each + ", repeat('x', 100000))")
              .collect(Collectors.joining(",", "INSERT INTO shop.files VALUES ", "")));
    }
    session.run("SET arrowraft_route = 'coprocessor'");
    QueryResult result =
        (QueryResult) session.session().execute("SELECT * FROM shop.files WHERE note > 'secret'");
    assertThat(result.rows().next()).isNotNull();
    String caller = "(connection " + session.session().state().id() + ")";

    String line =
        awaitOutput("shop.files", "query", "list", "--caller", caller).lines().toList().get(1);
    assertThat(line).contains("running", "sql:" + SqlAccounts.internalUser().name());
    String id = line.substring(0, 16);
    assertThat(ctl("query", "list", "--query", id).out())
        .contains("Scan shop.files", "note > 'secret'");
    Commands.Result cancelled = ctl("query", "cancel", id);

    assertThat(cancelled.code()).as(cancelled.err()).isZero();
    assertThat(cancelled.out()).contains("stopped 1 running task");
    awaitOutput("cancelled", "query", "list", "--query", id);
    assertThatThrownBy(() -> TestSession.text(result))
        .isInstanceOfSatisfying(
            SqlException.class,
            failure -> assertThat(failure.error()).isEqualTo(SqlError.INTERRUPTED))
        .hasMessageContaining("cancelled by an administrator");
    assertThat(session.rows("SELECT count(*) FROM shop.files")).containsExactly("400");
  }

  @Test
  void cancellingAnUnknownQueryFails() {
    Commands.Result unknown = ctl("query", "cancel", "00000000000000ff");
    assertThat(unknown.code()).isOne();
    assertThat(unknown.out()).contains("No store lists query");
    assertThat(ctl("query", "cancel", "7").err()).contains("is not a query id");
  }

  @Test
  void attributesALockWaitToItsTableKeyAndUser() throws Exception {
    try (TestSession holder = open()) {
      holder.run("BEGIN", "UPDATE shop.orders SET note = 'x' WHERE id = 42");
      session.run("SET innodb_lock_wait_timeout = 1");
      assertThatThrownBy(() -> session.run("UPDATE shop.orders SET note = 'y' WHERE id = 42"))
          .isInstanceOf(SqlException.class);
    }
    String caller = "(connection " + session.session().state().id() + ")";

    assertThat(awaitOutput("shop.orders", "slow", "--caller", caller))
        .contains("KvPessimisticLock", "(42)");
    JsonNode view = new ObjectMapper().readTree(ctl("slow", "--json", "--caller", caller).out());
    assertThat(view.at("/groups/0/latency/lock_millis").asDouble()).isPositive();
    assertThat(ctl("slow", "--summary", "--table=shop.orders").out())
        .contains("sql:")
        .doesNotContain("connection");
  }

  @Test
  void namesRegionsByTableAndKey() {
    AsyncClient client = engine.context().client();
    TableSchema table = client.await(KeyLabels.read(client)).table("shop.orders").orElseThrow();
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            List.of(
                Bytes.wrap(TableKeys.rowKey(table.tableId(), 100)),
                Bytes.wrap(TableKeys.rowKey(table.tableId(), 200)))));

    assertThat(awaitOutput("(200)", "region")).containsPattern("shop.orders +\\(100\\) +\\(200\\)");
    assertThat(ctl("hot", "table").out()).startsWith("TABLE");
  }

  /** Repeats a command, because the dashboard's catalog and the placement driver's regions lag. */
  private static String awaitOutput(String expected, String... arguments) {
    return await(expected)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> ctl(arguments), result -> result.out().contains(expected))
        .out();
  }

  private static Commands.Result ctl(String... arguments) {
    return Commands.ctl(cluster.pdAddress(), arguments);
  }
}
