package io.arrowraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingSource;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreSettingsTest {
  private static final long MIB = 1L << 20;
  private static final Configuration DEFAULTS =
      StoreSettings.CATALOG.defaults(MachineResources.REFERENCE);

  @ParameterizedTest
  @CsvSource({
    // machine memory in MiB, heap, direct memory, block cache, write buffer limit, write buffer
    // size
    "512,     192MiB, 96MiB,    48MiB,    36MiB,    32MiB",
    "1366,    512MiB, 256MiB,   128MiB,   96MiB,    32MiB",
    "8192,    2GiB,   1GiB,     2304MiB,  576MiB,   72MiB",
    "65536,   16GiB,  8GiB,     18GiB,    4608MiB,  128MiB",
    "524288,  31GiB,  15872MiB, 296448MiB, 74112MiB, 128MiB"
  })
  void memoryDefaultsScaleWithMachineMemory(
      long machineMib, String heap, String direct, String cache, String buffers, String buffer) {
    Configuration values =
        StoreSettings.CATALOG.defaults(new MachineResources(machineMib * MIB, 2)).validate();

    assertThat(
            List.of(
                MemorySettings.HEAP,
                MemorySettings.DIRECT,
                MemorySettings.BLOCK_CACHE,
                MemorySettings.WRITE_BUFFER_LIMIT,
                MemorySettings.WRITE_BUFFER))
        .map(values::text)
        .containsExactly(heap, direct, cache, buffers, buffer);
  }

  @Test
  void defaultsAreValidOnEveryMachine() {
    for (long bytes = 256 * MIB; bytes < 1L << 42; bytes += bytes / 7 + 1) {
      Configuration values = StoreSettings.CATALOG.defaults(new MachineResources(bytes, 3));
      assertThat(StoreConfig.from(values).services().columnar().cacheBytesMax())
          .isEqualTo(values.get(MemorySettings.HEAP) / 4);
    }
  }

  @ParameterizedTest
  @CsvSource({"512, 256, 128", "4096, 512, 256", "128, 64, 64", "48, 48, 64"})
  void requestMemoryLimitScalesWithActualJvmSizes(long heapMib, long directMib, long expectedMib) {
    Configuration values =
        StoreSettings.inJvm(DEFAULTS, new JvmSizes(heapMib * MIB, directMib * MIB));

    assertThat(StoreConfig.from(values).services().scheduler().flow().memoryBytesMax())
        .isEqualTo(expectedMib * MIB);
    assertThat(values.source(MemorySettings.HEAP)).isEqualTo(SettingSource.JVM);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          storage.block-cache.capacity = "6GiB"      | (6GiB, source: file) together exceed
          memory-usage-limit = "9GiB"                | exceeds the memory of this machine
          rocksdb.write-buffer-limit = "3GiB"        | must not be greater than storage.block-cache
          columnar.cache-capacity = "2GiB"           | together exceed 7/8 of jvm.heap-size (2GiB)
          coprocessor.plan-memory-limit = "1GiB"     | greater than storage.flow-control.memory-limit
          storage.flow-control.memory-limit = "1GiB" | exceeds 3/4 of jvm.direct-memory-size (1GiB)
          raftstore.raft-heartbeat-ticks = 10        | must be less than raftstore.raft-election
          raftstore.raft-base-tick-interval = "50ms" | a leader's lease could outlast it
          """)
  void rejectsContradictorySettings(String toml, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StoreConfig.from(fromToml(toml)))
        .withMessageContaining(message);
  }

  /**
   * A longer tick interval must not lengthen the leader lease. Otherwise a leader could serve reads
   * under its lease after a follower has replaced it.
   */
  @Test
  void longerTickIntervalDoesNotLengthenLeaderLease() {
    RaftGroupConfig raft =
        StoreConfig.from(fromToml("raftstore.raft-base-tick-interval = '1s'")).raft();

    assertThat(raft.tickInterval()).hasSeconds(1);
    assertThat(raft.leaseDuration()).isEqualTo(RaftGroupConfig.defaults().leaseDuration());
  }

  /**
   * A setting value that passes validation must also be accepted by the component that uses it,
   * which would otherwise fail with an obscure message.
   */
  @Test
  void componentsAcceptMinimumAndMaximumOfEverySetting() {
    List<String> unused = new ArrayList<>();
    for (Setting<?> setting : StoreSettings.CATALOG.settings()) {
      if (!setting.validValues().matches("\\S+ to \\S+")) {
        continue;
      }
      boolean accepted = false;
      boolean used = false;
      for (String end : setting.validValues().split(" to ")) {
        Configuration values = DEFAULTS.with(SettingSource.FILE, Map.of(setting.key(), end));
        if (values.catalog().relations().stream().allMatch(r -> r.holds().test(values))) {
          accepted |= !values.get(setting).equals(DEFAULTS.get(setting));
          used |= !StoreConfig.from(values).equals(StoreConfig.from(DEFAULTS));
        }
      }
      if (accepted && !used) {
        unused.add(setting.key());
      }
    }
    assertThat(unused)
        .as(
            "only the process and its hosted services read these; every other setting must reach a component")
        .allMatch(
            key ->
                key.matches(
                    "(rocksdb|raftdb)\\..*|.*block-cache.*|.*grpc-concurrency|.*grants-max-staleness"
                        + "|background\\.(nice|cpu-limit)"));
  }

  @Test
  void poolsHaveTheConfiguredThreads() {
    Configuration values =
        fromToml(
            """
            server.addr = "127.0.0.1:0"
            cpu-count = 7
            readpool.storage.normal-concurrency = 9
            storage.scheduler-worker-pool-size = 6
            raftstore.store-pool-size = 3
            raftstore.apply-pool-size = 5
            raftstore.worker-pool-size = 4
            import.num-threads = 8
            """);
    RunningStore store =
        new RunningStore(
            "sized",
            new TestPd(77),
            new MemoryEngine(),
            new MemoryEngine(),
            StoreConfig.from(values),
            (component, cause) -> {
              throw new AssertionError(component, cause);
            });
    try {
      RunningStore.get(store.node.start());

      assertThat(values.source(ThreadSettings.COPROCESSOR_THREADS))
          .isEqualTo(SettingSource.DEFAULT);
      assertThat(store.threads)
          .containsAllEntriesOf(
              Map.of(
                  "coprocessor", 7,
                  "read", 9,
                  "write", 6,
                  "region", 3,
                  "apply", 5,
                  "store-worker", 4,
                  "import", 8));
    } finally {
      store.stop();
    }
  }

  private static Configuration fromToml(String toml) {
    return DEFAULTS.with(SettingSource.FILE, ConfigFile.parse(StoreSettings.CATALOG, toml));
  }
}
