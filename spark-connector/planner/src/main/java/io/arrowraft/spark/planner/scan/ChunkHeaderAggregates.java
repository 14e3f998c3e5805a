package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;

/**
 * The partial counts, minima and maxima of an unfiltered table, which the stores compute from the
 * headers of their column chunks. The driver requests them at most once. A store that would have to
 * read many rows rejects the request. Thread-safe.
 */
final class ChunkHeaderAggregates {
  private static final Set<AggregateFunction> IN_HEADERS =
      Set.of(
          AggregateFunction.COUNT_ALL,
          AggregateFunction.COUNT,
          AggregateFunction.MIN,
          AggregateFunction.MAX);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * Maximum number of partial result rows. A region returns one row, plus one for each lock that
   * interrupts its scan.
   */
  private static final int PARTS_MAX = 100 * DriverRead.REGIONS_MAX;

  private final TikvBatch batch;

  /** The cached partial results, or null until first requested. */
  private @Nullable Optional<List<InternalRow>> rows;

  ChunkHeaderAggregates(TikvBatch batch) {
    this.batch = batch;
  }

  /** Returns the rows that the scan's tasks would produce, or empty if the tasks must run. */
  synchronized Optional<List<InternalRow>> rows() {
    if (rows == null) {
      rows =
          isLikely()
              ? DriverRead.rows(
                  batch.with(batch.spec().withOnlyIfCheap(true)),
                  // Splitting such a cheap read into tasks takes longer than running it.
                  cheap -> List.of(cheap.undivided()),
                  PARTS_MAX,
                  TIMEOUT,
                  InternalRow::copy)
              : Optional.empty();
    }
    return rows;
  }

  private boolean isLikely() {
    ScanSpec spec = batch.spec();
    return spec.options().columnar()
        && spec.conditions().isEmpty()
        && spec.aggregates()
            .filter(
                all ->
                    all.groupBy().isEmpty()
                        && all.aggregates().stream().allMatch(ChunkHeaderAggregates::isInHeaders))
            .isPresent()
        && batch.rowsInRanges() >= spec.options().headersRowsMin()
        && batch.plan().regions() <= DriverRead.REGIONS_MAX;
  }

  private static boolean isInHeaders(AggregateCall call) {
    return IN_HEADERS.contains(call.function())
        && call.argument().stream()
            .allMatch(
                argument ->
                    (argument instanceof Expression.ColumnReference
                            || argument instanceof Expression.PathReference)
                        && !argument.type().isByteString());
  }
}
