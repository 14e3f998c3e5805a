package io.arrowraft.table.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexEntriesTest {
  private static final TableSchema NUMBERED =
      TableSchema.builder(7, TableName.parse("shop.people"))
          .required("id", DataType.BIGINT)
          .column("mail", DataType.STRING)
          .column("born", DataType.DATE)
          .column("score", DataType.DOUBLE)
          .primaryKey("id")
          .index("by_mail", true, "mail")
          .index("by_born", false, "born", "score")
          .build();

  private static final TableSchema NAMED =
      TableSchema.builder(8, TableName.parse("shop.lines"))
          .required("part", DataType.STRING)
          .required("line", DataType.INTEGER)
          .column("code", DataType.BIGINT)
          .primaryKey("part", "line")
          .index("by_code", true, "code")
          .build();

  private static final byte[] ROW = TableKeys.rowKey(7, 5);
  private static final byte[] NAMED_ROW = TableKeys.rowKey(NAMED, new Object[] {"a b", 3}, 0);

  @Test
  void uniqueEntryWithoutNullsStoresIntegerHandleInValue() {
    IndexEntry entry = entry(NUMBERED, "by_mail", ROW, 5L, "a@b", null, null);
    assertThat(entry.distinct()).isTrue();
    assertThat(HexFormat.of().formatHex(entry.key().toByteArray()))
        .isEqualTo(
            HexFormat.of().formatHex("t".getBytes(StandardCharsets.UTF_8))
                + "8000000000000007"
                + "5f69"
                + "8000000000000001"
                + "01"
                + "6140620000000000"
                + "fa");
    assertThat(HexFormat.of().formatHex(entry.value().toByteArray())).isEqualTo("0000000000000005");
    assertThat(rowKey(NUMBERED, entry)).isEqualTo(ROW);
  }

  @Test
  void uniqueEntryWithNullStoresHandleInKey() {
    IndexEntry entry = entry(NUMBERED, "by_mail", ROW, 5L, null, null, null);
    assertThat(entry.distinct()).isFalse();
    assertThat(HexFormat.of().formatHex(entry.key().toByteArray()))
        .endsWith("8000000000000001" + "00" + "03" + "8000000000000005");
    assertThat(HexFormat.of().formatHex(entry.value().toByteArray())).isEqualTo("30");
    assertThat(rowKey(NUMBERED, entry)).isEqualTo(ROW);
  }

  @Test
  void nonUniqueEntryStoresHandleInKey() {
    IndexEntry entry = entry(NUMBERED, "by_born", ROW, 5L, "x", LocalDate.of(2000, 2, 29), -1.5);
    assertThat(entry.distinct()).isFalse();
    assertThat(HexFormat.of().formatHex(entry.key().toByteArray()))
        .endsWith("03" + "8000000000000005");
    assertThat(rowKey(NUMBERED, entry)).isEqualTo(ROW);
  }

  @Test
  void compositeHandleUsesIndexValueVersionOne() {
    IndexEntry entry = entry(NAMED, "by_code", NAMED_ROW, "a b", 3, 9L);
    String handle = HexFormat.of().formatHex(NAMED_ROW, TableKeys.PREFIX_LENGTH, NAMED_ROW.length);
    assertThat(HexFormat.of().formatHex(entry.value().toByteArray()))
        .isEqualTo("007d01" + "7f" + String.format("%04x", handle.length() / 2) + handle);
    assertThat(rowKey(NAMED, entry)).isEqualTo(NAMED_ROW);
    IndexEntry shared = entry(NAMED, "by_code", NAMED_ROW, "a b", 3, null);
    assertThat(HexFormat.of().formatHex(shared.value().toByteArray())).isEqualTo("007d01");
    assertThat(HexFormat.of().formatHex(shared.key().toByteArray())).endsWith("00" + handle);
    assertThat(rowKey(NAMED, shared)).isEqualTo(NAMED_ROW);
  }

  @Test
  void decodesIndexAndKeyColumnsOfEveryEntryLayout() {
    LocalDate born = LocalDate.of(2000, 2, 29);

    assertThat(stored(NUMBERED, "by_mail", ROW, 5L, "a@b", null, null)).containsExactly("a@b", 5L);
    assertThat(stored(NUMBERED, "by_mail", ROW, 5L, null, born, null)).containsExactly(null, 5L);
    assertThat(stored(NUMBERED, "by_born", ROW, 5L, "x", null, -1.5))
        .containsExactly(null, -1.5, 5L);
    assertThat(stored(NAMED, "by_code", NAMED_ROW, "a b", 3, 9L)).containsExactly(9L, "a b", 3);
    assertThat(stored(NAMED, "by_code", NAMED_ROW, "a b", 3, null)).containsExactly(null, "a b", 3);
  }

  @Test
  void roundTripsKeysOfEveryLength() {
    for (int length = 0; length < 300; length++) {
      String part = "p".repeat(length);
      byte[] rowKey = TableKeys.rowKey(NAMED, new Object[] {part, 3}, 0);

      assertThat(stored(NAMED, "by_code", rowKey, part, 3, null)).containsExactly(null, part, 3);
    }
  }

  private static Object[] stored(TableSchema schema, String name, byte[] rowKey, Object... row) {
    IndexSchema index = schema.index(name).orElseThrow();
    IndexEntry entry = entry(schema, name, rowKey, row);
    return IndexEntries.storedValues(
        schema,
        index,
        IndexEntries.storedColumns(schema, index),
        entry.key().toByteArray(),
        entry.value().toByteArray());
  }

  @Test
  void decodesRowKeyFromTidbEntryWithRestoredData() {
    IndexEntry entry = entry(NUMBERED, "by_mail", ROW, 5L, "a@b", null, null);
    // Layout: tail length, restored data (a one-column row), handle.
    byte[] value = HexFormat.of().parseHex("08" + "800001000000020300614062" + "0000000000000005");
    IndexSchema index = NUMBERED.index("by_mail").orElseThrow();
    assertThat(IndexEntries.rowKeyOf(NUMBERED, index, entry.key().toByteArray(), value))
        .isEqualTo(ROW);
  }

  @Test
  void reportsTruncatedValueAsCorrupt() {
    IndexEntry entry = entry(NAMED, "by_code", NAMED_ROW, "a b", 3, 9L);
    byte[] value = entry.value().toByteArray();
    assertThatThrownBy(
            () ->
                IndexEntries.rowKeyOf(
                    NAMED,
                    entry.index(),
                    entry.key().toByteArray(),
                    Arrays.copyOf(value, value.length - 1)))
        .isInstanceOf(CorruptRowException.class)
        .hasMessageContaining("by_code");
  }

  @Test
  void rangesRespectInclusiveAndExclusiveBounds() {
    IndexSchema index = NUMBERED.index("by_born").orElseThrow();
    LocalDate day = LocalDate.of(2020, 1, 1);
    IndexEntries.Bound one = new IndexEntries.Bound(1.0, true);
    IndexEntries.Bound belowTwo = new IndexEntries.Bound(2.0, false);
    KeyRange from = IndexEntries.rangeOf(NUMBERED, index, List.of(day), one, null);
    KeyRange between = IndexEntries.rangeOf(NUMBERED, index, List.of(day), one, belowTwo);
    KeyRange below = IndexEntries.rangeOf(NUMBERED, index, List.of(day), null, belowTwo);
    KeyRange whole = IndexEntries.rangeOf(NUMBERED, index, List.of(day));
    for (Object score : new Object[] {null, 0.5, 1.0, 1.5, 2.0, 2.5}) {
      Bytes key = entry(NUMBERED, "by_born", ROW, 5L, "x", day, score).key();
      double number = score == null ? Double.NaN : (Double) score;
      assertThat(from.contains(key)).as("from 1: %s", score).isEqualTo(number >= 1);
      assertThat(between.contains(key))
          .as("1 to 2: %s", score)
          .isEqualTo(number >= 1 && number < 2);
      assertThat(below.contains(key)).as("below 2: %s", score).isEqualTo(number < 2);
      assertThat(whole.contains(key)).isTrue();
    }
    Bytes other = entry(NUMBERED, "by_born", ROW, 5L, "x", day.plusDays(1), 1.0).key();
    assertThat(whole.contains(other)).isFalse();
    assertThat(from.contains(other)).isFalse();
  }

  @Test
  void formatsKeysForDisplay() {
    assertThat(TableKeyFormatter.of(NUMBERED, ROW)).isEqualTo("primary key (5)");
    assertThat(TableKeyFormatter.of(NAMED, NAMED_ROW)).isEqualTo("primary key (a b, 3)");
    assertThat(
            TableKeyFormatter.of(
                NUMBERED,
                entry(NUMBERED, "by_mail", ROW, 5L, "a@b", null, null).key().toByteArray()))
        .isEqualTo("index by_mail, key (a@b)");
  }

  private static IndexEntry entry(TableSchema schema, String index, byte[] rowKey, Object... row) {
    return IndexEntries.of(schema, schema.index(index).orElseThrow(), row, rowKey);
  }

  private static byte[] rowKey(TableSchema schema, IndexEntry entry) {
    return IndexEntries.rowKeyOf(
        schema, entry.index(), entry.key().toByteArray(), entry.value().toByteArray());
  }
}
