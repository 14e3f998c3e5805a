package io.arrowraft.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

class DeletionCompactionTest {
  private static final ColumnFamily FAMILY = ColumnFamily.WRITE;
  private static final int KEYS = 4_000;

  @Test
  void freesDeletedKeysAndRangesAndRewritesNoOtherFile(@TempDir Path directory)
      throws RocksDBException {
    try (RocksMemory memory = new RocksMemory(64 << 20, 64 << 20);
        RocksEngine engine =
            RocksEngine.open(
                directory,
                ColumnFamily.dataFamilies(),
                RocksOptions.dataDefaults().withTableBytes(256 << 10),
                memory);
        FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      DeletionCompaction compaction = new DeletionCompaction(engine, () -> true, null);
      Random random = new Random(1);
      WriteBatch rows = new WriteBatch().delete(FAMILY, key(KEYS));
      for (int i = 0; i < KEYS; i++) {
        byte[] value = new byte[1_000];
        random.nextBytes(value);
        rows.put(FAMILY, key(i), value);
      }
      engine.write(rows, false);
      compaction.compact();
      long full = bytes(engine);
      List<String> before = files(engine);

      engine.write(new WriteBatch().deleteRange(FAMILY, key(0), key(KEYS / 2)), false);
      engine.db().flush(flush, engine.handle(FAMILY));
      assertThat(bytes(engine)).as("without help").isGreaterThan(full);
      compaction.compact();
      assertThat(bytes(engine)).isBetween(full * 45 / 100, full * 55 / 100);

      WriteBatch deletions = new WriteBatch();
      for (int i = KEYS / 2; i < KEYS * 3 / 4; i++) {
        deletions.delete(FAMILY, key(i));
      }
      engine.write(deletions, false);
      compaction.compact();
      assertThat(bytes(engine)).isBetween(full * 20 / 100, full * 30 / 100);
      assertThat(files(engine)).containsAnyElementsOf(before);
      assertThat(engine.get(FAMILY, key(KEYS - 1))).hasSize(1_000);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static List<String> files(RocksEngine engine) {
    return engine.db().getLiveFilesMetaData().stream().map(LiveFileMetaData::fileName).toList();
  }

  private static long bytes(RocksEngine engine) {
    return engine.db().getLiveFilesMetaData().stream().mapToLong(LiveFileMetaData::size).sum();
  }
}
