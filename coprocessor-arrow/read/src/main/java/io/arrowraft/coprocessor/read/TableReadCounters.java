package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.read.grpc.BatchFrame;
import io.arrowraft.proto.coprocessor.PlanDetails;
import io.arrowraft.proto.kvrpcpb.ExecDetailsV2;
import java.time.Duration;

/**
 * Mutable counters for the {@link ReadStatistics} of one reader. Confined to the reader's thread.
 */
final class TableReadCounters {
  private long rowsScanned;
  private long bytesScanned;
  private long rowsReturned;
  private long batches;
  private long bytesReturned;
  private long regions;
  private long retries;
  private long waitedNanos;
  private long rowsFromChunks;
  private boolean lacksChunks;
  private long replicaRegions;
  private long freshnessNanos;
  private long storeNanos;

  void arrived(BatchFrame frame) {
    ExecDetailsV2 execution = frame.envelope().getExecDetailsV2();
    rowsScanned += execution.getScanDetailV2().getProcessedVersions();
    bytesScanned += execution.getScanDetailV2().getProcessedVersionsSize();
    storeNanos += execution.getTimeDetailV2().getProcessWallTimeNs();
    PlanDetails plan = frame.envelope().getPlanDetails();
    rowsFromChunks += plan.getRowsFromChunks();
    lacksChunks |= plan.getLacksChunks();
    freshnessNanos = Math.max(freshnessNanos, plan.getFreshnessNs());
    frame
        .data()
        .ifPresent(
            batch -> {
              batches++;
              rowsReturned += BatchDecoder.rows(batch);
              bytesReturned += batch.capacity();
            });
  }

  void finished(boolean replicaRead) {
    regions++;
    replicaRegions += replicaRead ? 1 : 0;
  }

  void retried() {
    retries++;
  }

  void waited(long nanos) {
    waitedNanos += nanos;
  }

  ReadStatistics statistics() {
    return new ReadStatistics(
        rowsScanned,
        bytesScanned,
        rowsReturned,
        batches,
        bytesReturned,
        regions,
        retries,
        Duration.ofNanos(waitedNanos),
        rowsFromChunks,
        lacksChunks,
        replicaRegions,
        Duration.ofNanos(freshnessNanos),
        Duration.ofNanos(storeNanos));
  }
}
