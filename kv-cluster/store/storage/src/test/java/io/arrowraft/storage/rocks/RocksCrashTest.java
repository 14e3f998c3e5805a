package io.arrowraft.storage.rocks;

import static io.arrowraft.storage.engine.ColumnFamily.DEFAULT;
import static io.arrowraft.storage.engine.ColumnFamily.RAFT;
import static io.arrowraft.storage.engine.ColumnFamily.WRITE;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests RocksDB recovery after a killed process, a torn write or a full disk. */
class RocksCrashTest {
  private static final int SYNCED = 20;
  private static RocksMemory memory;
  @TempDir Path root;
  private int copies;

  @BeforeAll
  static void reserveMemory() {
    memory = new RocksMemory(32 << 20, 8 << 20);
  }

  @AfterAll
  static void releaseMemory() {
    memory.close();
  }

  @Test
  void dataEngineRecoversSyncedWritesAndNoPartialBatchFromTornWal() throws IOException {
    openWithTornTails(ColumnFamily.dataFamilies(), RocksOptions.dataDefaults(), WRITE);
  }

  @Test
  void logEngineRecoversSyncedWritesAndNoPartialBatchFromTornWal() throws IOException {
    openWithTornTails(ColumnFamily.logFamilies(), RocksOptions.logDefaults(), RAFT);
  }

  private void openWithTornTails(
      List<ColumnFamily> families, RocksOptions options, ColumnFamily family) throws IOException {
    Path origin = root.resolve("origin");
    Path killed = root.resolve("killed");
    long synced;
    long end;
    try (Engine engine = RocksEngine.open(origin, families, options, memory)) {
      for (int i = 0; i < SYNCED; i++) {
        engine.write(new WriteBatch().put(family, key(i), new byte[3_000]), true);
      }
      synced = Files.size(newestLog(origin));
      // The batch is longer than two WAL blocks, so it is stored in fragments.
      engine.write(
          new WriteBatch()
              .put(DEFAULT, key(SYNCED), key(1))
              .put(family, key(SYNCED), new byte[80_000]),
          false);
      end = Files.size(newestLog(origin));
      CrashImages.copy(engine, origin, killed);
    }
    assertThat(end - synced).isGreaterThan(80_000);
    for (long cut : cuts(synced, end)) {
      Path torn = copyOf(killed);
      try (FileChannel log = FileChannel.open(newestLog(torn), StandardOpenOption.WRITE)) {
        log.truncate(cut);
      }
      check(torn, families, options, family, cut == end);
    }
    // A power loss may drop any unsynced block and keep later ones.
    for (long at : new long[] {synced + 3, synced + 100, synced + 33_000, end - 1}) {
      Path garbled = copyOf(killed);
      flip(newestLog(garbled), at);
      check(garbled, families, options, family, false);
    }
    // Corruption in WAL data that a later batch records as synced must be rejected.
    for (long at : new long[] {3, 20, synced / 2, synced - 1}) {
      Path corrupt = copyOf(killed);
      flip(newestLog(corrupt), at);
      assertThatThrownBy(() -> RocksEngine.open(corrupt, families, options, memory))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("is corrupt: sequence number");
    }
  }

  @Test
  void acceptsBatchesCrossingWalBlocksAtAnyOffset() throws IOException {
    Path origin = root.resolve("origin");
    List<ColumnFamily> families = ColumnFamily.dataFamilies();
    RocksOptions options = RocksOptions.dataDefaults();
    int batches = 3_000;
    try (Engine engine = RocksEngine.open(origin, families, options, memory)) {
      for (int i = 0; i < batches; i++) {
        // Vary the size so that some WAL blocks end inside a batch header or just before it.
        engine.write(new WriteBatch().put(WRITE, key(i), new byte[i % 61]), false);
      }
      engine.write(new WriteBatch().put(WRITE, key(batches), new byte[1]), true);
      engine.write(new WriteBatch().put(WRITE, key(batches + 1), new byte[1]), true);
    }
    try (Engine engine = RocksEngine.open(origin, families, options, memory)) {
      for (int i = 0; i < batches; i++) {
        assertThat(engine.get(WRITE, key(i))).hasSize(i % 61);
      }
    }
  }

  /**
   * If the process is killed after recovery, before RocksDB deletes the WAL file that it recovered
   * from, the torn file is still present at the next start.
   */
  @Test
  void ignoresTornWalLeftByEarlierRun() throws IOException {
    Path origin = root.resolve("origin");
    RocksOptions options = RocksOptions.dataDefaults();
    try (Engine engine = RocksEngine.open(origin, ColumnFamily.dataFamilies(), options, memory)) {
      engine.write(new WriteBatch().put(WRITE, key(0), key(0)), true);
      engine.write(new WriteBatch().put(WRITE, key(1), key(1)), false);
    }
    Path log = newestLog(origin);
    flip(log, Files.size(log) - 1);
    Path torn = root.resolve("torn.log");
    Files.copy(log, torn);
    Path killed = root.resolve("killed");
    try (Engine engine = RocksEngine.open(origin, ColumnFamily.dataFamilies(), options, memory)) {
      assertThat(engine.get(WRITE, key(1))).isNull();
      for (int i = 2; i < 9; i++) {
        engine.write(new WriteBatch().put(WRITE, key(i), key(i)), true);
      }
      CrashImages.copy(engine, origin, killed);
    }
    if (!Files.exists(killed.resolve(log.getFileName()))) {
      Files.copy(torn, killed.resolve(log.getFileName()));
    }
    try (Engine engine = RocksEngine.open(killed, ColumnFamily.dataFamilies(), options, memory)) {
      assertThat(engine.get(WRITE, key(0))).isNotNull();
      assertThat(engine.get(WRITE, key(8))).isNotNull();
    }
  }

  @Test
  void treatsCorruptionInUnsyncedDataAsEndOfWal() throws IOException {
    Path origin = root.resolve("origin");
    Path killed = root.resolve("killed");
    try (Engine engine =
        RocksEngine.open(
            origin, ColumnFamily.dataFamilies(), RocksOptions.dataDefaults(), memory)) {
      engine.write(new WriteBatch().put(WRITE, key(0), key(0)), true);
      for (int i = 1; i < 2_000; i++) {
        engine.write(new WriteBatch().put(WRITE, key(i), new byte[100]), false);
      }
      CrashImages.copy(engine, origin, killed);
    }
    flip(newestLog(killed), Files.size(newestLog(killed)) / 2);
    try (Engine engine =
        RocksEngine.open(
            killed, ColumnFamily.dataFamilies(), RocksOptions.dataDefaults(), memory)) {
      assertThat(engine.get(WRITE, key(0))).isNotNull();
      assertThat(engine.get(WRITE, key(900))).isNotNull();
      assertThat(engine.get(WRITE, key(1_999))).isNull();
    }
  }

  private static long[] cuts(long from, long to) {
    return new long[] {
      from, from + 1, from + 6, from + 7, from + 30, from + 40_000, (from + to) / 2, to - 1, to
    };
  }

  private static void check(
      Path directory,
      List<ColumnFamily> families,
      RocksOptions options,
      ColumnFamily family,
      boolean whole) {
    try (Engine engine = RocksEngine.open(directory, families, options, memory)) {
      for (int i = 0; i < SYNCED; i++) {
        assertThat(engine.get(family, key(i))).as("key %s", i).hasSize(3_000);
      }
      assertThat(engine.get(family, key(SYNCED)) != null).isEqualTo(whole);
      assertThat(engine.get(DEFAULT, key(SYNCED)) != null).isEqualTo(whole);
      // The recovered engine accepts new writes.
      engine.write(new WriteBatch().put(family, key(99), key(99)), true);
    }
    try (Engine engine = RocksEngine.open(directory, families, options, memory)) {
      assertThat(engine.get(family, key(99))).isEqualTo(key(99));
      assertThat(engine.get(family, key(0))).hasSize(3_000);
    }
  }

  /** After recovery, a flushed column family must not be ahead of one that was not flushed. */
  @Test
  void crashWithManualWalFlushKeepsSamePrefixInAllFamilies() throws IOException {
    Path origin = root.resolve("manual");
    Path killed = root.resolve("killed");
    RocksOptions options = small().withManualWalFlush(true);
    int written = 3_000;
    try (Engine engine = RocksEngine.open(origin, ColumnFamily.dataFamilies(), options, memory)) {
      engine.write(new WriteBatch().put(DEFAULT, key(-1), key(-1)), true);
      for (int i = 0; i < written; i++) {
        engine.write(
            new WriteBatch().put(WRITE, key(i), new byte[100]).put(DEFAULT, key(i), new byte[1]),
            false);
      }
      awaitFlush(origin);
      CrashImages.copy(engine, origin, killed);
    }
    try (Engine engine = RocksEngine.open(killed, ColumnFamily.dataFamilies(), small(), memory)) {
      assertThat(engine.get(DEFAULT, key(-1))).isNotNull();
      int kept = 0;
      while (kept < written && engine.get(WRITE, key(kept)) != null) {
        assertThat(engine.get(DEFAULT, key(kept)))
            .as("both families of batch %s", kept)
            .isNotNull();
        kept++;
      }
      assertThat(kept).as("batches that survived the kill").isBetween(1, written - 1);
      for (int i = kept; i < written; i++) {
        assertThat(engine.get(WRITE, key(i))).isNull();
        assertThat(engine.get(DEFAULT, key(i))).isNull();
      }
    }
  }

  /** Links the next WAL files to {@code /dev/full}, so that the error comes from RocksDB itself. */
  @Test
  void fullDiskFailsWriteAndLaterSyncWithDiskFull() throws IOException {
    Path full = Path.of("/dev/full");
    assumeThat(full).exists();
    Path directory = root.resolve("full");
    RocksEngine engine = RocksEngine.open(directory, ColumnFamily.dataFamilies(), small(), memory);
    try (engine) {
      engine.write(new WriteBatch().put(DEFAULT, key(0), key(0)), true);
      long next = number(newestLog(directory)) + 1;
      for (long number = next; number < next + 60; number++) {
        Path log = directory.resolve("%06d.log".formatted(number));
        if (!Files.exists(log)) {
          Files.createSymbolicLink(log, full);
        }
      }
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 10_000; i++) {
                  engine.write(new WriteBatch().put(WRITE, key(i), new byte[1_000]), true);
                }
              })
          .isInstanceOfSatisfying(
              EngineException.class,
              e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.DISK_FULL))
          .hasMessageContaining(directory.toString());
      assertThatThrownBy(engine::sync)
          .isInstanceOfSatisfying(
              EngineException.class,
              e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.DISK_FULL))
          .hasMessageContaining("Writes are disabled after an earlier failure");
      assertThat(engine.get(DEFAULT, key(0))).isEqualTo(key(0));
    } finally {
      deleteLinks(directory);
    }
    try (Engine again = RocksEngine.open(directory, ColumnFamily.dataFamilies(), small(), memory)) {
      assertThat(again.get(DEFAULT, key(0)))
          .as("the write synced before the disk filled up")
          .isEqualTo(key(0));
    }
  }

  private static RocksOptions small() {
    RocksOptions defaults = RocksOptions.dataDefaults();
    return new RocksOptions(
        defaults.formatVersion(),
        defaults.bloomBitsPerKey(),
        defaults.compress(),
        defaults.blockBytes(),
        64 * 1024,
        64 * 1024,
        2,
        false,
        false,
        defaults.closeDeadline());
  }

  private static void awaitFlush(Path directory) {
    await("a memtable flush", Duration.ofSeconds(10))
        .until(
            () -> {
              try (Stream<Path> files = Files.list(directory)) {
                return files.anyMatch(file -> file.toString().endsWith(".sst"));
              }
            });
  }

  private static byte[] key(int i) {
    return "k%05d".formatted(i).getBytes(StandardCharsets.US_ASCII);
  }

  private static long number(Path log) {
    return Long.parseLong(log.getFileName().toString().replace(".log", ""));
  }

  private static Path newestLog(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Comparator.comparing(Path::toString))
          .orElseThrow();
    }
  }

  private static void flip(Path file, long at) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[(int) at] ^= 0x55;
    Files.write(file, content, StandardOpenOption.TRUNCATE_EXISTING);
  }

  private static void deleteLinks(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(Files::isSymbolicLink)
          .forEach(
              link -> {
                try {
                  Files.delete(link);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }
  }

  private Path copyOf(Path from) throws IOException {
    Path copy = root.resolve("copy" + copies++);
    CrashImages.copy(from, copy);
    return copy;
  }
}
