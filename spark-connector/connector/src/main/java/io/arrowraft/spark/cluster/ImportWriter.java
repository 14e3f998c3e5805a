package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes the rows of one task attempt to {@link StagedRows}. Confined to the task's thread. */
public final class ImportWriter {
  private static final long BUFFER_BYTES_MIN = 2L << 20;
  private static final long BUFFER_BYTES_MAX = 24L << 20;

  /**
   * Heap divisor for write buffers. The buffers of all cores together use 1/{@code HEAP_PARTS} of
   * the heap, and in-flight data uses twice that.
   */
  private static final int HEAP_PARTS = 16;

  private final AsyncClient client;
  private final StageWriter writer;

  /** The destination of the rows. Serialized and sent to executors. */
  public record Target(ClusterLocation location, byte[] state) implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  public ImportWriter(Target target) {
    Runtime jvm = Runtime.getRuntime();
    long share = jvm.maxMemory() / jvm.availableProcessors() / HEAP_PARTS;
    client = SharedClients.instance().to(target.location()).client();
    writer =
        client
            .tables()
            .stages()
            .stageWriter(
                target.state(), Math.max(BUFFER_BYTES_MIN, Math.min(BUFFER_BYTES_MAX, share)));
  }

  /** Adds a row whose values are in table column order. */
  public void insert(Object[] values) {
    try {
      CompletableFuture<Void> accepted = writer.add(values);
      if (!accepted.isDone() || accepted.isCompletedExceptionally()) {
        client.await(accepted, ClusterCatalog.BULK_OPERATION_TIMEOUT);
      }
    } catch (ArrowraftException failure) {
      throw ClusterFailures.ofWrite(writer.schema(), failure);
    }
  }

  /**
   * Flushes the remaining rows and returns the ids of the staged runs that this task attempt wrote.
   */
  public List<Long> finish() {
    try {
      return client.await(writer.finish(), ClusterCatalog.BULK_OPERATION_TIMEOUT);
    } catch (ArrowraftException failure) {
      throw ClusterFailures.ofWrite(writer.schema(), failure);
    }
  }

  public long bytesWritten() {
    return writer.bytesWritten();
  }
}
