package io.arrowraft.coprocessor.columnar.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.RandomPlans;
import io.arrowraft.coprocessor.engine.TestRows;
import io.arrowraft.coprocessor.engine.source.ColumnReader;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.TestVectors;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import net.jqwik.api.Example;

/** Tests that packed columns round-trip their values, are compact and reject corrupt bytes. */
class PackedColumnTest {
  private static TableSchema.Builder keyed() {
    return TableSchema.builder(7, TableName.parse("test.packed"))
        .required("id", DataType.BIGINT)
        .primaryKey("id");
  }

  private static List<PackedColumn> packAndCompare(TestRows table, Plan plan) {
    int rows = table.keys.size();
    List<PackedColumn> columns = TestChunks.pack(table, plan, 0, rows);
    assertThat(
            TestChunks.run(
                PlanRequest.of(plan),
                List.of(TestChunks.window(new ChunkReader(columns).window(0, rows, null)))))
        .isEqualTo(table.run(PlanRequest.of(plan)));
    return columns;
  }

  private static PackedColumn packAndCompare(DataType type, int rows, IntFunction<Object> value) {
    TestRows table = new TestRows(keyed().column("value", type).build());
    for (int row = 0; row < rows; row++) {
      table.add((long) row, value.apply(row));
    }
    return packAndCompare(table, table.scan()).get(1);
  }

  @Example
  void bitPacksNumbersByDividingOutCommonDivisorOfDifferences() {
    PackedColumn column =
        packAndCompare(
            DataType.BIGINT,
            PackedColumn.ROWS_MAX,
            row -> row % 9 == 0 ? null : 1_000_000_007L + row % 8 * 100);
    assertThat(column.byteSize()).isLessThan(PackedColumn.ROWS_MAX * (3 + 1) / Byte.SIZE + 128);
  }

  @Example
  void roundTripsNumbersOfEveryBitWidth() {
    Random random = new Random(1);
    for (int width = 1; width <= Long.SIZE; width++) {
      int shift = Long.SIZE - width;
      packAndCompare(DataType.BIGINT, 70, row -> random.nextLong() >> shift);
    }
    packAndCompare(DataType.BIGINT, 2, row -> row == 0 ? Long.MAX_VALUE : Long.MIN_VALUE);
  }

  @Example
  void supportsEmptyChunks() {
    for (DataType type : RandomPlans.TYPES) {
      assertThat(packAndCompare(type, 0, row -> null).rows()).isZero();
    }
  }

  @Example
  void compressesDistinctStringsIncludingEmptyBlocks() {
    PackedColumn column =
        packAndCompare(
            DataType.STRING,
            5000,
            row -> row / 1024 == 1 || row % 11 == 0 ? null : "carefully final deposits " + row);
    assertThat(column.byteSize()).isLessThan(5000 * 6);
  }

  @Example
  void usesLargeDictionaryOnlyIfValuesRepeatAndFit() {
    assertThat(dictionaryOf(row -> row % 8 == 0 ? null : "session " + row / 8).size())
        .isEqualTo(2_501);
    assertThat(dictionaryOf(row -> row % 2 == 0 ? null : "order " + row)).isNull();
    assertThat(dictionaryOf(row -> "x".repeat(300) + row / 2)).isNull();
  }

  private static Dictionary dictionaryOf(IntFunction<Object> value) {
    BytesVector first = new BytesVector(DataType.STRING, TestVectors.memory());
    packAndCompare(DataType.STRING, 20_000, value).reader().read(new int[] {0}, 1, first);
    return first.dictionary;
  }

  @Example
  void usesSmallerBlocksForLongValues() {
    ColumnReader reader =
        packAndCompare(DataType.BINARY, 30, row -> new byte[100_000 + row]).reader();
    assertThat(reader.blockRows()).isEqualTo(8);
    assertThat(reader.statistics().hasExtremes()).isFalse();
  }

  @Example
  void usesDefaultForRowsThatPredateColumn() {
    TestRows old = new TestRows(keyed().build());
    old.add(1L);
    TestRows table = new TestRows(keyed().column("note", DataType.STRING, true, "none").build());
    table.keys.addAll(old.keys);
    table.values.addAll(old.values);
    table.add(2L, null);
    table.add(3L, "a");
    ColumnStatistics statistics = packAndCompare(table, table.scan()).get(1).reader().statistics();
    assertThat(statistics.nullCount()).isEqualTo(1);
    assertThat(statistics.maxRow()).isZero();
  }

  @Example
  void roundTripsWideTableOfMostlyNulls() {
    List<DataType> types =
        List.of(DataType.SMALLINT, DataType.STRING, DataType.decimal(38, 6), DataType.DOUBLE);
    TableSchema.Builder schema = keyed();
    for (int c = 1; c < 300; c++) {
      schema.column("c" + c, types.get(c % types.size()));
    }
    TestRows table = new TestRows(schema.build());
    RandomPlans plans = new RandomPlans(1);
    for (long id = 0; id < 200; id++) {
      Object[] row = new Object[300];
      row[0] = id;
      plans
          .random()
          .ints(5, 1, row.length)
          .forEach(c -> row[c] = plans.value(types.get(c % types.size())));
      table.add(row);
    }
    packAndCompare(table, table.scan());
  }

  @Example
  void rejectsCorruptBytesAndWrongType() {
    byte[] bytes = packAndCompare(DataType.INTEGER, 20, row -> row).toBytes();
    for (int at = 0; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= 1;
      for (byte[] corrupt : List.of(flipped, Arrays.copyOf(bytes, at))) {
        assertThatThrownBy(() -> PackedColumn.fromBytes(DataType.INTEGER, corrupt))
            .isInstanceOf(CorruptChunkException.class);
      }
    }
    assertThatThrownBy(() -> PackedColumn.fromBytes(DataType.DATE, bytes))
        .hasMessageContaining("Expected a chunk part of type DATE");
  }
}
