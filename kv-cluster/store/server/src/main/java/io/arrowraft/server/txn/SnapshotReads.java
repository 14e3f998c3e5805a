package io.arrowraft.server.txn;

import com.google.protobuf.MessageLite;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.flow.MeteredCall;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.ResponseMemory;
import io.arrowraft.storage.engine.WouldBlockException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs reads against a region snapshot, and closes the snapshot afterwards. A short read of cached
 * data runs on the calling thread, and any other on a worker. Thread-safe.
 */
public final class SnapshotReads {
  /** The number of rows up to which a read is first tried on the calling thread. */
  private static final int INLINE_ROWS_MAX = 512;

  private final RegionStore regions;
  private final InlineWork inline;
  private final WorkerPool workers;
  private final TimeSource time;

  public SnapshotReads(RegionStore regions, WorkerPool workers, TimeSource time) {
    this.regions = regions;
    this.workers = workers;
    this.time = time;
    this.inline = new InlineWork(time);
  }

  /**
   * Runs {@code work} on a snapshot of the request's region, unless the call is cancelled or has
   * timed out by then.
   *
   * @return the result; fails like {@link RegionStore#snapshot}, or with the exception that {@code
   *     work} throws
   */
  public <R> CompletableFuture<R> read(
      RegionContext request, RpcCall call, Function<RegionSnapshot, R> work) {
    return read(regions.snapshot(request), request, call, work);
  }

  /**
   * Runs a read of a limited number of rows. If it is a replica read, the leader checks it first.
   *
   * @param rows the most rows that {@code work} returns. It may be abandoned and run a second time
   * @param readDescription encodes the leader check; called only for a replica read
   * @return the result; can also fail like {@link RegionStore#snapshot(RegionContext, byte[])}
   */
  public <R> CompletableFuture<R> read(
      RegionContext request,
      RpcCall call,
      int rows,
      Supplier<byte[]> readDescription,
      Function<RegionSnapshot, R> work) {
    CompletableFuture<RegionSnapshot> opened =
        (request.replicaRead()
                ? regions.snapshot(request, readDescription.get())
                : regions.snapshot(request))
            .toCompletableFuture();
    if (rows <= INLINE_ROWS_MAX
        && request.priority() != Priority.LOW
        && opened.isDone()
        && !opened.isCompletedExceptionally()) {
      RegionSnapshot snapshot = opened.join();
      CompletableFuture<R> result = new CompletableFuture<>();
      if (inline.run(snapshot, cached -> run(request, call, cached, work, result))) {
        snapshot.close();
        return result;
      }
    }
    return read(opened, request, call, work);
  }

  private <R> CompletableFuture<R> read(
      CompletionStage<RegionSnapshot> opened,
      RegionContext request,
      RpcCall call,
      Function<RegionSnapshot, R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    opened.whenComplete(
        (snapshot, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          try {
            workers.execute(
                new HoldingTask(
                    Async.completing(result, () -> run(request, call, snapshot, work, result)),
                    snapshot::close),
                request.priority());
          } catch (RejectedExecutionException full) {
            snapshot.close();
            result.completeExceptionally(busy());
          }
        });
    return result;
  }

  /** Runs work that opens its own snapshots on a worker. */
  public <R> CompletableFuture<R> onWorker(RegionContext request, Supplier<R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    try {
      workers.execute(
          Async.completing(result, () -> result.complete(work.get())), request.priority());
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(busy());
    }
    return result;
  }

  private static RuntimeException busy() {
    return RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "too many reads are waiting");
  }

  private <R> void run(
      RegionContext request,
      RpcCall call,
      RegionSnapshot snapshot,
      Function<RegionSnapshot, R> work,
      CompletableFuture<R> result) {
    R response;
    request.times().mark(RequestTimes.Stage.BEGUN);
    try (snapshot) {
      if (call.isCancelled() || request.deadline().isExpired(time)) {
        throw new RpcException(
            RpcStatus.DEADLINE_EXCEEDED,
            "The read was cancelled or timed out before it was executed.");
      }
      ResponseMemory memory = MeteredCall.memoryOf(call);
      response = work.apply(snapshot.withResponseMemory(memory));
      if (response instanceof MessageLite message) {
        memory.atLeast(message.getSerializedSize());
      }
    } catch (WouldBlockException retry) {
      throw retry;
    } catch (RuntimeException failure) {
      result.completeExceptionally(regions.readFailure(request.regionId(), failure));
      return;
    }
    result.complete(response);
  }
}
