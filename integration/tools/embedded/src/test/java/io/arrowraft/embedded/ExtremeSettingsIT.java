package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster still serves with the smallest pools and buffers and with slow Raft timing. */
class ExtremeSettingsIT {
  private static final int ROUNDS = 12;

  @TempDir private Path directory;

  @Test
  void servesAndRestartsWithMinimalResources() throws Exception {
    Path file = directory.resolve("cluster.toml");
    Files.writeString(
        file,
        """
        election-interval = "2s"
        tso-save-interval = "1s"
        tso-update-physical-interval = "250ms"
        readpool.storage.normal-concurrency = 1
        readpool.coprocessor.normal-concurrency = 1
        import.num-threads = 1
        coprocessor.region-split-size = "2MiB"
        raftdb = { max-background-jobs = 1, defaultcf.write-buffer-size = "2MiB" }
        [storage]
        block-cache.capacity = "8MiB"
        scheduler-worker-pool-size = 1
        [rocksdb]
        max-background-jobs = 1
        defaultcf = { write-buffer-size = "2MiB", block-size = "1KiB", bloom-filter-bits-per-key = 0 }
        [raftstore]
        raft-base-tick-interval = "500ms"
        raft-election-timeout-ticks = 4
        hibernate-regions = false
        worker-pool-size = 1
        raft-log-gc-tick-interval = "100ms"
        raft-log-gc-threshold = 0
        split-region-check-tick-interval = "100ms"
        """);
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory.resolve("cluster")).withConfigFile(file);
    Bytes value = Bytes.ofUtf8("x".repeat(512 << 10));
    for (int start = 1; start <= 2; start++) {
      try (EmbeddedCluster cluster = EmbeddedCluster.start(options);
          AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
        for (int round = (start - 1) * ROUNDS; round < start * ROUNDS; round++) {
          Bytes key = Bytes.ofUtf8("key-" + round);
          client.transact(
              transaction -> {
                transaction.put(key, value);
                return null;
              });
        }
        for (int round = 0; round < start * ROUNDS; round++) {
          Bytes key = Bytes.ofUtf8("key-" + round);
          assertThat(client.await(client.await(client.snapshot()).get(key))).contains(value);
        }
        cluster.check();
      }
    }
  }
}
