package io.arrowraft.server.activity;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.RequestOrigin;
import io.arrowraft.proto.activity.SlowRequest;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.table.row.KeyOwner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One coprocessor request of a query, as the {@link QueryRegistry} tracks it. One thread at a time
 * reports its progress; any thread may read the progress or cancel the task.
 */
public final class QueryTask {
  /** What a task reads, and for which caller. */
  record Subject(
      long queryId,
      RequestOrigin origin,
      long regionId,
      KeyOwner owner,
      KeyRange span,
      int ranges) {}

  /**
   * The work done so far.
   *
   * @param rowsFromChunks the part of {@code rowsScanned} that came from column chunks
   */
  public record Progress(long rowsScanned, long rowsFromChunks, long rowsReturned, long cpuNanos) {
    static final Progress NONE = new Progress(0, 0, 0, 0);

    Progress plus(Progress other) {
      return new Progress(
          rowsScanned + other.rowsScanned,
          rowsFromChunks + other.rowsFromChunks,
          rowsReturned + other.rowsReturned,
          cpuNanos + other.cpuNanos);
    }
  }

  private final QueryRegistry registry;
  private final TimeSource time;
  private final Subject subject;
  private final long beganNanos;
  private final CompletableFuture<QueryCancelledException> cancellation = new CompletableFuture<>();
  private volatile Progress progress = Progress.NONE;

  /** The time until the task had its snapshot; -1 while it waits for it. */
  private long snapshotNanos = -1;

  private long receiverNanos;
  private long blockedSinceNanos;
  private boolean blocked;

  QueryTask(QueryRegistry registry, TimeSource time, Subject subject) {
    this.registry = registry;
    this.time = time;
    this.subject = subject;
    this.beganNanos = time.nanos();
  }

  Subject subject() {
    return subject;
  }

  Progress progress() {
    return progress;
  }

  /** Runs {@code stop} when the query is cancelled, or immediately if it has been. */
  public void onCancel(Consumer<QueryCancelledException> stop) {
    cancellation.thenAccept(stop);
  }

  void cancel() {
    cancellation.complete(new QueryCancelledException(subject.queryId()));
  }

  /** Records that the replica is up to date and the task has its snapshot. */
  public void onSnapshot() {
    snapshotNanos = time.nanos() - beganNanos;
  }

  public void onProgress(Progress total) {
    progress = total;
  }

  /** Records whether the task waits for the client to read, which does not make the task slow. */
  public void setBlockedByReceiver(boolean isBlocked) {
    if (isBlocked && !blocked) {
      blockedSinceNanos = time.nanos();
    } else if (blocked && !isBlocked) {
      receiverNanos += time.nanos() - blockedSinceNanos;
    }
    blocked = isBlocked;
  }

  /**
   * Ends the task. Must be called exactly once.
   *
   * @param failure the reason why the task did not run to its end, or null
   */
  public void end(Throwable failure) {
    setBlockedByReceiver(false);
    registry.end(this, cancellation.isDone() ? "cancelled" : SlowLog.outcomeOf(failure));
  }

  long latencyNanos() {
    return time.nanos() - beganNanos - receiverNanos;
  }

  SlowRequest.Builder toSlowRequest(String outcome) {
    long latency = latencyNanos();
    long raft = snapshotNanos < 0 ? latency : snapshotNanos;
    return SlowRequest.newBuilder()
        .setMethod("Coprocessor")
        .setQueryId(subject.queryId())
        .setOrigin(subject.origin())
        .setRegionId(subject.regionId())
        .setTableId(subject.owner().tableId())
        .setIndexId(subject.owner().indexId())
        .setKey(ByteString.copyFrom(RequestFields.truncated(subject.span().start()).unsafeArray()))
        .setItems(subject.ranges())
        .setOutcome(outcome)
        .setQueueNs(Math.max(0, latency - raft - progress.cpuNanos()))
        .setRaftNs(raft)
        .setStorageNs(progress.cpuNanos());
  }
}
