package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.spark.planner.pushdown.JoinKeys;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.Column;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.DataType;
import org.jspecify.annotations.Nullable;

/**
 * A scan column whose values filter other scans of the same query. The driver reads it just before
 * the first of those scans runs, using this scan's filters and timestamp. Thread-safe.
 */
public final class JoinKeySource {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Maximum number of variable-length keys. Smaller than the limit for fixed-length keys, because
   * the driver must hold the keys in memory.
   */
  private static final int STRINGS_MAX = KeySet.KEYS_MAX / 8;

  private final RuntimeFilteredBatch batch;
  private final Column column;

  /** The index of the column in the output of {@link #batch}. */
  private final int index;

  /** The cached join keys, or null until they are read. */
  private @Nullable Optional<List<Object>> values;

  JoinKeySource(RuntimeFilteredBatch scan, int position) {
    ScanSpec spec = scan.unfiltered().spec();
    this.column = spec.schema().columns().get(position);
    // With HAVING, the groups that the stores return include all groups that Spark will keep.
    ScanSpec keys =
        spec.having().isPresent()
            ? spec
            : spec.withAggregates(Optional.empty())
                .withOutputs(List.of(position))
                .withExtracted(List.of());
    this.index =
        IntStream.range(0, keys.readSchema().size())
            .mapToObj(keys::joinKeyPositionOf)
            .toList()
            .indexOf(Optional.of(position));
    this.batch =
        new RuntimeFilteredBatch(
            scan.unfiltered().with(keys.withAligned(Optional.empty())), scan.filters());
  }

  /**
   * Returns the keys as Spark's internal values, or empty if there are too many to be useful or the
   * read times out.
   */
  synchronized Optional<List<Object>> values() {
    if (values == null) {
      values = read();
    }
    return values;
  }

  private Optional<List<Object>> read() {
    TikvBatch filtered = batch.filtered();
    ScanSpec spec = filtered.spec();
    DataType type = SparkTypes.toSpark(column.type());
    long limit = UnsafeRow.isFixedLength(type) ? KeySet.KEYS_MAX : STRINGS_MAX;
    if (spec.isSelective() || spec.having().isPresent()) {
      // A filter that keeps most of a table also keeps most of the rows that reference it.
      long all =
          filtered.with(ScanSpec.of(spec.schema(), spec.options(), spec.session())).rowsInRanges();
      limit = Math.min(limit, Math.max(JoinKeys.LISTED_MAX, all * 2 / 3));
    } else if (!batch.filters().isEmpty()) {
      return Optional.empty(); // unselective: this scan's join filters could not be applied
    }
    return DriverRead.rows(
        filtered,
        scan -> List.of(scan.planInputPartitions()),
        limit,
        TIMEOUT,
        row -> row.isNullAt(index) ? null : InternalRow.copyValue(row.get(index, type)));
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof JoinKeySource that && index == that.index && batch.equals(that.batch));
  }

  @Override
  public int hashCode() {
    return batch.unfiltered().hashCode();
  }

  @Override
  public String toString() {
    return batch.unfiltered().spec().schema().tableName() + "." + column.name();
  }
}
