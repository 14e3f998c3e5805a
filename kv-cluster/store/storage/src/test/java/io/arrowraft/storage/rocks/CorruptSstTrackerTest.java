package io.arrowraft.storage.rocks;

import static io.arrowraft.storage.engine.ColumnFamily.RAW;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

class CorruptSstTrackerTest {
  private static final int VALUE_BYTES = 100_000;

  @TempDir Path directory;

  private final RocksMemory memory = new RocksMemory(32 << 20, 8 << 20);
  private final Random random = new Random(7);

  @AfterEach
  void close() {
    memory.close();
  }

  private RocksEngine open() {
    return RocksEngine.open(
        directory, ColumnFamily.dataFamilies(), RocksOptions.dataDefaults().withReplicas(), memory);
  }

  private void put(RocksEngine engine, String key) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    WriteBatch batch = new WriteBatch();
    batch.put(RAW, key.getBytes(UTF_8), value);
    engine.write(batch, true);
  }

  private static void compact(RocksEngine engine) throws RocksDBException {
    engine.db().compactRange(engine.handle(RAW));
  }

  private static void damage(String table) throws IOException {
    Path file = Path.of(table);
    byte[] content = Files.readAllBytes(file);
    content[content.length / 3] ^= 1;
    Files.write(file, content);
  }

  private static List<String> tables(RocksEngine engine) {
    return engine.db().getLiveFilesMetaData().stream()
        .map((LiveFileMetaData file) -> file.path() + file.fileName())
        .toList();
  }

  /** Creates a corrupt table file with keys "b" to "d" and makes a compaction fail on it. */
  private void failCompactionOnCorruptFile() throws IOException, RocksDBException {
    String table;
    try (RocksEngine engine = open()) {
      put(engine, "b");
      put(engine, "d");
      compact(engine);
      table = tables(engine).get(0);
    }
    damage(table);
    try (RocksEngine engine = open()) {
      put(engine, "c");
      assertThatThrownBy(() -> compact(engine)).hasMessageContaining("checksum");
      assertThatThrownBy(() -> put(engine, "e")).isInstanceOf(CorruptDataException.class);
    }
  }

  @Test
  void reportsKeyRangeAndDiscardsCorruptFileAfterRestart() throws IOException, RocksDBException {
    failCompactionOnCorruptFile();

    List<String> reported = new ArrayList<>();
    try (RocksEngine engine = open()) {
      engine.discardCorruptData(
          damage -> {
            reported.add(damage.family() + new String(damage.start(), UTF_8));
            assertThat(damage.end()).isEqualTo("d\0".getBytes(UTF_8));
          });
      assertThat(engine.get(RAW, "b".getBytes(UTF_8))).isNull();
      assertThat(engine.get(RAW, "c".getBytes(UTF_8))).hasSize(VALUE_BYTES);
      put(engine, "e");
      compact(engine);
      put(engine, "f");
    }
    assertThat(reported).containsExactly("RAWb");

    try (RocksEngine engine = open()) {
      engine.discardCorruptData(damage -> reported.add("again"));
    }
    assertThat(reported).hasSize(1);
  }

  @Test
  void keepsCorruptFileWhenCallbackThrows() throws IOException, RocksDBException {
    failCompactionOnCorruptFile();

    for (int attempt = 0; attempt < 2; attempt++) {
      try (RocksEngine engine = open()) {
        List<String> before = tables(engine);
        assertThatThrownBy(
                () ->
                    engine.discardCorruptData(
                        damage -> {
                          throw new IllegalStateException("still needed");
                        }))
            .hasMessage("still needed");
        assertThat(tables(engine)).isEqualTo(before);
      }
    }
  }
}
