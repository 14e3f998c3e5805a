package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingSource;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings reach RocksDB, and online changes survive a restart. */
class ConfiguredStoreTest {
  private static final long MIB = 1L << 20;

  @TempDir private Path directory;
  private final List<Throwable> faults = new CopyOnWriteArrayList<>();
  private MeterRegistry meters;

  @AfterEach
  void noNodeFailed() {
    assertThat(faults).isEmpty();
  }

  @Test
  void rocksDbUsesTheConfiguredSizes() throws Exception {
    String toml =
        """
        storage.block-cache.capacity = "700MiB"
        [rocksdb]
        write-buffer-limit = "4MiB"
        max-background-jobs = 5
        defaultcf = { write-buffer-size = "96MiB", block-size = "64KiB", target-file-size-base = "7MiB" }
        [raftdb]
        max-background-jobs = 3
        defaultcf.write-buffer-size = "80MiB"
        """;
    try (PdProcess pd = startPd();
        StoreProcess store = startStore(pd, toml);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(pd.address()))) {
      assertThat(meters.get("arrowraft_engine_block_cache_capacity_bytes").gauges())
          .hasSize(2)
          .allMatch(capacity -> capacity.value() == 700 * MIB);
      assertThat(rocksOptions(directory.resolve("store")))
          .hasSize(2)
          .anySatisfy(
              data ->
                  assertThat(data)
                      .contains(
                          "write_buffer_size=" + 96 * MIB,
                          "write_buffer_size=" + 3 * MIB,
                          "max_background_jobs=5",
                          "block_size=65536",
                          "target_file_size_base=" + 7 * MIB))
          .anySatisfy(
              log ->
                  assertThat(log)
                      .contains("write_buffer_size=" + 80 * MIB, "max_background_jobs=3"));

      // The loop writes at most 48 MiB, which fills no single write buffer, so only the shared
      // write buffer limit can cause a flush.
      for (int i = 0; i < 48 && flushedBytes() < MIB / 4; i++) {
        client.await(client.raw().put(Bytes.ofUtf8("k" + i), Bytes.wrap(new byte[(int) MIB])));
      }
      assertThat(flushedBytes()).as("store %s", store.node().storeId()).isGreaterThan(MIB / 4.0);
    }
  }

  @Test
  void onlineChangesSurviveARestartUntilTheyAreReset() throws Exception {
    String toml = "coprocessor.region-split-size = '32MiB'";
    try (PdProcess pd = startPd()) {
      try (StoreProcess store = startStore(pd, toml)) {
        post(store, "{\"coprocessor.region-split-size\": \"1GiB\"}");
        post(store, "{\"storage\": {\"flow-control\": {\"l0-files-threshold\": 30}}}");
        post(store, "{\"storage.max-ts.max-drift\": \"5m\"}");
      }
      assertThatIllegalArgumentException()
          .isThrownBy(() -> startStore(pd, "storage.flow-control.l0-files-limit = 25"))
          .withMessageContainingAll(
              "(30, source: online)", "(25, source: file)", "online-config.toml");

      try (StoreProcess store = startStore(pd, toml)) {
        assertThat(store.node().replicas().config().splitBytes()).isEqualTo(1024 * MIB);
        assertThat(store.node().services().flow().limits().level0Files().soft()).isEqualTo(30);
        assertThat(store.node().services().maxTsLimit().maxDrift()).hasMinutes(5);

        JsonNode shown = post(store, "{\"coprocessor.region-split-size\": null}");

        assertThat(shown.at("/coprocessor/region-split-size").asText()).isEqualTo("32MiB");
        assertThat(store.node().replicas().config().splitBytes()).isEqualTo(32 * MIB);
      }
      assertThat(
              ConfigFile.read(StoreSettings.CATALOG, directory.resolve("store/online-config.toml")))
          .containsOnlyKeys("storage.flow-control.l0-files-threshold", "storage.max-ts.max-drift");
    }
  }

  @Test
  void embeddedClusterAppliesItsFileAndSettings() throws Exception {
    Path file = directory.resolve("cluster.toml");
    Files.writeString(file, "rocksdb.max-background-jobs = 5\nschedule.merge-schedule-limit = 3");
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory.resolve("cluster"))
            .withStores(1)
            .withSetting("rocksdb.max-background-jobs", "6")
            .withConfigFile(file);

    try (EmbeddedCluster cluster = EmbeddedCluster.start(options)) {
      assertThat(rocksOptions(directory.resolve("cluster/store-1")))
          .anyMatch(engine -> engine.contains("max_background_jobs=6"));
      JsonNode pd = send(request(cluster.pdAddress() + "/pd/api/v1/config"));
      assertThat(pd.at("/schedule/merge-schedule-limit").asInt()).isEqualTo(3);
    }
  }

  @Test
  void localClusterDividesMemoryAndProcessorsAmongNodes() {
    MachineResources large = new MachineResources(64L << 30, 24);
    Configuration byDefault = ClusterConfig.sharing(large, 3, 1, OptionalLong.empty()).store();
    assertThat(byDefault.text(MemorySettings.LIMIT)).isEqualTo("8GiB");
    assertThat(ClusterConfig.embedded(large, 3, 1).store().text(MemorySettings.LIMIT))
        .isEqualTo("1GiB");
    assertThat(byDefault.get(ThreadSettings.COPROCESSOR_THREADS)).isEqualTo(8);

    ClusterConfig small =
        ClusterConfig.sharing(new MachineResources(3L << 30, 2), 3, 1, OptionalLong.empty());
    assertThat(small.validate(3, 1).store().text(MemorySettings.LIMIT)).isEqualTo("640MiB");

    ClusterConfig more = ClusterConfig.sharing(large, 3, 1, OptionalLong.of(37_248 * MIB));
    assertThat(more.store().text(MemorySettings.LIMIT)).isEqualTo("12GiB");

    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                more.with(SettingSource.FILE, Map.of("memory-usage-limit", "32GiB")).validate(3, 1))
        .withMessageContaining("3 stores of 28GiB each");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> more.with(SettingSource.FILE, Map.of("server.addr", "a:1")))
        .withMessageContaining("server.addr cannot be set for a local cluster");
  }

  private double flushedBytes() {
    return meters.get("arrowraft_engine_flushed_bytes_total").functionCounters().stream()
        .mapToDouble(counter -> counter.count())
        .sum();
  }

  /** Returns the lines of the newest OPTIONS file that each RocksDB instance has written. */
  private static List<List<String>> rocksOptions(Path store) throws IOException {
    List<List<String>> engines = new CopyOnWriteArrayList<>();
    try (Stream<Path> folders = Files.list(store)) {
      for (Path folder : folders.filter(each -> Files.exists(each.resolve("CURRENT"))).toList()) {
        try (Stream<Path> files = Files.list(folder)) {
          Path newest =
              files
                  .filter(file -> file.getFileName().toString().matches("OPTIONS-\\d+"))
                  .max(Comparator.naturalOrder())
                  .orElseThrow();
          engines.add(Files.readAllLines(newest).stream().map(String::strip).toList());
        }
      }
    }
    return engines;
  }

  private PdProcess startPd() {
    return PdProcess.start(
        directory.resolve("pd"),
        PdConfig.defaults("127.0.0.1", 0).withReplicas(1),
        (component, cause) -> faults.add(cause),
        Telemetry.unexposed(new SimpleMeterRegistry()));
  }

  private StoreProcess startStore(PdProcess pd, String toml) {
    meters = new SimpleMeterRegistry();
    return StoreProcess.start(
        directory.resolve("store"),
        StoreSettings.fixed()
            .with(SettingSource.FILE, ConfigFile.parse(StoreSettings.CATALOG, toml))
            .with(ServerSettings.STATUS_ADDRESS, "127.0.0.1:0")
            .with(ServerSettings.PD_ENDPOINTS, List.of(pd.address())),
        (component, cause) -> faults.add(cause),
        Telemetry.unexposed(meters));
  }

  private static JsonNode post(StoreProcess store, String body) throws Exception {
    return send(
        request(store.statusAddress() + "/config").POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static HttpRequest.Builder request(String address) {
    return HttpRequest.newBuilder(URI.create("http://" + address))
        .version(HttpClient.Version.HTTP_1_1);
  }

  private static JsonNode send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }
}
