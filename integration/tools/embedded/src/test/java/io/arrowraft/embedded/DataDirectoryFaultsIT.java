package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletes, truncates or corrupts one file of a store's or PD member's directory at a time. The
 * cluster must start with all acknowledged data, or fail with an error that names the directory.
 */
class DataDirectoryFaultsIT {
  private static final long SEED = Long.getLong("directory-faults.seed", 1);
  private static final int SAMPLE = Integer.getInteger("directory-faults.count", 12);
  private static final int KEYS_PER_RUN = 5;
  private static final int RUNS = 2;

  private enum Kind {
    DELETE,
    TRUNCATE,
    CORRUPT
  }

  private record Fault(Path file, Kind kind) {}

  @TempDir private Path temporary;
  private long dataVersion;

  @Test
  void sampledFileFaultsNeverLoseDataSilently() throws IOException {
    injectFaults(SAMPLE);
  }

  @Test
  @Tag("nightly")
  void allFileFaultsNeverLoseDataSilently() throws IOException {
    injectFaults(Integer.MAX_VALUE);
  }

  @Test
  void storeRejectsAnOlderCopyOfItsWholeDirectory() throws IOException {
    Path directory = temporary.resolve("cluster");
    Path store = directory.resolve("store-1");
    Path copy = temporary.resolve("copy");
    runUntilHeartbeat(directory);
    for (Path file : contents(store)) {
      Files.copy(file, copy.resolve(store.relativize(file)));
    }
    runUntilHeartbeat(directory);
    Path latest = Files.move(store, temporary.resolve("latest"));
    Files.move(copy, store);

    assertThatThrownBy(() -> start(directory).close())
        .hasStackTraceContaining("its data directory is an older copy");

    Files.move(store, copy);
    Files.move(latest, store);
    start(directory).close();
  }

  /** Runs a cluster until the placement driver has processed a heartbeat of this run. */
  private void runUntilHeartbeat(Path directory) {
    try (EmbeddedCluster cluster = start(directory);
        AsyncClient client = connect(cluster)) {
      long before = dataVersion;
      while (dataVersion == before) {
        dataVersion = client.await(client.placement().stores()).get(0).meta().getDataVersion();
      }
    }
  }

  private void injectFaults(int count) throws IOException {
    Path origin = temporary.resolve("origin");
    // Start the cluster twice, so that recovery during the second start flushes the first run's WAL
    // to SST files.
    for (int run = 0; run < RUNS; run++) {
      try (EmbeddedCluster cluster = start(origin);
          AsyncClient client = connect(cluster)) {
        for (int i = run * KEYS_PER_RUN; i < (run + 1) * KEYS_PER_RUN; i++) {
          client.await(client.raw().put(key(i), key(i)));
        }
      }
    }
    List<Fault> faults = new ArrayList<>();
    for (Path file : contents(origin)) {
      if (Files.isDirectory(file)) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as("%s", file)
            .isEqualTo("rwx------");
        continue;
      }
      for (Kind kind : Files.size(file) == 0 ? List.of(Kind.DELETE) : List.of(Kind.values())) {
        faults.add(new Fault(origin.relativize(file), kind));
      }
    }
    Random random = new Random(SEED);
    Collections.shuffle(faults, random);
    for (int i = 0; i < Math.min(count, faults.size()); i++) {
      Path copy = temporary.resolve("copy-" + i);
      for (Path file : contents(origin)) {
        Files.copy(file, copy.resolve(origin.relativize(file)));
      }
      inject(copy.resolve(faults.get(i).file()), faults.get(i).kind(), random);
      check(copy, faults.get(i));
    }
  }

  private static void inject(Path file, Kind kind, Random random) throws IOException {
    byte[] content = Files.readAllBytes(file);
    switch (kind) {
      case DELETE -> Files.delete(file);
      case TRUNCATE -> Files.write(file, Arrays.copyOf(content, random.nextInt(content.length)));
      case CORRUPT -> {
        content[random.nextInt(content.length)] ^= 0x55;
        Files.write(file, content);
      }
    }
  }

  private static void check(Path directory, Fault fault) {
    String what = fault + ", seed " + SEED;
    EmbeddedCluster started;
    try {
      started = start(directory);
    } catch (EngineException rejected) {
      assertThat(rejected)
          .as(what)
          .hasMessageContaining(directory.resolve(fault.file().getName(0)).toString());
      return;
    } catch (RuntimeException unclear) {
      throw new AssertionError(what, unclear);
    }
    try (EmbeddedCluster cluster = started;
        AsyncClient client = connect(cluster)) {
      for (int i = 0; i < RUNS * KEYS_PER_RUN; i++) {
        assertThat(client.await(client.raw().get(key(i)))).as(what).contains(key(i));
      }
    } catch (RuntimeException unavailable) {
      throw new AssertionError(what, unavailable);
    }
  }

  private static EmbeddedCluster start(Path directory) {
    return EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
  }

  private static AsyncClient connect(EmbeddedCluster cluster) {
    return AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
  }

  private static List<Path> contents(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  private static Bytes key(int i) {
    return Bytes.ofUtf8("key-" + i);
  }
}
