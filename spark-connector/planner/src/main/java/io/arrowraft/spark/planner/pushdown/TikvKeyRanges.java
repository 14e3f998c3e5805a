package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.TableKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Derives key ranges from filters on the leading columns of the primary key or an index. The next
 * column narrows the ranges as long as all previous columns are restricted to single values. The
 * filters are still evaluated, so a range may be wider than its filter but never narrower.
 */
public final class TikvKeyRanges {
  /** Above this number of ranges, scanning one enclosing range is cheaper. */
  private static final int RANGES_MAX = 1_000;

  private final TableSchema schema;
  private final List<Expression> conditions;

  /** Whether keys end with a plain integer handle instead of datums. */
  private final boolean integerHandle;

  private TikvKeyRanges(TableSchema schema, List<Expression> conditions, boolean integerHandle) {
    this.schema = schema;
    this.conditions = conditions;
    this.integerHandle = integerHandle;
  }

  /**
   * Returns sorted, disjoint ranges that contain every row that satisfies all conditions. The list
   * is empty if no row can.
   *
   * @param conditions filters over the table's columns
   */
  public static List<KeyRange> of(TableSchema schema, List<Expression> conditions) {
    return rows(schema, conditions).ranges();
  }

  /** Like {@link #of}, but also reports which conditions the ranges express. */
  public static KeySelection rows(TableSchema schema, List<Expression> conditions) {
    List<Column> key = schema.keyColumns();
    return new TikvKeyRanges(
            schema, conditions, schema.primaryKey() instanceof PrimaryKey.IntegerHandle)
        .select(TableKeys.tableRange(schema.tableId()), key, !schema.primaryKeyColumns().isEmpty());
  }

  /** Like {@link #rows}, but for the entries of an index. */
  public static KeySelection entries(
      TableSchema schema, IndexSchema index, List<Expression> conditions) {
    List<Column> key = new ArrayList<>();
    index.columnIds().forEach(id -> key.add(schema.columnById(id).orElseThrow()));
    if (!index.unique()) {
      key.addAll(schema.keyColumns());
    }
    return new TikvKeyRanges(schema, conditions, false)
        .select(TableKeys.indexRange(schema.tableId(), index.id()), key, index.unique());
  }

  /**
   * Returns the key ranges within {@code all} that the conditions allow on the given key columns.
   *
   * @param unique whether non-NULL values for all columns identify at most one key
   */
  private KeySelection select(KeyRange all, List<Column> columns, boolean unique) {
    List<KeyRange> ranges = List.of(all);
    List<Expression> expressed = new ArrayList<>();
    List<Expression> remaining = new ArrayList<>(conditions);
    boolean points = true;
    boolean nulls = false;
    for (int i = 0; i < columns.size() && points; i++) {
      Column column = columns.get(i);
      ValueRanges values = ValueRanges.of(schema, column, conditions);
      if ((long) ranges.size() * values.ranges().size() > RANGES_MAX) {
        values = values.span();
      } else {
        remaining.stream()
            .filter(each -> ValueRanges.approximate(schema, column, each))
            .forEach(expressed::add);
        remaining.removeAll(expressed);
      }
      ranges = narrowed(ranges, column, values);
      points = values.ranges().stream().allMatch(ValueRanges::isPoint);
      nulls |= values.hasNull();
    }
    return new KeySelection(
        ranges, expressed, remaining, ranges.isEmpty() || (unique && points && !nulls));
  }

  /**
   * Narrows each prefix range to the allowed values of the next key column.
   *
   * @param prefixes one range for each combination of values of the preceding columns
   */
  private List<KeyRange> narrowed(List<KeyRange> prefixes, Column column, ValueRanges values) {
    List<KeyRange> ranges = new ArrayList<>();
    for (KeyRange prefix : prefixes) {
      for (KeyRange range : values.ranges()) {
        ranges.add(
            new KeyRange(keyAt(prefix, column, range.start()), keyAt(prefix, column, range.end())));
      }
    }
    ranges.removeIf(KeyRange::isEmpty);
    return ranges;
  }

  private Bytes keyAt(KeyRange prefix, Column column, Bytes bound) {
    if (bound.equals(ValueRanges.VALUES.end())) {
      return prefix.end();
    }
    if (bound.equals(ValueRanges.VALUES.start()) && !column.nullable()) {
      return prefix.start();
    }
    ByteBuffer datum = ByteBuffer.wrap(bound.unsafeArray());
    int length = Datums.skipDatum(datum, 0, bound.length());
    KeyRange place;
    if (integerHandle) {
      long handle = Datums.intDatum(datum, 0, length);
      place = TableKeys.handleRange(schema.tableId(), handle, handle);
    } else {
      place =
          KeyRange.prefix(
              new KeyBuilder()
                  .raw(prefix.start().unsafeArray())
                  .raw(Arrays.copyOf(bound.unsafeArray(), length))
                  .toByteArray());
    }
    return length == bound.length() ? place.start() : place.end();
  }
}
