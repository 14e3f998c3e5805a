package io.arrowraft.server.txn;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.Mailbox;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.flow.Admission;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.UndeterminedResultException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Executes write commands. For each command it acquires the latches of its keys, takes a region
 * snapshot, evaluates the command, proposes the write in the snapshot's term and returns the
 * result. Commands that share a key run one at a time. A command holds its latches until its write
 * is applied or has definitely failed.
 *
 * <p>Small commands for one region that hold their latches at the same time share a snapshot, a
 * worker task and a log entry. Their keys are disjoint, so none could observe another's writes.
 * Each is still evaluated separately. They need a worker only if their data is not in memory.
 *
 * <p>{@link #submit} is thread-safe. The regions are divided among several event loops.
 */
public final class WriteScheduler {
  private static final int SMALL_COMMAND_BYTES = 1024;

  private static final int BATCH_MAX = 128;

  /** Maximum number of commands in a group, which one worker evaluates in sequence. */
  private static final int GROUP_MAX = 8;

  /** Maximum size of a command that may share a worker task and log entry with other commands. */
  private static final int GROUPED_BYTES_MAX = 4 << 10;

  /**
   * An effectively unlimited deadline for proposals. The caller's deadline must not end a proposal,
   * because the latches have to be held until its outcome is known.
   */
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofDays(365);

  private final RegionStore regions;
  private final List<EventLoop> loops;
  private final WorkerPool workers;
  private final TimeSource time;
  private final SchedulerLimits limits;
  private final FlowController flow;
  private final InlineWork inline;
  private final Latches latches = new Latches();
  private final List<Mailbox<PendingWrite<?>>> inboxes;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final AtomicLong pendingCommands = new AtomicLong();
  private final Counter rejected;
  private final Counter waited;

  /**
   * Creates the scheduler.
   *
   * @param loops take and release the latches; must not be shared with long-running tasks
   * @param workers evaluates the commands that are large or read the disk
   */
  public WriteScheduler(
      RegionStore regions,
      List<EventLoop> loops,
      WorkerPool workers,
      TimeSource time,
      SchedulerLimits limits,
      MeterRegistry meters) {
    this.regions = regions;
    this.loops = List.copyOf(loops);
    this.workers = workers;
    this.time = time;
    this.limits = limits;
    this.inline = new InlineWork(time);
    this.flow = new FlowController(limits.flow(), time, meters);
    this.inboxes =
        loops.stream()
            .map(
                loop ->
                    new Mailbox<PendingWrite<?>>(
                        loop, limits.pendingCommandsMax(), BATCH_MAX, this::admit))
            .toList();
    this.rejected =
        Counter.builder("arrowraft_server_scheduler_refused_commands_total")
            .description(
                "Write commands that the scheduler rejected because of overload or a nearly full"
                    + " disk")
            .register(meters);
    this.waited =
        Counter.builder("arrowraft_server_scheduler_latched_commands_total")
            .description("Write commands that had to wait for a latch")
            .register(meters);
    Gauge.builder("arrowraft_server_scheduler_pending_commands", pendingCommands, AtomicLong::get)
        .description("Write commands that are queued or running")
        .register(meters);
    Gauge.builder("arrowraft_server_scheduler_pending_bytes", pendingBytes, AtomicLong::get)
        .description("Total size of the write commands that are queued or running")
        .register(meters);
  }

  /**
   * Returns the admission controller, which must be kept informed of engine pressure and disk
   * space.
   */
  public FlowController flow() {
    return flow;
  }

  /**
   * Runs {@code command} on the region of {@code request}.
   *
   * @return the command's result once its mutations are applied. Fails with {@link
   *     io.arrowraft.server.region.RegionErrorException} (the command had no effect), {@link
   *     io.arrowraft.server.region.UndeterminedResultException}, {@link RpcException} if the call
   *     was cancelled or timed out while the command waited, or the exception that the command
   *     threw
   */
  public <R> CompletableFuture<R> submit(
      RegionContext request, WriteCommand<R> command, RpcCall call) {
    if (request.deadline().isExpired(time)) {
      return CompletableFuture.failedFuture(deadlineExceeded());
    }
    Optional<RegionErrorException> outdated = regions.outdated(request);
    if (outdated.isPresent()) {
      return CompletableFuture.failedFuture(outdated.get());
    }
    command.kind().ifPresent(regions.load(request.regionId())::onRequest);
    long byteSize = command.byteSize();
    long pending = pendingCommands.incrementAndGet();
    long bytes = pendingBytes.addAndGet(byteSize);
    if (pending > limits.pendingCommandsMax()) {
      return reject(
          request,
          byteSize,
          RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "too many pending writes"));
    }
    // Small high-priority commands, such as lock heartbeats, bypass the byte quota. Otherwise bulk
    // writes could fill the quota and their own locks would expire.
    boolean exempt =
        !command.addsData()
            && request.priority() == Priority.HIGH
            && byteSize <= SMALL_COMMAND_BYTES;
    if (bytes > limits.pendingBytesMax() && bytes > byteSize && !exempt) {
      return reject(
          request,
          byteSize,
          RegionErrors.serverIsBusy(BusyCause.BUDGET_IN_USE, "too many bytes of pending writes"));
    }
    String noSpace = command.addsData() ? flow.checkSpace(command::spaceClass) : "";
    if (!noSpace.isEmpty()) {
      return reject(request, byteSize, RegionErrors.diskFull(regions.storeId(), noSpace));
    }
    Admission admission = flow.admit(byteSize, command.addsData(), pending, request.priority());
    if (admission instanceof Admission.Busy busy) {
      return reject(request, byteSize, busy.error());
    }

    EventLoop loop = loops.get(shardOf(request));
    PendingWrite<R> task =
        new PendingWrite<>(
            request, command, byteSize, time.nanos(), loop, alone -> start(new WriteGroup(alone)));
    if (admission instanceof Admission.Later later) {
      call.onCancel(() -> loop.execute(() -> abandon(task, "The client cancelled the request.")));
      loop.schedule(later.delay(), () -> enter(task));
    } else if (enter(task)) {
      call.onCancel(() -> loop.execute(() -> abandon(task, "The client cancelled the request.")));
    }
    return task.result;
  }

  private int shardOf(RegionContext request) {
    // Ids are allocated in strides, so their low bits alone would not spread the regions.
    return (int) (((request.regionId() * 0x9E3779B97F4A7C15L) >>> 33) % loops.size());
  }

  /**
   * Enqueues a task in the inbox. Returns false if it was instead proposed directly, rejected or
   * already cancelled.
   */
  private <R> boolean enter(PendingWrite<R> task) {
    if (task.state == PendingWrite.State.DONE || runBlindly(task)) {
      return false;
    }
    if (!inboxes.get(shardOf(task.request)).offer(task)) {
      RegionErrorException full =
          RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "too many pending writes");
      task.result.completeExceptionally(rejection(task.request, task.byteSize, full));
      return false;
    }
    return true;
  }

  /**
   * Immediately proposes a command that needs neither latches nor a snapshot.
   *
   * @return false if the command needs either, or if this store does not lead the region at the
   *     request's epoch version
   */
  private <R> boolean runBlindly(PendingWrite<R> task) {
    RegionContext request = task.request;
    if (!task.ticket.isEmpty() || !evaluatesBlindly(task)) {
      return false;
    }
    if (task.evaluationFailure != null) {
      releaseQuota(task.byteSize);
      task.result.completeExceptionally(task.evaluationFailure);
      return true;
    }
    request.times().mark(RequestTimes.Stage.BEGUN);
    regions
        .write(request, request.term(), task.outcome.mutations())
        .whenComplete(
            (applied, failure) -> {
              releaseQuota(task.byteSize);
              if (failure == null) {
                flow.finished(time.nanos() - task.sinceNanos);
              } else if (Async.cause(failure) instanceof UndeterminedResultException) {
                flow.timedOut(time.nanos() - task.sinceNanos);
              }
              Async.complete(task.result, task.outcome.result(), failure);
            });
    return true;
  }

  /**
   * Tries to evaluate a command without a snapshot. Its keys are checked against the region at the
   * request's epoch version. The write is rejected at proposal or apply if the version has changed,
   * so a leader of any term may propose it.
   */
  private boolean evaluatesBlindly(PendingWrite<?> task) {
    RegionContext request = task.request;
    Optional<RegionView> view = regions.region(request.regionId());
    return view.isPresent()
        && view.get().isLeader()
        && view.get().region().getRegionEpoch().getVersion() == request.epoch().getVersion()
        && task.evaluateBlindly(view.get().region());
  }

  private <R> CompletableFuture<R> reject(
      RegionContext request, long byteSize, RegionErrorException reason) {
    return CompletableFuture.failedFuture(rejection(request, byteSize, reason));
  }

  /** Releases a rejected command's quota and returns the error for its caller. */
  private RegionErrorException rejection(
      RegionContext request, long byteSize, RegionErrorException reason) {
    releaseQuota(byteSize);
    rejected.increment();
    return ledElsewhere(request.regionId()).orElse(reason);
  }

  /**
   * Returns a {@code NotLeader} error if this store no longer leads the region. A store that is low
   * on space transfers its leaders away, and a client that received only a busy error would keep
   * retrying on this store.
   */
  private Optional<RegionErrorException> ledElsewhere(long regionId) {
    return regions
        .region(regionId)
        .filter(view -> !view.isLeader())
        .map(view -> RegionErrors.notLeader(regionId, view.leader()));
  }

  private void admit(List<PendingWrite<?>> batch) {
    Map<WriteGroup.Target, WriteGroup> groups = new LinkedHashMap<>();
    for (PendingWrite<?> task : batch) {
      if (!isGranted(task)) {
        continue;
      }
      if (task.byteSize > GROUPED_BYTES_MAX || !task.command.needsWorker()) {
        start(new WriteGroup(task));
        continue;
      }
      WriteGroup.Target target = WriteGroup.Target.of(task.request);
      WriteGroup group = groups.get(target);
      if (group == null) {
        groups.put(target, new WriteGroup(task));
      } else if (group.add(task) == GROUP_MAX) {
        start(groups.remove(target));
      }
    }
    groups.values().forEach(this::start);
  }

  /**
   * Tries to acquire the latches of a new command. Returns false if it must wait or has already
   * finished.
   */
  private boolean isGranted(PendingWrite<?> task) {
    if (task.state == PendingWrite.State.DONE) {
      return false; // cancelled while queued
    }
    if (task.request.deadline().isExpired(time)) {
      finish(task, null, deadlineExceeded());
      return false;
    }
    if (latches.acquire(task.ticket)) {
      return true;
    }
    waited.increment();
    task.timer =
        task.loop.schedule(
            task.request.deadline().remaining(time),
            () ->
                abandon(
                    task,
                    "The write timed out while waiting for other writes to the same keys: deadline"
                        + " exceeded."));
    return false;
  }

  /**
   * Fails a task that is still waiting for its latches. A task that has started runs to completion.
   */
  private void abandon(PendingWrite<?> task, String reason) {
    if (task.state == PendingWrite.State.WAITING) {
      finish(task, null, new RpcException(RpcStatus.DEADLINE_EXCEEDED, reason));
    }
  }

  private void start(WriteGroup group) {
    group.begin();
    PendingWrite<?> first = group.writes().get(0);
    if (group.writes().size() == 1 && evaluatesBlindly(first)) {
      propose(group, first.request.term());
      return;
    }
    regions
        .snapshot(group.request(time))
        .whenComplete(
            (snapshot, failure) -> {
              if (failure != null) {
                finishOnLoop(group.writes(), failure);
              } else if (!group.needsWorker() || evaluatesInline(group, snapshot)) {
                evaluate(group, snapshot);
              } else {
                evaluateOnWorker(group, snapshot);
              }
            });
  }

  /** Evaluates small commands on the loop, as far as that needs no disk read. */
  private boolean evaluatesInline(WriteGroup group, RegionSnapshot snapshot) {
    return group.loop().inLoop()
        && group.priority() != Priority.LOW
        && group.writes().get(0).byteSize <= GROUPED_BYTES_MAX
        && inline.run(
            snapshot, cached -> group.writes().forEach(task -> task.evaluate(regions, cached)));
  }

  private void evaluateOnWorker(WriteGroup group, RegionSnapshot snapshot) {
    try {
      workers.execute(
          new HoldingTask(() -> evaluate(group, snapshot), snapshot::close), group.priority());
    } catch (RejectedExecutionException full) {
      snapshot.close();
      rejected.increment(group.writes().size());
      finishOnLoop(
          group.writes(),
          RegionErrors.serverIsBusy(
              BusyCause.QUEUE_FULL, "too many writes are queued for a worker"));
    }
  }

  private void evaluate(WriteGroup group, RegionSnapshot snapshot) {
    try (snapshot) {
      group.writes().forEach(task -> task.evaluate(regions, snapshot));
    }
    propose(group, snapshot.term());
  }

  /** Proposes the group's mutations and finishes the commands that have none. */
  private void propose(WriteGroup group, long term) {
    List<PendingWrite<?>> finished = group.takeFinished();
    if (!finished.isEmpty()) {
      finishOnLoop(finished, null);
    }
    if (group.writes().isEmpty()) {
      return;
    }
    CompletionStage<Void> written;
    try {
      written = write(group, term);
    } catch (RuntimeException rejected) {
      written = CompletableFuture.failedFuture(rejected); // nothing was proposed
    }
    written.whenComplete((applied, failure) -> finishOnLoop(group.writes(), failure));
  }

  private CompletionStage<Void> write(WriteGroup group, long term) {
    RegionContext unbounded =
        group
            .request(time)
            .inTerm(term)
            .until(Deadline.after(PROPOSAL_TIMEOUT, time))
            .timedBy(group.times());
    return regions.write(unbounded, term, group.mutations());
  }

  /**
   * Releases the resources of the tasks and completes them on the event loop.
   *
   * @param failure the failure of their shared snapshot or proposal, or null
   */
  private void finishOnLoop(List<PendingWrite<?>> tasks, Throwable failure) {
    tasks.forEach(task -> task.releaseResources(failure == null));
    tasks.get(0).loop.execute(() -> tasks.forEach(task -> finish(task, failure)));
  }

  private <R> void finish(PendingWrite<R> task, Throwable failure) {
    Throwable cause = task.evaluationFailure != null ? task.evaluationFailure : failure;
    finish(task, cause == null ? task.outcome.result() : null, cause);
  }

  private <R> void finish(PendingWrite<R> task, R result, Throwable failure) {
    if (task.state == PendingWrite.State.DONE) {
      return;
    }
    task.state = PendingWrite.State.DONE;
    task.stopTimer();
    releaseQuota(task.byteSize);
    if (failure == null) {
      flow.finished(time.nanos() - task.sinceNanos);
    }
    Async.complete(task.result, failure == null ? result : null, failure);
    latches.release(task.ticket);
  }

  private void releaseQuota(long byteSize) {
    pendingCommands.decrementAndGet();
    pendingBytes.addAndGet(-byteSize);
  }

  private static RpcException deadlineExceeded() {
    return new RpcException(
        RpcStatus.DEADLINE_EXCEEDED, "The deadline expired before the write was executed.");
  }
}
