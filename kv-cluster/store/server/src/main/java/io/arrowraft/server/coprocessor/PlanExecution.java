package io.arrowraft.server.coprocessor;

import com.google.protobuf.ByteString;
import io.arrowraft.function.Warning;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.coprocessor.KeyRange;
import io.arrowraft.proto.coprocessor.PlanDetails;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.kvrpcpb.ExecDetailsV2;
import io.arrowraft.proto.kvrpcpb.ScanDetailV2;
import io.arrowraft.proto.kvrpcpb.TimeDetailV2;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.server.activity.QueryTask;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.ReadCancelledException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Drives the execution of one plan. The plan runs on a worker, in time slices granted by {@link
 * PlanScheduler}, and releases the worker while the receiver is not ready. It terminates exactly
 * once: on completion, failure or cancellation, whichever comes first.
 *
 * <p>{@link #signal} and {@link #cancel} may be called from any thread. Everything else runs on one
 * worker at a time.
 */
final class PlanExecution {
  /** Number of batches after which the worker yields to other plans. */
  private static final int BATCHES_PER_TURN = 8;

  /** A plan that scans fewer rows is too short to divide among threads. */
  private static final int SPLIT_ROWS_MIN = 1 << 16;

  /**
   * Each part of a divided plan may return all groups, so a plan must reduce its rows by this
   * factor.
   */
  private static final int SPLIT_REDUCTION_MIN = 16;

  /** Dependencies of an execution. */
  record Callbacks(
      PlanScheduler scheduler,
      Priority priority,
      Function<Throwable, Response> errorResponse,
      CoprocessorCounters counters,
      QueryTask task,
      Runnable onEnd) {}

  private final Callbacks callbacks;
  private final ResponseSink sink;
  private final RegionSnapshot snapshot;
  private final Supplier<PlanCursor> open;
  private final PlanShape shape;
  private final long freshnessNanos;
  private final PlanScheduler.Ticket ticket;
  // Number of unprocessed signals. The thread that increments the count from zero owns the
  // execution until the count returns to zero.
  private final AtomicInteger signals = new AtomicInteger();
  private final AtomicReference<RuntimeException> cancellation = new AtomicReference<>();
  private PlanCursor cursor;
  private boolean ended;
  private long rows;
  private long batches;
  private long bytes;

  /**
   * Creates an execution.
   *
   * @param freshnessNanos time spent waiting for {@code snapshot}
   * @param open starts the plan on {@code snapshot}; called on a worker
   */
  PlanExecution(
      Callbacks callbacks,
      ResponseSink sink,
      RegionSnapshot snapshot,
      long freshnessNanos,
      PlanShape shape,
      Supplier<PlanCursor> open) {
    this.callbacks = callbacks;
    this.sink = sink;
    this.snapshot = snapshot;
    this.shape = shape;
    this.open = open;
    this.freshnessNanos = freshnessNanos;
    this.ticket = callbacks.scheduler().ticket(callbacks.priority(), this::signal);
  }

  /** Starts the execution, or resumes it when the receiver becomes ready. */
  void signal() {
    if (signals.getAndIncrement() == 0) {
      runOnWorker();
    }
  }

  /**
   * Cancels the execution. Takes effect at the worker's next cancellation check.
   *
   * @param reason an {@link RpcException} closes the call with its status; any other reason is sent
   *     as an error response
   */
  void cancel(RuntimeException reason) {
    if (cancellation.compareAndSet(null, reason)) {
      signal();
    }
  }

  boolean isCancelled() {
    return cancellation.get() != null;
  }

  /**
   * Lets the scheduler detect a long-running kernel. Called on the plan's worker; see {@link
   * PlanScheduler.Ticket#onKernelCheck}.
   */
  void onKernelCheck() {
    ticket.onKernelCheck();
  }

  private void runOnWorker() {
    try {
      ticket.submit(this::run, () -> end(null));
    } catch (RejectedExecutionException full) {
      if (!ended) {
        reject(
            RegionErrors.serverIsBusy(
                BusyCause.QUEUE_FULL, "too many coprocessor plans are queued"));
      }
      drainSignals();
    }
  }

  private void run() {
    int seen = signals.get();
    while (true) {
      if (!ended && turn()) {
        runOnWorker();
        return;
      }
      seen = signals.addAndGet(-seen);
      if (seen == 0) {
        return;
      }
    }
  }

  private void drainSignals() {
    // The execution has ended, so signals that arrive meanwhile can be discarded.
    int seen = signals.get();
    while (seen != 0) {
      seen = signals.addAndGet(-seen);
    }
  }

  /** Runs one time slice. Returns {@code true} if the plan should be rescheduled immediately. */
  private boolean turn() {
    callbacks.task().setBlockedByReceiver(false);
    try {
      if (!isCancelled() && !ticket.beginSlice()) {
        return false;
      }
      long batchesMax = batches + BATCHES_PER_TURN;
      do {
        if (isCancelled()) {
          if (cancellation.get() instanceof RpcException status) {
            end(status);
            sink.fail(status);
          } else {
            reject(cancellation.get());
          }
          return false;
        }
        if (!sink.isReady()) {
          // Release the scheduler permit while the receiver is not ready: the client may be waiting
          // for another plan that needs the permit.
          ticket.release();
          callbacks.task().setBlockedByReceiver(true);
          return false;
        }
        if (cursor == null) {
          cursor = open.get();
        }
        PlanCursor.StepResult piece = cursor.next();
        ticket.charge();
        if (!deliver(piece)) {
          return false;
        }
        reportProgress(cursor.cost());
      } while (batches < batchesMax && !ticket.isSliceOver());
      return true;
    } catch (ReadCancelledException cancelled) {
      // The next time slice handles the cancellation that caused this exception.
      return true;
    } catch (RuntimeException failure) {
      reject(failure);
      return false;
    }
  }

  /**
   * Sends the result of an execution step to the client. Returns {@code false} if the plan has
   * finished.
   */
  private boolean deliver(PlanCursor.StepResult piece) {
    if (piece instanceof PlanCursor.StepResult.Yielded) {
      return true;
    }
    if (piece instanceof PlanCursor.StepResult.Batch batch) {
      rows += batch.rows();
      batches++;
      bytes += batch.data().size();
      sink.send(Response.newBuilder().setData(batch.data()).build());
      return true;
    }
    if (piece instanceof PlanCursor.StepResult.Confirmed settled) {
      sink.send(withWarnings().setRange(settled.covered()).build());
      return true;
    }
    Response details = details(cursor.cost());
    end(null);
    if (piece instanceof PlanCursor.StepResult.Locked locked) {
      locked.covered().ifPresent(covered -> sink.send(confirmation(covered, details)));
      sink.send(Response.newBuilder().setLocked(LockInfos.of(locked.lock())).build());
    } else if (piece instanceof PlanCursor.StepResult.End finished) {
      sink.send(confirmation(finished.covered(), details));
    }
    sink.complete();
    return false;
  }

  /** Starts a response that confirms a range, with the warnings of its rows. */
  private Response.Builder withWarnings() {
    WarningLog.Contents warnings = cursor.takeWarnings();
    Response.Builder response = Response.newBuilder().setOmittedWarnings(warnings.omitted());
    for (Warning warning : warnings.kept()) {
      response
          .addWarningsBuilder()
          .setCondition(warning.condition().number())
          .setMessage(warning.message());
    }
    return response;
  }

  private static Response confirmation(KeyRange covered, Response details) {
    return details.toBuilder().setRange(covered).build();
  }

  private void reject(RuntimeException failure) {
    end(failure);
    try {
      sink.send(callbacks.errorResponse().apply(failure));
      sink.complete();
    } catch (RpcException status) {
      sink.fail(status);
    }
  }

  private void reportProgress(PlanCursor.Cost cost) {
    callbacks
        .task()
        .onProgress(
            new QueryTask.Progress(
                cost.rowsScanned(), cost.rowsFromChunks(), rows, ticket.costNanos()));
  }

  /**
   * Releases all resources. Called before the final response is sent.
   *
   * @param failure null if the plan has not failed
   */
  private void end(RuntimeException failure) {
    if (ended) {
      return;
    }
    ended = true;
    PlanCursor.Cost cost = PlanCursor.Cost.NONE;
    try {
      if (cursor != null) {
        cost = cursor.cost();
        cursor.close();
      }
    } finally {
      // Do not report read load for a plan that uses column chunks. The load could mark the region
      // as hot, and the resulting leader transfer or split would lose the chunks.
      if (!cost.boundToReplica()) {
        snapshot.load().onRead(QueryKind.COPROCESSOR, cost.rowsScanned(), cost.bytesScanned());
      }
      snapshot.close();
      callbacks
          .counters()
          .add(
              new CoprocessorCounters.Values(
                  1,
                  cost.rowsScanned(),
                  rows,
                  batches,
                  bytes,
                  shape.aggregates() ? 1 : 0,
                  shape.selects() ? 1 : 0));
      reportProgress(cost);
      callbacks.task().end(failure);
      callbacks.onEnd().run();
      ticket.release();
    }
  }

  private Response details(PlanCursor.Cost cost) {
    ExecDetailsV2.Builder execution =
        ExecDetailsV2.newBuilder()
            .setTimeDetailV2(TimeDetailV2.newBuilder().setProcessWallTimeNs(ticket.costNanos()))
            .setScanDetailV2(
                ScanDetailV2.newBuilder()
                    .setProcessedVersions(cost.rowsScanned())
                    .setTotalVersions(cost.versionsScanned())
                    .setProcessedVersionsSize(cost.bytesScanned()));
    PlanDetails.Builder plan =
        PlanDetails.newBuilder()
            .setRowsFromChunks(cost.rowsFromChunks())
            .setLacksChunks(cost.lacksChunks())
            .setFreshnessNs(freshnessNanos)
            .setConfVer(snapshot.region().getRegionEpoch().getConfVer());
    if (shape.aggregates()
        && cost.rowsFromChunks() >= Math.max(SPLIT_ROWS_MIN, rows * SPLIT_REDUCTION_MIN)) {
      for (Bytes key : cursor.splitKeys(callbacks.scheduler().threads())) {
        plan.addSplitKeys(ByteString.copyFrom(key.unsafeArray()));
      }
    }
    return withWarnings().setExecDetailsV2(execution).setPlanDetails(plan).build();
  }
}
