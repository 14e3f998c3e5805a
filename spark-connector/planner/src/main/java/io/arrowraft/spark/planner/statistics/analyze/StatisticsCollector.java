package io.arrowraft.spark.planner.statistics.analyze;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.ScanPlan;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.pushdown.TikvSample;
import io.arrowraft.spark.planner.statistics.ColumnDistribution;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;

/**
 * Collects the statistics of a table. The stores read each column twice: for its aggregates, and
 * for a sample. Statistics need no consistent snapshot, so each read has a new timestamp, and a
 * long collection does not delay garbage collection.
 *
 * @param streams the number of regions that are read at the same time
 * @param regionsMax of a table with more regions, this many evenly spaced ones are read
 */
public record StatisticsCollector(
    AsyncClient client,
    TableReaders readers,
    TikvReadOptions options,
    int streams,
    int regionsMax) {
  /**
   * Number of rows sampled for histograms. The value is PostgreSQL's, based on Chaudhuri, Motwani
   * and Narasayya (SIGMOD 1998).
   */
  private static final double SAMPLE_ROWS = 30_000;

  /** Limits the sample of a table with very wide rows. */
  private static final double SAMPLE_BYTES_MAX = 128 << 20;

  private static final int COLUMNS_PER_PLAN = 16;

  /**
   * Counts the rows of a table, and analyzes the requested columns that support statistics.
   *
   * @param reported the size that the table's regions report
   */
  public TableStatistics collect(TableSchema table, List<Column> requested, RangeSize reported) {
    long timestamp = client.await(client.timestamp()).value();
    List<RegionRanges> regions =
        client.await(
            client.coprocessor().currentRegionsOf(List.of(TableKeys.tableRange(table.tableId()))));
    List<KeyRange> ranges = evenlySpaced(regions);
    double sampleRows = Math.min(SAMPLE_ROWS, SAMPLE_BYTES_MAX / reported.withRows(1).bytes());
    List<Column> columns = requested.stream().filter(AnalyzedColumns::supports).toList();
    Map<Long, ColumnDistribution> found = new TreeMap<>();
    long rows = 0;
    for (int from = 0; from == 0 || from < columns.size(); from += COLUMNS_PER_PLAN) {
      List<Column> some = columns.subList(from, Math.min(columns.size(), from + COLUMNS_PER_PLAN));
      List<ColumnSummary> summaries =
          some.stream().map(each -> new ColumnSummary(table, each)).toList();
      long rowsRead = aggregate(table, ranges, summaries);
      rows = rowsRead * regions.size() / ranges.size();
      if (rowsRead > 0 && !some.isEmpty()) {
        sample(table, ranges, summaries, sampleRows / rowsRead);
        for (int i = 0; i < some.size(); i++) {
          found.put(some.get(i).id(), summaries.get(i).distribution(timestamp, rowsRead, rows));
        }
      }
    }
    return new TableStatistics(timestamp, rows, reported.rows(), found);
  }

  /** Includes the first and the last region, which have the extremes of ascending columns. */
  private List<KeyRange> evenlySpaced(List<RegionRanges> regions) {
    int count = Math.min(regions.size(), regionsMax);
    return IntStream.range(0, count)
        .map(i -> (int) (i * (regions.size() - 1L) / Math.max(1, count - 1)))
        .mapToObj(i -> regions.get(i).ranges().get(0))
        .toList();
  }

  /** Returns the number of rows. */
  private long aggregate(TableSchema table, List<KeyRange> ranges, List<ColumnSummary> columns) {
    List<AggregateCall> calls = new ArrayList<>();
    columns.forEach(column -> calls.addAll(column.aggregates()));
    calls.add(AggregateCall.countAll());
    AtomicLong rows = new AtomicLong();
    read(
        ScanPlan.aggregation(
            table, TikvAggregates.of(List.of(), calls, table), Optional.empty(), List.of()),
        ranges,
        row -> {
          for (int i = 0; i < columns.size(); i++) {
            int first = i * ColumnSummary.AGGREGATES;
            columns.get(i).merge(row.subList(first, first + ColumnSummary.AGGREGATES));
          }
          rows.addAndGet((Long) row.get(row.size() - 1));
        });
    return rows.get();
  }

  private void sample(
      TableSchema table, List<KeyRange> ranges, List<ColumnSummary> columns, double fraction) {
    AtomicLong rows = new AtomicLong();
    read(
        ScanPlan.columns(
            table,
            columns.stream().map(ColumnSummary::reference).toList(),
            fraction < 1 ? sampleConditions(table, fraction) : List.of(),
            TikvOrder.NONE,
            OptionalInt.empty()),
        ranges,
        row -> {
          // The table may have grown since it was counted.
          if (rows.incrementAndGet() <= 2 * SAMPLE_ROWS) {
            for (int i = 0; i < columns.size(); i++) {
              columns.get(i).addSampled(row.get(i));
            }
          }
        });
  }

  /** SAMPLE rejects some types of key columns, so it receives a hash of those. */
  private static List<Expression> sampleConditions(TableSchema table, double fraction) {
    Expression.Call draw = (Expression.Call) TikvSample.of(table, 0, fraction, 0).draw();
    List<Expression> key =
        draw.arguments().stream()
            .map(part -> KeySet.supportsType(part.type()) ? part : ColumnSummary.register(part))
            .toList();
    return new TikvSample(new Expression.Call(draw.function(), key, draw.type()), 0, fraction, 0)
        .conditions();
  }

  private void read(Plan plan, List<KeyRange> ranges, Consumer<List<Object>> rows) {
    PlanRequest request = PlanRequest.of(plan).withRowsOnly(!options.columnar());
    ReadLimits limits =
        ReadLimits.defaults()
            .withTimeout(options.timeout())
            .withStreamsFirst(streams)
            .withStreamsMax(streams);
    for (int from = 0; from < ranges.size(); from += streams) {
      List<KeyRange> some = ranges.subList(from, Math.min(ranges.size(), from + streams));
      ReadRequest read = new ReadRequest(request, some, client.await(client.timestamp()), limits);
      try (TableReader reader = readers.open(read.withRouting(options.routing()))) {
        for (Optional<ReadBatch> batch = reader.next(); batch.isPresent(); batch = reader.next()) {
          List<FieldVector> vectors = batch.get().vectors();
          IntStream.range(0, batch.get().rowCount())
              .forEach(
                  row -> rows.accept(vectors.stream().map(vector -> value(vector, row)).toList()));
        }
      }
    }
  }

  /** Returns a value as {@code KeyDatums} accepts it, or null. */
  private static Object value(FieldVector vector, int row) {
    if (vector instanceof TimeStampVector micros && !vector.isNull(row)) {
      return micros.get(row);
    }
    return vector instanceof VarCharVector strings ? strings.get(row) : vector.getObject(row);
  }
}
