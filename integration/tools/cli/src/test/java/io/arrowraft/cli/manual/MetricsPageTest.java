package io.arrowraft.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.OneStoreCluster;
import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.Configuration;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.flight.FlightSqlServer;
import io.arrowraft.sql.mysql.MySqlServer;
import io.arrowraft.sql.parser.text.Dialect;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Generates the metrics reference from what a running store, PD, SQL server and client export. */
class MetricsPageTest {
  private static final List<String> HEADER = List.of("Metric", "Type", "Labels", "Description");
  private static final Pattern FAMILY =
      Pattern.compile("(?m)^# HELP ((?:arrowraft|grpc)_\\w+) ?(.*)\\n# TYPE \\1 (\\w+)\\n([^#]*+)");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
  private static final Pattern LITERAL = Pattern.compile("\"(arrowraft_\\w+)\"");

  /** The metrics of each component. */
  private static final Map<String, List<Metric>> EXPORTED = new TreeMap<>();

  private record Metric(String name, String type, Set<String> labels, String description) {
    List<String> row() {
      return List.of(
          "`" + name + "`",
          type,
          labels.isEmpty() ? "" : "`" + String.join("`, `", labels) + "`",
          description);
    }
  }

  /**
   * Starts a cluster and a client, and collects their metrics. First triggers the events whose
   * metrics are registered only on first use.
   */
  @BeforeAll
  static void scrape(@TempDir Path directory) throws Exception {
    Telemetry telemetry = ProcessMeters.prometheus();
    CompletableFuture<Void> requestFailed = new CompletableFuture<>();
    telemetry
        .meters()
        .config()
        .onMeterAdded(
            meter -> {
              if (meter.getId().getName().equals("arrowraft_client_failed_requests_total")) {
                requestFailed.complete(null);
              }
            });
    Bytes key = Bytes.ofUtf8("key");
    try (OneStoreCluster cluster = new OneStoreCluster(directory).withDashboard();
        AsyncClient client =
            AsyncClient.connect(ClientOptions.of(cluster.pdAddress()), telemetry.meters());
        AsyncClient other = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      // The split makes the first client's cached region stale, which causes a region error.
      client.await(client.raw().put(key, key));
      other.await(other.split(KeySpace.RAW, List.of(key)));
      client.await(client.raw().get(key));

      String stores = get(cluster.pdAddress() + "/pd/api/v1/stores");
      String status = new ObjectMapper().readTree(stores).findValue("status_address").asText();
      EXPORTED.put("store", parse(get(status + "/metrics")));
      get(cluster.pdAddress() + "/dashboard"); // Waits until the dashboard has started.
      EXPORTED.put("pd", parse(get(cluster.pdAddress() + "/metrics")));

      EXPORTED.put("sql", scrapeSqlServer(cluster.pdAddress()));

      cluster.stopStore();
      CompletableFuture<?> read = client.raw().get(key);
      requestFailed.get(1, TimeUnit.MINUTES);
      read.cancel(true);
    }
    EXPORTED.put("client", parse(telemetry.exposition().get()));
  }

  private static List<Metric> scrapeSqlServer(String pdAddress) {
    Telemetry telemetry = ProcessMeters.prometheus();
    Configuration settings =
        SqlSettings.fixed()
            .with(SqlSettings.PD_ENDPOINTS, List.of(pdAddress))
            .with(SqlSettings.MYSQL_PORT, 0)
            .with(SqlSettings.FLIGHT_PORT, 0);
    try (SqlEngine engine = SqlEngine.start(settings, telemetry.meters());
        SqlSession session =
            engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "test", () -> {})) {
      MySqlServer.start(engine).close();
      FlightSqlServer.start(engine).close();
      assertThatThrownBy(() -> session.execute("KILL 0")).isInstanceOf(SqlException.class);
      return parse(telemetry.exposition().get());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "pd", "sql", "client"})
  void describesEveryExportedMetric(String component) throws IOException {
    List<Metric> metrics = EXPORTED.get(component);

    assertThat(metrics).filteredOn(metric -> metric.description().isBlank()).isEmpty();
    Manual.assertGenerated(
        "reference/metrics.md",
        component,
        Manual.table(HEADER, metrics.stream().map(Metric::row).toList()));
  }

  /**
   * A string literal in the sources that ends with an underscore is treated as a prefix of several
   * metric names.
   */
  @Test
  void coversEveryMetricNameInTheSources() throws IOException {
    List<String> names =
        EXPORTED.values().stream().flatMap(List::stream).map(Metric::name).toList();
    Set<String> literals = new TreeSet<>();
    for (String module :
        List.of(
            "kv-cluster",
            "pd",
            "coprocessor-arrow",
            "integration/sql-server",
            "integration/tools/dashboard",
            "integration/tools/cli")) {
      try (Stream<Path> files = Files.walk(Manual.ROOT.resolve(module))) {
        for (Path file : files.filter(MetricsPageTest::isMainSource).toList()) {
          LITERAL
              .matcher(Files.readString(file))
              .results()
              .forEach(match -> literals.add(match.group(1)));
        }
      }
    }

    // These are names in SQL.
    literals.removeAll(
        Set.of(
            "arrowraft_all",
            "arrowraft_any",
            "arrowraft_dialect",
            "arrowraft_max_staleness",
            "arrowraft_route"));

    assertThat(literals).hasSizeGreaterThan(50);
    assertThat(literals)
        .as("metrics that were not exported; provoke their registration in scrape()")
        .filteredOn(literal -> names.stream().noneMatch(name -> isExportedAs(literal, name)))
        .isEmpty();
  }

  private static boolean isMainSource(Path file) {
    return file.toString().contains("/src/main/") && file.toString().endsWith(".java");
  }

  private static boolean isExportedAs(String literal, String name) {
    return literal.endsWith("_")
        ? name.startsWith(literal)
        : name.equals(literal) || name.equals(literal + "_total");
  }

  /** Parses the Prometheus text format, omitting the gauge that accompanies each distribution. */
  private static List<Metric> parse(String exposition) {
    Map<String, Metric> metrics = new TreeMap<>();
    Matcher family = FAMILY.matcher(exposition);
    while (family.find()) {
      Set<String> labels = new TreeSet<>();
      LABEL.matcher(family.group(4)).results().forEach(label -> labels.add(label.group(1)));
      labels.remove("le");
      metrics.put(
          family.group(1), new Metric(family.group(1), family.group(3), labels, family.group(2)));
    }
    for (Metric metric : new ArrayList<>(metrics.values())) {
      if (metric.type().equals("summary") || metric.type().equals("histogram")) {
        metrics.remove(metric.name() + "_max");
      }
    }
    return List.copyOf(metrics.values());
  }

  private static String get(String address) throws IOException {
    try (InputStream body = URI.create("http://" + address).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
