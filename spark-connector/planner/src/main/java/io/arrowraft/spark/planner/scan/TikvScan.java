package io.arrowraft.spark.planner.scan;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.columnar.ScanMetric;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportOrdering;
import org.apache.spark.sql.connector.read.SupportsReportPartitioning;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.connector.read.SupportsRuntimeV2Filtering;
import org.apache.spark.sql.connector.read.partitioning.Partitioning;
import org.apache.spark.sql.connector.read.partitioning.UnknownPartitioning;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.StructType;

/**
 * A scan of a table after pushdown. The batches of two scans are equal only if they read the same
 * rows at the same timestamp, which lets Spark reuse their results safely.
 */
public final class TikvScan
    implements TimestampedScan,
        SupportsReportStatistics,
        SupportsReportOrdering,
        SupportsReportPartitioning,
        SupportsRuntimeV2Filtering {
  /** The assumed number of groups if their keys have no statistics. PostgreSQL assumes the same. */
  public static final long UNKNOWN_GROUPS = 200;

  private final QueryTimestamp timestamp;
  private final TikvBatch batch;
  private final RuntimeFilteredBatch planned;
  private final boolean rowLevel;
  private final List<String> notPushed;
  private final ChunkHeaderAggregates headerAggregates;

  /**
   * The batch that {@link #filter} last produced on each thread, kept for Spark's next call of
   * {@link #toBatch}. The scan itself must not change, because Spark uses it as a map key and
   * shares it among plan copies that have different filters.
   */
  private final Map<Thread, RuntimeFilteredBatch> justFiltered = new ConcurrentHashMap<>();

  /** The batch whose join keys are reported in the metrics. */
  private volatile RuntimeFilteredBatch running;

  /**
   * @param rowLevel whether the scan finds the target rows of an UPDATE, DELETE or MERGE
   * @param notPushed the operations that were not pushed down, with their reasons, for EXPLAIN
   */
  TikvScan(
      RuntimeFilteredBatch planned,
      QueryTimestamp timestamp,
      boolean rowLevel,
      List<String> notPushed) {
    this.timestamp = timestamp;
    this.batch = planned.unfiltered();
    this.planned = planned;
    this.running = planned;
    this.notPushed = List.copyOf(notPushed);
    this.rowLevel = rowLevel;
    this.headerAggregates = new ChunkHeaderAggregates(batch);
  }

  /**
   * Returns the scan's result if it can be computed from chunk headers. See {@link
   * ChunkHeaderAggregates}.
   */
  public Optional<List<InternalRow>> rowsFromHeaders() {
    return headerAggregates.rows();
  }

  /**
   * Returns one task that reads the whole scan, for a host that does not schedule tasks. It reads
   * {@code ScanHost.regionsPerTask} regions at a time.
   */
  public InputPartition singleTask() {
    return planned.filtered().undivided();
  }

  /** Returns the estimated number of rows or index entries that the stores read. */
  public long estimateRowsRead() {
    return batch.rowsInRanges();
  }

  /**
   * Returns the estimated number of rows that the stores return. {@link #estimateStatistics}
   * assumes that a grouping key without statistics is unique, which is safe for broadcasts.
   *
   * @param unknownValues the number of combinations to assume for all such keys instead
   */
  public long estimateRowsSent(long unknownValues) {
    return batch.rowsSent(unknownValues);
  }

  /** Fails. The connector's extensions give a streaming read a scan of another class. */
  @Override
  public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
    throw TikvException.of(
        TikvException.Code.UNSUPPORTED,
        "Streaming from table %s requires a session that starts with the connector's jar. Pass the jar with --jars."
            .formatted(schema().tableName()));
  }

  /** Returns whether the scan finds the target rows of an UPDATE, DELETE or MERGE. */
  public boolean isRowLevel() {
    return rowLevel;
  }

  /** Returns this scan as one side of a join. */
  public JoinSide joinSide() {
    return new JoinSide(planned);
  }

  /** Returns this scan as the source of a pipeline. */
  public PipelineInput pipelineInput() {
    return new PipelineInput(batch, Map.of());
  }

  /** Returns a copy with its join filters replaced. */
  public TikvScan filteredBy(List<JoinFilter> filters) {
    return new TikvScan(new RuntimeFilteredBatch(batch, filters), timestamp, rowLevel, notPushed);
  }

  /** Returns a copy without join filters and without the reasons that EXPLAIN shows. */
  public TikvScan plain() {
    return new TikvScan(new RuntimeFilteredBatch(batch, List.of()), timestamp, rowLevel, List.of());
  }

  /** Returns a builder for pushing more operators into this scan. */
  public ScanRewrite rewrite() {
    return new ScanRewrite(this, batch.spec(), notPushed);
  }

  TikvScan rewritten(ScanSpec spec, List<String> reasons) {
    RuntimeFilteredBatch rewritten =
        spec.equals(batch.spec())
            ? planned
            : new RuntimeFilteredBatch(batch.with(spec), planned.filters());
    return new TikvScan(rewritten, timestamp, rowLevel, reasons);
  }

  TikvBatch batch() {
    return batch;
  }

  /** Returns whether the scan may be given {@link AlignedRanges}. */
  public boolean acceptsAlignment() {
    return !rowLevel && batch.spec().aligned().isEmpty();
  }

  /**
   * Returns the SQL of each output column of a pushed aggregation, or an empty list without one.
   */
  public List<String> aggregatedColumns() {
    return batch.spec().aggregatedColumns();
  }

  public TableMapping mapping() {
    return batch.spec().mapping();
  }

  public TableSchema schema() {
    return batch.spec().schema();
  }

  @Override
  public QueryTimestamp timestamp() {
    return timestamp;
  }

  @Override
  public StructType readSchema() {
    return batch.spec().readSchema();
  }

  @Override
  public Batch toBatch() {
    return Objects.requireNonNullElse(justFiltered.remove(Thread.currentThread()), planned);
  }

  /**
   * Returns the columns on which the scan accepts runtime filters. A scan for an UPDATE, DELETE or
   * MERGE returns none, because Spark would evaluate the statement's condition twice.
   */
  @Override
  public NamedReference[] filterAttributes() {
    JoinSide side = joinSide();
    if (rowLevel || !side.acceptsBroadcastKeys()) {
      return new NamedReference[0];
    }
    String[] names = readSchema().fieldNames();
    return IntStream.range(0, names.length)
        .filter(index -> side.keyPosition(index).isPresent())
        .mapToObj(index -> FieldReference.column(names[index]))
        .toArray(NamedReference[]::new);
  }

  @Override
  public void filter(Predicate[] predicates) {
    RuntimeFilteredBatch filtered = planned.and(predicates);
    justFiltered.put(Thread.currentThread(), filtered);
    running = filtered;
  }

  @Override
  public Partitioning outputPartitioning() {
    return KeyGroups.of(batch.spec())
        .map(KeyGroups::partitioning)
        .orElseGet(() -> new UnknownPartitioning(batch.plan().parts().size()));
  }

  @Override
  public SortOrder[] outputOrdering() {
    return batch.order();
  }

  @Override
  public Statistics estimateStatistics() {
    return batch.statistics();
  }

  @Override
  public String description() {
    return batch.spec().describe()
        + planned.describe()
        + (notPushed.isEmpty() ? "" : ", not pushed=[" + String.join("; ", notPushed) + "]")
        + batch.path().explanation()
        + batch.uncommitted().map(rows -> ", uncommitted rows=" + rows.size()).orElse("")
        + ", read timestamp="
        + Timestamps.describe(batch.timestamp())
        + ", regions="
        + batch.plan().regions();
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return Arrays.stream(ScanMetric.values()).map(ScanMetrics::of).toArray(CustomMetric[]::new);
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return new CustomTaskMetric[] {
      ScanMetrics.driverValue(ScanMetric.READ_TIMESTAMP, batch.timestamp()),
      ScanMetrics.driverValue(ScanMetric.JOIN_KEYS, running.keys())
    };
  }

  @Override
  public ColumnarSupportMode columnarSupportMode() {
    return batch.spec().offset().isPresent()
        ? ColumnarSupportMode.UNSUPPORTED
        : ColumnarSupportMode.SUPPORTED;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TikvScan that
        && planned.equals(that.planned)
        && notPushed.equals(that.notPushed);
  }

  @Override
  public int hashCode() {
    return batch.hashCode();
  }
}
