package io.arrowraft.table.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.RowWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests the row format by column id, without a schema. */
class RowLayoutTest {

  /** Ids have 1 to 31 bits and arrive in any order, and the writer and the layout are reused. */
  @Property(tries = 100)
  void findsEveryColumnOfConsecutiveRowsInOneBuffer(@ForAll long seed) {
    Random random = new Random(seed);
    RowWriter writer = new RowWriter();
    RowLayout layout = new RowLayout();
    for (int row = 0; row < 4; row++) {
      int idBound = 1 << (1 + random.nextInt(30));
      Map<Long, Long> columns = new LinkedHashMap<>();
      for (int i = random.nextInt(60); i > 0; i--) {
        Long value = random.nextBoolean() ? null : random.nextLong() >> random.nextInt(64);
        columns.put(1L + random.nextInt(idBound), value);
      }
      writer.reset();
      columns.forEach(
          (id, value) -> {
            if (value == null) {
              writer.setNull(id);
            } else {
              writer.setLong(id, value);
            }
          });
      byte[] encoded = writer.toByteArray();
      int start = random.nextInt(100);
      ByteBuffer buffer = littleEndian(new byte[start + encoded.length + 9]).put(start, encoded);

      layout.parse(buffer, start, start + encoded.length);

      Map<Long, Long> read = new LinkedHashMap<>();
      for (long id : columns.keySet()) {
        int slot = layout.find(id);
        read.put(
            id,
            slot == RowLayout.NULL
                ? null
                : RowLayout.readInt(buffer, layout.valueStart(slot), layout.valueEnd(slot)));
      }
      assertThat(read).isEqualTo(columns);
      assertThat(layout.find(idBound + 1L)).isEqualTo(RowLayout.ABSENT);
    }
  }

  @Test
  void usesLargeFormatExactlyWhenAnIdOrAnOffsetExceedsTheSmallOne() {
    assertThat(isLarge(new RowWriter().setLong(255, 1).setNull(254))).isFalse();
    assertThat(isLarge(new RowWriter().setNull(255))).isFalse();
    assertThat(isLarge(new RowWriter().setBytes(1, new byte[65_535]))).isFalse();

    assertThat(isLarge(new RowWriter().setLong(256, 1).setLong(1, 1))).isTrue();
    assertThat(isLarge(new RowWriter().setNull(256).setNull(1))).isTrue();
    assertThat(isLarge(new RowWriter().setBytes(1, new byte[65_536]))).isTrue();
  }

  @Test
  void rejectsColumnThatIsSetTwice() {
    RowWriter writer = new RowWriter().setLong(2, 1).setLong(3, 1).setLong(2, 1);

    assertThatThrownBy(writer::toByteArray).hasMessageContaining("2 was set twice");
  }

  @Test
  void reportsTruncatedIdsAsCorruptAlsoAfterARowWithTheSameHeader() {
    byte[] row = new RowWriter().setNull(1).setNull(2).toByteArray();
    RowLayout layout = new RowLayout();
    layout.parse(littleEndian(row), 0, row.length);
    byte[] truncated = Arrays.copyOf(row, row.length - 1);

    assertThatThrownBy(() -> layout.parse(littleEndian(truncated), 0, truncated.length))
        .isInstanceOf(CorruptRowException.class);
  }

  private static boolean isLarge(RowWriter writer) {
    byte[] row = writer.toByteArray();
    RowLayout layout = new RowLayout();
    layout.parse(littleEndian(row), 0, row.length);
    return layout.isLarge();
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
