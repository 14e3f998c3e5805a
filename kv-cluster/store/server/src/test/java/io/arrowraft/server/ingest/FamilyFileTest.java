package io.arrowraft.server.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.memory.MemoryEngine;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class FamilyFileTest {
  /** Stores of different releases compare this checksum, so its definition must not change. */
  @Test
  void checksumCoversLengthsKeyAndValueOfEachPair() {
    Random random = new Random(1);
    CRC32 expected = new CRC32();
    StagedFile identity = StagedFile.newBuilder().setName("file").build();
    try (MemoryEngine engine = new MemoryEngine();
        FamilyFile file = new FamilyFile(engine, ColumnFamily.RAW, identity)) {
      for (int number = 0; number < 5_000; number++) {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        byte[] value = new byte[random.nextInt(number % 100 == 0 ? 20_000 : 40)];
        random.nextBytes(value);
        file.put(key, value, key, false);
        expected.update(ByteBuffer.allocate(8).putInt(key.length).putInt(value.length).flip());
        expected.update(key);
        expected.update(value);
      }

      assertThat(file.finish().getChecksum()).isEqualTo((int) expected.getValue());
    }
  }
}
