package io.arrowraft.spark.planner.statistics.analyze;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.hash.HllRegister;
import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.pushdown.KeyDatums;
import io.arrowraft.spark.planner.statistics.ColumnDistribution;
import io.arrowraft.spark.planner.statistics.ValueHistogram;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Accumulates the statistics of one column. Counts, distinct values (HyperLogLog), the minimum and
 * the maximum are merged from partial aggregates. The histogram and the lengths come from a sample.
 */
final class ColumnSummary {
  /** The number of {@link #aggregates}. */
  static final int AGGREGATES = 4;

  private static final int BUCKETS_MAX = 128;

  /** Bucket limit across all columns, whose histograms are stored in a single value. */
  private static final int TABLE_BUCKETS_MAX = 16_384;

  /** Strings and binary values are truncated to this length in histograms. */
  private static final int STRING_BYTES_MAX = 48;

  private final TableSchema table;
  private final Column column;
  private final byte[] ranks = new byte[1 << HllRegister.BITS_MAX];
  private final TreeSet<Bytes> extremes = new TreeSet<>();
  private final List<Bytes> sample = new ArrayList<>();
  private final LongSummaryStatistics lengths = new LongSummaryStatistics();
  private long values;

  ColumnSummary(TableSchema table, Column column) {
    this.table = table;
    this.column = column;
  }

  Expression reference() {
    return Expression.column(table.indexOf(column.id()), column.type());
  }

  /** Returns an INTEGER hash of a value, from which a sketch is built. */
  static Expression register(Expression value) {
    Expression bits = Expression.Literal.of(DataType.INTEGER, (long) HllRegister.BITS_MAX);
    return Expression.call(HllRegister.NAME, DataType.INTEGER, value, bits);
  }

  List<AggregateCall> aggregates() {
    Expression value = reference();
    return List.of(
        AggregateCall.count(value),
        new AggregateCall(
            AggregateFunction.HLL_SKETCH, Optional.of(register(value)), DataType.BINARY),
        AggregateCall.min(value),
        AggregateCall.max(value));
  }

  /** Merges one partial result of {@link #aggregates}. */
  void merge(List<Object> partial) {
    if ((Long) partial.get(0) == 0) {
      return;
    }
    values += (Long) partial.get(0);
    byte[] sketch = (byte[]) partial.get(1);
    for (int i = 0; i < sketch.length; i++) {
      ranks[i] = (byte) Math.max(ranks[i], sketch[i]);
    }
    partial.subList(2, AGGREGATES).forEach(extreme -> extremes.add(datum(extreme)));
    if (extremes.size() > 2) {
      extremes.subSet(extremes.first(), false, extremes.last(), false).clear();
    }
  }

  void addSampled(Object value) {
    if (value != null) {
      sample.add(datum(value));
      lengths.accept(
          value instanceof byte[] bytes
              ? bytes.length
              : SparkTypes.toSpark(column.type()).defaultSize());
    }
  }

  private Bytes datum(Object value) {
    return KeyDatums.of(
        column,
        value instanceof byte[] bytes
            ? Arrays.copyOf(bytes, Math.min(bytes.length, STRING_BYTES_MAX))
            : value);
  }

  /**
   * Returns the result.
   *
   * @param rowsRead the rows that were aggregated, at least 1
   * @param rows the rows of the table, to which the result is extrapolated
   */
  ColumnDistribution distribution(long timestamp, long rowsRead, long rows) {
    extremes.stream().filter(datum -> !sample.contains(datum)).forEach(sample::add);
    long distinct = isUnique() ? values : Math.min(values, estimateDistinct());
    double scale = (double) rows / rowsRead;
    return new ColumnDistribution(
        timestamp,
        rows,
        Math.round((rowsRead - values) * scale),
        ColumnDistribution.scaleDistinct(distinct, rowsRead, rows),
        (long) Math.ceil(lengths.getAverage()),
        Math.max(0, lengths.getMax()),
        ValueHistogram.of(
            column.declared(),
            sample,
            Math.min(BUCKETS_MAX, TABLE_BUCKETS_MAX / table.columns().size())));
  }

  /** The estimator of Flajolet et al. (2007), with linear counting for few values. */
  private long estimateDistinct() {
    double registers = ranks.length;
    double sum = 0;
    int empty = 0;
    for (byte rank : ranks) {
      sum += Math.scalb(1.0, -rank);
      empty += rank == 0 ? 1 : 0;
    }
    double raw = 0.7213 * registers * registers / sum;
    return Math.round(
        raw <= 2.5 * registers && empty > 0 ? registers * Math.log(registers / empty) : raw);
  }

  private boolean isUnique() {
    return table.primaryKeyColumns().equals(List.of(column))
        || table.indexes().stream()
            .anyMatch(
                index ->
                    index.unique()
                        && index.state().reads()
                        && index.columnIds().equals(List.of(column.id())));
  }
}
