package io.arrowraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.cli.sqlserver.SqlServerProcess;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.SettingSource;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests {@code arrowraft diagnose} on running processes. */
class DiagnoseIT {
  private static final Logger LOG = LoggerFactory.getLogger(DiagnoseIT.class);

  /** Shorter than the groups into which the encoding of keys splits a string. Not a constant. */
  private static final String CANARY = String.join("", "zq", "xjwk");

  private static final String NUMBER = Long.toString(918_273_645_546_372L);

  @TempDir Path directory;

  @Test
  void describesEveryProcessWithoutUserDataOrSecrets() throws Exception {
    int port = FreePorts.one();
    try (OneStoreCluster cluster = new OneStoreCluster(directory).withDashboard();
        SqlServerProcess sql =
            SqlServerProcess.start(
                SqlSettings.fixed()
                    .with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress()))
                    .with(SqlSettings.MYSQL_PORT, port)
                    .with(SqlSettings.FLIGHT_PORT, 0)
                    .with(SqlSettings.STATUS_PORT, 0)
                    .with(SqlSettings.WARM_UP_TIME, Duration.ZERO)
                    .with(
                        SettingSource.FILE,
                        Map.of("spark.properties", "spark.hadoop.fs.s3a.secret.key=" + CANARY)),
                ProcessMeters.prometheus())) {
      plantCanaries(cluster, port);

      Map<String, String> files =
          diagnose("--pd=" + cluster.pdAddress(), "--sql-server=" + sql.statusAddress());

      assertThat(files.get("summary.txt")).doesNotContain("Missing");
      for (String kind : List.of("pd", "store", "sql")) {
        assertThat(files.get(kind + "/versions.txt"))
            .contains("arrowraft 0.", "java.runtime.version");
        assertThat(files.get(kind + "/threads.txt")).contains("describesEveryProcessWithout");
        assertThat(files.get(kind + "/metrics.txt")).contains("jvm_memory_used_bytes");
        assertThat(files.get(kind + "/settings.txt")).contains("security.insecure = false");
      }
      assertThat(files.get("sql/settings.txt")).contains("spark.properties = ?");
      assertThat(files.get("sql/log.txt"))
          .contains(
              "Planted: region=7 key=? store=? ?",
              "Planted fields region=? store=3",
              "java.lang.IllegalStateException\n    at ");
      assertThat(files.get("store/regions.json")).contains("\"start_key\" : \"?\"");
      assertThat(files).containsKeys("cluster/statements.json", "cluster/sql-servers.json");
      assertThat(files.get("cluster/events-election.txt")).contains("became the leader");
      assertThat(files.get("cluster/stores.json")).contains("\"Up\"");
      files.forEach(
          (name, text) ->
              assertThat(text.toLowerCase(Locale.ROOT)).as(name).doesNotContain(encodings()));
    }
  }

  private static void plantCanaries(OneStoreCluster cluster, int port) throws Exception {
    try (Connection connection =
            DriverManager.getConnection("jdbc:mariadb://127.0.0.1:" + port + "/?user=root");
        Statement sql = connection.createStatement()) {
      String insert = "INSERT INTO d.t VALUES ('%s', %s)".formatted(CANARY, NUMBER);
      sql.execute("CREATE DATABASE d");
      sql.execute("CREATE TABLE d.t (k VARBINARY(9) PRIMARY KEY, v BIGINT UNIQUE)");
      sql.execute("CREATE USER ann IDENTIFIED BY '%s'".formatted(CANARY));
      sql.execute(insert);
      sql.execute(
          "SELECT /* %s */ v AS %s FROM d.t WHERE k = '%s'".formatted(CANARY, CANARY, CANARY));
      assertThatThrownBy(() -> sql.execute(insert)).hasMessageContaining(NUMBER);
      assertThatThrownBy(() -> sql.execute("SELECT " + CANARY)).hasMessageContaining(CANARY);
    }
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      client.await(client.split(KeySpace.TRANSACTIONAL, List.of(Bytes.ofUtf8(CANARY))));
    }
    LOG.warn("Planted: region={} key={} store={} {}", 7, NUMBER, CANARY, CANARY);
    LOG.warn("Planted by concatenation: " + CANARY);
    LOG.atWarn()
        .addKeyValue("store", 3)
        .addKeyValue("key", NUMBER)
        .addKeyValue("region", CANARY)
        .setCause(new IllegalStateException(CANARY, new IOException(CANARY)))
        .log("Planted fields");
  }

  /** Returns the canaries as they could appear, in lower case. */
  private static List<String> encodings() {
    List<String> all =
        new ArrayList<>(List.of(CANARY, NUMBER, Long.toHexString(Long.parseLong(NUMBER))));
    byte[] bytes = CANARY.getBytes(UTF_8);
    all.add(HexFormat.of().formatHex(bytes));
    for (String escape : List.of("\\%03o", "\\x%02x", "\\u%04x", "%%%02x", "%d, ")) {
      all.add(escape.repeat(3).formatted(bytes[0], bytes[1], bytes[2]));
    }
    for (int offset = 0; offset < 3; offset++) {
      // Whole groups of three bytes have the same base64 text wherever they are aligned.
      all.add(
          Base64.getEncoder()
              .encodeToString(CANARY.substring(offset, offset + 3).getBytes(UTF_8))
              .toLowerCase(Locale.ROOT));
    }
    return all;
  }

  @Test
  void findsTheStoresWithoutALeaderAndNotesUnreachableProcesses() throws Exception {
    int[] ports = {FreePorts.one(), FreePorts.one()};
    String address = "127.0.0.1:" + ports[0];
    try (OpenResources opened = new OpenResources()) {
      try (PdProcess first = member(0, ports);
          PdProcess second = member(1, ports)) {
        first.awaitServing();
        second.awaitServing();
        opened.add(OneStoreCluster.startStore(directory, address, (component, cause) -> {}));
      }
      opened.add(member(0, ports));

      Map<String, String> files = diagnose("--pd=" + address);

      assertThat(files)
          .containsKeys(
              "pd/threads.txt",
              "pd/settings.txt",
              "pd/members.json",
              "store/threads.txt",
              "store/regions.json");
      assertThat(files.get("summary.txt"))
          .contains(
              "pd-127.0.0.1_" + ports[1] + ": no response", "/cluster/status returned status 503");
    }
  }

  private PdProcess member(int number, int[] ports) {
    String members = "pd0=127.0.0.1:%d,pd1=127.0.0.1:%d".formatted(ports[0], ports[1]);
    PdConfig config =
        PdConfig.from(
            PdSettings.fixed()
                .with(PdSettings.NAME, "pd" + number)
                .with(PdSettings.PORT, ports[number])
                .with(PdSettings.INITIAL_CLUSTER, members));
    return PdProcess.begin(
        directory.resolve("pd" + number),
        config,
        (component, cause) -> {},
        ProcessMeters.prometheus());
  }

  /** Returns the files of the archive, without the addresses in the names of its folders. */
  private Map<String, String> diagnose(String... options) throws IOException {
    Path output = directory.resolve("report.zip");
    List<String> command = new ArrayList<>(List.of("diagnose", "--output=" + output));
    command.addAll(List.of(options));
    Commands.run(0, command.toArray(String[]::new));
    Map<String, String> files = new TreeMap<>();
    try (ZipFile archive = new ZipFile(output.toFile())) {
      for (ZipEntry entry : Collections.list(archive.entries())) {
        files.put(
            entry.getName().replaceFirst("-[^/]*/", "/"),
            new String(archive.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    return files;
  }
}
