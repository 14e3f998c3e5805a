package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.access.FilteredRows;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.spark.planner.statistics.ColumnDistribution;
import io.arrowraft.spark.planner.statistics.ValueHistogram;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.spark.sql.connector.read.colstats.ColumnStatistics;
import org.apache.spark.sql.connector.read.colstats.Histogram;
import org.apache.spark.sql.connector.read.colstats.HistogramBin;
import org.apache.spark.sql.types.Decimal;

/** Statistics of a column in a scan's output, for Spark's cost-based optimizer. */
record TikvColumnStatistics(
    OptionalLong distinctCount,
    Optional<Object> min,
    Optional<Object> max,
    OptionalLong nullCount,
    OptionalLong avgLen,
    OptionalLong maxLen,
    Optional<Histogram> histogram)
    implements ColumnStatistics {
  private static final int BINS = 64;

  /**
   * Minimum row count for a histogram. Spark's join estimation counts bin boundaries twice, which
   * distorts small bins.
   */
  private static final int BINNED_VALUES_MIN = 16 * BINS;

  /**
   * Above this fraction of rows added since the analysis, min and max are omitted, so that Spark
   * does not conclude from stale bounds that a join is empty.
   */
  private static final double UNSEEN_MAX = 0.1;

  /**
   * Derives the statistics from a column's distribution.
   *
   * @param values the column values that the scan's conditions allow
   */
  static TikvColumnStatistics of(
      ColumnDistribution column, ValueRanges values, FilteredRows filtered) {
    long rows = filtered.size().rows();
    double share = column.fraction(values, filtered.tableRows());
    long nulls =
        values.hasNull() && share > 0
            ? Math.min(rows, Math.round(rows * column.nullFraction() / share))
            : 0;
    boolean whole = values.hasAllValues();
    long left =
        values.ranges().stream().allMatch(ValueRanges::isPoint)
            ? values.ranges().size()
            : (long) Math.ceil(column.distinctAmong(filtered.tableRows()) * (whole ? 1 : share));
    long distinct = Math.min(rows - nulls, left);
    ValueHistogram known = column.histogram();
    Optional<Object> min = known.min().flatMap(value -> internal(known.type().valueType(), value));
    Optional<Object> max = known.max().flatMap(value -> internal(known.type().valueType(), value));
    boolean bounded =
        min.isPresent()
            && max.isPresent()
            && column.unseenAmong(filtered.tableRows()) <= UNSEEN_MAX;
    return new TikvColumnStatistics(
        OptionalLong.of(distinct),
        bounded ? min : Optional.empty(),
        bounded ? max : Optional.empty(),
        OptionalLong.of(nulls),
        OptionalLong.of(column.averageBytes()),
        OptionalLong.of(column.longestBytes()),
        bounded && whole && rows - nulls >= BINNED_VALUES_MIN && !(min.get() instanceof Boolean)
            ? Optional.of(bins(known, rows - nulls, distinct))
            : Optional.empty());
  }

  /**
   * Converts a value to Spark's internal representation. Returns empty if Spark cannot use it in
   * estimates.
   */
  private static Optional<Object> internal(DataType type, Object value) {
    return switch (type.kind()) {
      case TINYINT -> Optional.of(((Long) value).byteValue());
      case SMALLINT -> Optional.of(((Long) value).shortValue());
      case INTEGER, DATE -> Optional.of(((Long) value).intValue());
      case BOOLEAN, BIGINT, TIMESTAMP -> Optional.of(value);
      case FLOAT, DOUBLE ->
          Optional.of(value)
              .filter(number -> Math.abs(((Number) number).doubleValue()) <= Float.MAX_VALUE);
      case DECIMAL -> Optional.of(Decimal.apply((BigDecimal) value));
      case STRING, JSON, BINARY, TIMESTAMP_NTZ -> Optional.empty();
      case ARRAY, MAP, STRUCT, VARIANT -> Optional.empty();
    };
  }

  /**
   * Builds the equi-height histogram that Spark expects, in which a frequent value spans several
   * bins.
   */
  private static Histogram bins(ValueHistogram known, long values, long distinct) {
    double[] bounds =
        IntStream.rangeClosed(0, BINS)
            .mapToDouble(i -> known.quantile((double) i / BINS))
            .toArray();
    long wide = IntStream.range(0, BINS).filter(i -> bounds[i] < bounds[i + 1]).count();
    List<HistogramBin> bins = new ArrayList<>();
    for (int i = 0; i < BINS; i++) {
      bins.add(
          new Bin(
              bounds[i],
              bounds[i + 1],
              bounds[i] < bounds[i + 1] ? Math.max(2, distinct / wide) : 1));
    }
    return new Bins((double) values / BINS, bins);
  }

  private record Bin(double lo, double hi, long ndv) implements HistogramBin {}

  private record Bins(double height, List<HistogramBin> all) implements Histogram {
    @Override
    public HistogramBin[] bins() {
      return all.toArray(HistogramBin[]::new);
    }
  }
}
