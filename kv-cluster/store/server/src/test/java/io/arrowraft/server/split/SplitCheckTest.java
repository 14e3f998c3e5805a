package io.arrowraft.server.split;

import static io.arrowraft.server.apply.RegionFixture.bytes;
import static io.arrowraft.server.apply.RegionFixture.region;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SplitCheckTest {
  private final MemoryEngine engine = new MemoryEngine();
  private final Region whole = region(1, "", "");

  @Test
  void doesNotSplitSmallRegion() {
    fillRaw(10, 100);

    SplitCheck.Result result = SplitCheck.run(engine, whole, 10_000, 1 << 20);

    assertThat(result.splitKeys()).isEmpty();
    assertThat(result.counts().keys()).isEqualTo(10);
    assertThat(result.counts().bytes()).isEqualTo(10 * (4 + 100));
  }

  @Test
  void splitsLargeRegionIntoEvenParts() {
    fillRaw(1000, 100);

    List<byte[]> cuts = SplitCheck.run(engine, whole, 20_800, 1 << 20).splitKeys();

    assertThat(cuts)
        .containsExactly(encoded("0199"), encoded("0399"), encoded("0599"), encoded("0799"));
  }

  @Test
  void halvesAnyRegionWithAtLeastTwoRows() {
    assertThat(SplitCheck.halve(engine, whole).splitKeys()).isEmpty();
    fillRaw(1, 100);
    assertThat(SplitCheck.halve(engine, whole).splitKeys()).isEmpty();
    fillRaw(2, 100);
    assertThat(SplitCheck.halve(engine, whole).splitKeys()).hasSize(1);
    fillRaw(10, 100);
    assertThat(SplitCheck.halve(engine, whole).splitKeys()).containsExactly(encoded("0004"));
  }

  @Test
  void doesNotSplitOffSmallRemainder() {
    fillRaw(450, 100);

    assertThat(SplitCheck.run(engine, whole, 20_800, 1 << 20).splitKeys())
        .containsExactly(encoded("0199"));
  }

  @Test
  void splitsByKeyCount() {
    fillRaw(1000, 1);

    List<byte[]> cuts = SplitCheck.run(engine, whole, 1 << 20, 400).splitKeys();

    assertThat(cuts).containsExactly(encoded("0399"), encoded("0799"));
  }

  @Test
  void splitsRawKeysWithLongCommonPrefixAtExistingKey() {
    for (int i = 0; i < 1000; i++) {
      engine.write(
          new WriteBatch()
              .put(ColumnFamily.RAW, bytes("customer/%04d".formatted(i)), new byte[100]),
          false);
    }

    assertThat(SplitCheck.run(engine, whole, 1 << 20, 500).splitKeys())
        .containsExactly(bytes("customer/0500"));
  }

  @Test
  void countsOnlyKeysInsideRegion() {
    fillRaw(1000, 100);

    SplitCheck.Result result = SplitCheck.run(engine, region(1, "0100", "0110"), 100_000, 1 << 20);

    assertThat(result.counts().keys()).isEqualTo(10);
  }

  @Test
  void neverSplitsBetweenVersionsOfOneRow() {
    byte[] row = encoded("row-0001");
    for (long version = 0; version < 100; version++) {
      engine.write(
          new WriteBatch()
              .put(ColumnFamily.WRITE, withVersion(row, version), bytes("P" + "x".repeat(50))),
          false);
    }
    byte[] next = encoded("row-0002");
    engine.write(
        new WriteBatch()
            .put(ColumnFamily.WRITE, withVersion(next, 1), bytes("P" + "x".repeat(3000))),
        false);

    List<byte[]> cuts = SplitCheck.run(engine, whole, 1000, 1 << 20).splitKeys();

    assertThat(cuts).allSatisfy(cut -> assertThat(cut.length).isEqualTo(row.length));
    assertThat(cuts).contains(next);
  }

  @Test
  void stripsVersionSuffixOnlyFromEncodedKeys() {
    assertThat(Memcomparable.withoutSuffix(bytes("plain"))).isEqualTo(bytes("plain"));
    byte[] row = encoded("a-key-of-more-than-one-group");
    assertThat(Memcomparable.withoutSuffix(withVersion(row, 7))).isEqualTo(row);
    assertThat(Memcomparable.withoutSuffix(row)).isEqualTo(row);
  }

  private void fillRaw(int keys, int valueBytes) {
    for (int i = 0; i < keys; i++) {
      engine.write(
          new WriteBatch()
              .put(ColumnFamily.RAW, bytes(String.format("%04d", i)), new byte[valueBytes]),
          false);
    }
  }

  /**
   * Encodes a key in memcomparable format: groups of eight bytes, each followed by 0xFF minus the
   * number of padding bytes.
   */
  private static byte[] encoded(String key) {
    byte[] plain = bytes(key);
    int groups = plain.length / 8 + 1;
    byte[] out = new byte[groups * 9];
    for (int group = 0; group < groups; group++) {
      int from = group * 8;
      int length = Math.min(8, plain.length - from);
      System.arraycopy(plain, from, out, group * 9, length);
      out[group * 9 + 8] = (byte) (0xFF - (8 - length));
    }
    return out;
  }

  private static byte[] withVersion(byte[] row, long version) {
    byte[] key = Arrays.copyOf(row, row.length + 8);
    ByteBuffer.wrap(key).putLong(row.length, ~version);
    return key;
  }
}
