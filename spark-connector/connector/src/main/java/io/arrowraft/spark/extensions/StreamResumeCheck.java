package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.write.StreamCheckpoint;
import io.arrowraft.spark.write.transaction.StreamBatch;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.streaming.WriteToStream;
import org.apache.spark.sql.streaming.OutputMode;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.runtime.AbstractFunction1;
import scala.runtime.BoxedUnit;

/**
 * Prevents a stream from starting if its sink table lacks micro-batches that the checkpoint records
 * as complete. The sink makes the same check for each micro-batch, but a stream without new input
 * runs none and would appear to be up to date.
 */
public final class StreamResumeCheck extends AbstractFunction1<LogicalPlan, BoxedUnit> {
  private final SparkSession session;

  public StreamResumeCheck(SparkSession session) {
    this.session = session;
  }

  @Override
  public BoxedUnit apply(LogicalPlan plan) {
    if (plan instanceof WriteToStream write
        && write.sink() instanceof TikvTable sink
        && !write.outputMode().equals(OutputMode.Complete())) {
      StreamCheckpoint checkpoint =
          new StreamCheckpoint(
              write.resolvedCheckpointLocation(), session.sessionState().newHadoopConf());
      OptionalLong last = checkpoint.lastBatchIfComplete();
      if (last.isPresent()) {
        checkpoint.queryId().ifPresent(id -> check(sink, checkpoint, id, last.getAsLong()));
      }
    }
    return BoxedUnit.UNIT;
  }

  private static void check(TikvTable sink, StreamCheckpoint checkpoint, String id, long last) {
    // Spark does not put the writer's own options into the plan.
    Optional<String> accepted =
        TikvWriteOptions.of(sink.options(CaseInsensitiveStringMap.empty())).acceptedBatch();
    StreamBatch next =
        new StreamBatch(id, last + 1, 0, checkpoint.fingerprint(last), false, accepted);
    TikvCluster cluster = sink.cluster();
    long now = cluster.timestamp();
    TableSchema table = cluster.schemaAt(sink.tableSchema().tableName(), now);
    next.requirePredecessor(
        table.tableName(), cluster.history().streamMarker(table.tableId(), next.stream(), now));
  }
}
