package io.arrowraft.cli;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a table's primary zone through schema changes, with {@code ctl} and real stores. */
@Tag("nightly")
class ZoneCommandsIT {
  private static EmbeddedCluster cluster;
  private static SqlEngine engine;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster =
        EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(3))
            .extendPlacementDrivers(DashboardExtension::new);
    engine =
        SqlEngine.start(
            SqlSettings.fixed()
                .with(SqlSettings.LABELS, Map.of("zone", "b"))
                .with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress())),
            new SimpleMeterRegistry());
    engine.register("sql-1:4000", () -> true);
    char zone = 'a';
    for (JsonNode store :
        new ObjectMapper().readTree(ctl("store", "--json").out()).path("stores")) {
      String label = "{\"zone\":\"" + zone++ + "\"}";
      assertThat(http("/pd/api/v1/store/" + store.at("/store/id") + "/label", label))
          .doesNotContain("error");
    }
    assertThat(ctl("config", "set", "schedule.primary-zone-return-delay", "1s").code()).isZero();
  }

  @AfterAll
  static void stop() {
    engine.close();
    cluster.close();
  }

  @Test
  void tableKeepsItsPrimaryZoneUntilItIsDropped() throws Exception {
    try (TestSession session =
        new TestSession(
            engine, engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "test", () -> {}))) {
      session.run(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.early (id INT PRIMARY KEY)",
          "CREATE TABLE shop.orders (id INT PRIMARY KEY, n INT NOT NULL, KEY by_n (n))",
          "CREATE TABLE shop.late (id INT PRIMARY KEY)",
          "INSERT INTO shop.orders VALUES (1, 1)");
      assertThat(ctl("zone", "primary", "x", "--table", "shop.orders").err())
          .contains("'x'", "a, b, c");
      assertThat(ctl("zone", "primary", "a").code()).isZero();
      assertThat(ctl("zone", "primary", "b", "--table", "shop.orders").code()).isZero();
      awaitLeaders("shop.orders");

      // The event log compares catalogs periodically, so wait for each event before the next DDL.
      awaitOutput("(?s).*Created table shop.orders.*", "event", "--kind", "ddl");
      session.run("TRUNCATE shop.orders");
      awaitOutput("(?s).*truncated, copied or replaced.*", "event", "--kind", "ddl");
      awaitLeaders("shop.orders");
      session.run(
          "INSERT INTO shop.orders VALUES (1, 1)",
          "ALTER TABLE shop.orders DROP PRIMARY KEY, ADD PRIMARY KEY (n, id)");
      awaitOutput("(?s)(.*truncated, copied or replaced){2}.*", "event", "--kind", "ddl");
      awaitLeaders("shop.orders");
      session.run("RENAME TABLE shop.orders TO shop.sales");
      awaitLeaders("shop.sales");

      awaitOutput("(?s).*renamed to shop.sales.*", "event", "--kind", "ddl");
      session.run("DROP TABLE shop.sales");
      awaitOutput("APPLIES[^\n]*\nthe cluster +a +(\\d+) of \\1\n", "zone", "primary");
    }
    awaitOutput(
        "(?s).*Dropped table shop.sales.*truncated, copied or replaced.*Created table shop.orders.*",
        "event",
        "--kind",
        "ddl");
    awaitOutput("(?s).*\\(primary-zone-leader\\).*", "event", "--kind", "move");
    assertThat(ctl("zone", "primary", "--clear").code()).isZero();
    awaitOutput("APPLIES[^\n]*\n", "zone", "primary");
  }

  /** The other tables are in zone a, although they have shared a region with this one. */
  private static void awaitLeaders(String table) {
    awaitOutput(
        "APPLIES[^\n]*\nthe cluster +a +(\\d+) of \\1\n" + table + " +b +1 of 1\n",
        "zone",
        "primary");
  }

  @Test
  void reportsTheLossOfThePlacementDriverAndTheLatencyBetweenStores() throws Exception {
    awaitOutput("(?s).*\\nb .*all SQL servers.*", "zone");
    Commands.Result failure = ctl("zone", "failure", "b");
    assertThat(failure.code()).isOne();
    assertThat(failure.err())
        .contains(
            "no zone",
            "Unavailable if zone b fails: the placement driver, and so all transactions; all SQL servers.");
    assertThat(ctl("zone", "failure", "x").err()).contains("The known zones are: a, b, c.");
    awaitOutput(
        "(?s).*\nstore \\d+ \\(b\\) +[\\d.]+ .?s +- +[\\d.]+ .?s.*\npd-1( +[\\d.]+ .?s){3}.*",
        "latency");
  }

  private static String http(String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.pdAddress() + path))
            .version(HttpClient.Version.HTTP_1_1);
    request
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body));
    return HttpClient.newHttpClient()
        .send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static void awaitOutput(String pattern, String... arguments) {
    await(pattern)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> ctl(arguments), result -> result.out().matches(pattern));
  }

  private static Commands.Result ctl(String... arguments) {
    return Commands.ctl(cluster.pdAddress(), arguments);
  }
}
