package io.arrowraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.config.SettingSource;
import io.arrowraft.proto.store.SettingEvent;
import io.arrowraft.rpc.http.HealthProbes;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.status.OnlineConfig;
import io.arrowraft.server.status.StoreStatusHttp;
import io.arrowraft.storage.memory.MemoryEngine;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests changing the settings of a running store over HTTP. */
class OnlineConfigTest {
  private final List<String> levels = new ArrayList<>();
  private Consumer<Map<String, String>> persist = values -> {};
  private RunningStore store;
  private OnlineConfig online;
  private StoreStatusHttp http;

  @BeforeEach
  void start() {
    store =
        new RunningStore(
            "configured",
            new TestPd(77),
            new MemoryEngine(),
            new MemoryEngine(),
            0,
            (component, cause) -> {
              throw new AssertionError(component, cause);
            });
    RunningStore.get(store.node.start());
    online =
        new OnlineConfig(
            StoreSettings.fixed(), store.node, values -> persist.accept(values), levels::add);
    http =
        new StoreStatusHttp(
            StoreSettings.fixed(),
            "6.5.0",
            () ->
                Optional.of(
                    new StoreStatusHttp.Serving(
                        77, 1, "a:1", List.of(), List.of(), Optional.of(online))),
            new Telemetry(new SimpleMeterRegistry(), () -> ""),
            Runnable::run,
            HealthProbes.of(Optional::empty, SystemTime.INSTANCE));
  }

  @AfterEach
  void stop() {
    store.stop();
  }

  @Test
  void appliesChangedSettingsAndShowsThemInConfig() throws Exception {
    HttpResult response =
        post(
            """
            {"storage.flow-control.l0-files-threshold": 10,
             "storage.flow-control.l0-files-limit": "12",
             "server.snap-io-max-bytes-per-sec": "20MB",
             "coprocessor.region-split-size": "64MiB",
             "storage.max-ts.max-drift": "5m",
             "log.level": "debug"}
            """);

    assertThat(response.status()).as(response.body()).isEqualTo(200);
    assertThat(store.node.services().flow().limits().level0Files().hard()).isEqualTo(12);
    assertThat(store.node.replicas().snapshots().limits().bytesPerSecond()).isEqualTo(20L << 20);
    assertThat(store.node.replicas().config().splitBytes()).isEqualTo(64L << 20);
    assertThat(store.node.services().maxTsLimit().maxDrift()).isEqualTo(Duration.ofMinutes(5));
    assertThat(levels).containsExactly("debug");
    assertThat(store.node.settingChanges().list())
        .hasSize(6)
        .extracting(SettingEvent::getText)
        .contains("Set log.level to debug");
    JsonNode shown =
        new ObjectMapper()
            .readTree(RunningStore.get(http.handle(HttpRequest.of("GET", "/config", ""))).body());
    assertThat(shown.at("/storage/flow-control/l0-files-threshold").asText()).isEqualTo("10");
    assertThat(shown.at("/storage/api-version").asInt())
        .as("unchanged settings are still listed")
        .isEqualTo(1);
    assertThat(shown.at("/log/level").asText()).isEqualTo("debug");
  }

  @Test
  void rejectsWholeUpdateWhenOneValueIsInvalid() {
    HttpResult response =
        post(
            """
            {"server.snap-io-max-bytes-per-sec": "20MB",
             "storage.flow-control.queue-delay": "soon"}
            """);

    assertThat(response.status()).isEqualTo(400);
    assertThat(response.body())
        .contains("Invalid value 'soon' for storage.flow-control.queue-delay: expected a duration");
    assertThat(store.node.replicas().snapshots().limits().bytesPerSecond()).isEqualTo(100L << 20);
  }

  @Test
  void rejectsConflictingOrOutOfRangeValues() {
    assertThat(post("{\"storage.flow-control.l0-files-threshold\": 37}").body())
        .contains(
            "l0-files-threshold (37, source: online) must be less than", "l0-files-limit (36)");
    assertThat(post("{\"storage.flow-control.l0-files-limit\": 60}").body())
        .contains("'60' for storage.flow-control.l0-files-limit: expected 1 to 39");
    assertThat(post("{\"log.level\": \"loud\"}").body())
        .contains("'loud' for log.level: expected one of trace, debug, info, warn, error");
  }

  @Test
  void rejectsStaticSettingsAndMalformedBodies() {
    assertThat(post("{\"raftstore.capacity\": \"1GB\"}").body())
        .contains("raftstore.capacity cannot be changed online");
    assertThat(post("nonsense").body()).contains("not valid JSON");
    assertThat(post("[]").body()).contains("must be a JSON object such as");
  }

  @Test
  void changeThatCannotBePersistedHasNoEffect() {
    persist =
        values -> {
          throw new UncheckedIOException("disk full", new IOException());
        };

    HttpResult response = post("{\"coprocessor.region-split-size\": \"64MiB\"}");

    assertThat(response.status()).isEqualTo(500);
    assertThat(response.body()).contains("were not changed", "disk full");
    assertThat(store.node.replicas().config().splitBytes()).isEqualTo(96L << 20);
    assertThat(online.current().values(SettingSource.ONLINE)).isEmpty();
  }

  private HttpResult post(String body) {
    return RunningStore.get(http.handle(HttpRequest.of("POST", "/config", body)));
  }
}
