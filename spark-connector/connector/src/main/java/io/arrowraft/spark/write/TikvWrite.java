package io.arrowraft.spark.write;

import java.util.Optional;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.StructType;

/** The planned write of one statement or micro-batch. Confined to the thread that runs it. */
final class TikvWrite
    implements DeltaWrite,
        RequiresDistributionAndOrdering,
        TargetReads.Holder,
        CollatedUpsertLayout.Holder {
  private final WriteTarget target;
  private final WriteLayout layout;
  private final Optional<LogicalWriteInfo> stream;
  private final TikvBatchWrite batch;

  /**
   * @param stream empty unless this is for a micro-batch
   */
  TikvWrite(
      WriteTarget target,
      WriteKind kind,
      WriteLayout layout,
      StructType rows,
      Optional<LogicalWriteInfo> stream) {
    this.target = target;
    Optional<CollatedUpsertLayout> collated =
        CollatedUpsertLayout.of(target.schema(), kind, layout);
    this.layout = collated.isPresent() ? WriteLayout.UNSPECIFIED : layout;
    this.stream = stream;
    this.batch = new TikvBatchWrite(target, kind, rows, collated);
  }

  @Override
  public String description() {
    return target.description();
  }

  @Override
  public TargetReads targetReads() {
    return batch.targetReads();
  }

  @Override
  public Optional<CollatedUpsertLayout> collatedLayout() {
    return batch.collatedLayout();
  }

  @Override
  public DeltaBatchWrite toBatch() {
    return batch;
  }

  @Override
  public StreamingWrite toStreaming() {
    return new TikvStreamingWrite(
        target, batch, stream.orElseThrow(TikvStreamingWrite::needsMicroBatches));
  }

  @Override
  public Distribution requiredDistribution() {
    return layout.distribution();
  }

  @Override
  public int requiredNumPartitions() {
    return layout.tasks();
  }

  @Override
  public SortOrder[] requiredOrdering() {
    return layout.ordering();
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    if (batch.kind() instanceof WriteKind.Delta) {
      return WriteMetrics.ofRowLevelOperation();
    }
    return stream.isPresent() ? WriteMetrics.ofTasks() : WriteMetrics.all();
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return WriteMetrics.ofDriver(batch.written(), supportedCustomMetrics());
  }

  @Override
  public String toString() {
    return description();
  }
}
