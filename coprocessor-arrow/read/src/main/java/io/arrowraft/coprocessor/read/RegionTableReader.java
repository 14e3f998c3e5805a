package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.read.ReadFailedException.Code;
import io.arrowraft.coprocessor.read.grpc.BatchFrame;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Warning;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.coprocessor.CoprocessorCalls;
import io.arrowraft.kv.coprocessor.CoprocessorCalls.Resumption;
import io.arrowraft.kv.coprocessor.CoprocessorRequest;
import io.arrowraft.kv.coprocessor.CoprocessorSession;
import io.arrowraft.kv.coprocessor.Interruption;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.txn.PassableLocks;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the regions of a set of ranges in key order, several at a time. A region's batches are
 * delivered once the store confirms which keys they cover. If a stream ends early, the remaining
 * keys are requested from the regions that now contain them.
 */
final class RegionTableReader implements TableReader {
  private static final Logger LOG = LoggerFactory.getLogger(RegionTableReader.class);

  private final CoprocessorCalls calls;
  private final RpcMethod<Request, BatchFrame> method;
  private final ReadLimits limits;
  private final WarningLog warnings;
  private final TimeSource time;
  private final WaitStrategy waiting;
  private final BatchDecoder decoder;
  private final CoprocessorSession session;
  private final BuildSideSender buildSides;
  private final ScanSplits splits;
  private final Plan plan;

  /** The remaining regions in delivery order. The first few have open streams. */
  private final ArrayDeque<RegionRead> regions = new ArrayDeque<>();

  private final ArrayDeque<ArrowBuf> deliverable = new ArrayDeque<>();
  private CoprocessorRequest request;

  /** The current number of regions read concurrently. */
  private int streams;

  private final TableReadCounters counters = new TableReadCounters();
  private boolean closed;

  // Shared with the transport threads. A redirect of any open stream wakes the reader, so that
  // regions are still read concurrently.
  private final AtomicBoolean redirected = new AtomicBoolean();
  private volatile RegionStream awaited;

  /** The objects that all readers of a cluster share. */
  record Shared(
      CoprocessorCalls calls,
      RpcMethod<Request, BatchFrame> method,
      ScanSplits splits,
      TimeSource time,
      WaitStrategy waiting,
      BufferAllocator allocator) {}

  RegionTableReader(Shared shared, ReadRequest read, BuildSideSender buildSides) {
    this.calls = shared.calls();
    this.method = shared.method();
    this.splits = shared.splits();
    this.time = shared.time();
    this.waiting = shared.waiting();
    this.buildSides = buildSides;
    this.plan = read.plan().plan();
    this.limits = read.limits();
    this.warnings = read.warnings();
    this.request =
        new CoprocessorRequest(
            PlanRequest.REQUEST_TYPE,
            buildSides.plan(/* withRows= */ false),
            read.timestamp(),
            PassableLocks.NONE,
            read.routing(),
            read.query());
    this.session = await(calls.session(limits.retryTimeout()));
    List<RegionRanges> located = await(calls.regionsOf(read.ranges(), read.routing(), session));
    splits
        .divide(plan, located, limits.streamsMax())
        .forEach(target -> regions.add(new RegionRead(target)));
    int addedBySplits = regions.size() - located.size();
    this.streams = Math.min(limits.streamsFirst() + addedBySplits, limits.streamsMax());
    this.decoder = new BatchDecoder(plan, shared.allocator());
    try {
      openStreams();
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  @Override
  public Optional<ReadBatch> next() {
    if (closed) {
      throw new ReadFailedException(Code.CANCELLED, "The reader is closed");
    }
    decoder.clear();
    while (deliverable.isEmpty() && !regions.isEmpty()) {
      openStreams();
      awaited = regions.element().stream();
      if (redirected.getAndSet(false)) {
        followRedirects();
      } else {
        advance(regions.element());
      }
    }
    ArrowBuf batch = deliverable.poll();
    return batch == null ? Optional.empty() : Optional.of(decoder.decode(batch));
  }

  private void openStreams() {
    Iterator<RegionRead> upcoming = regions.iterator();
    for (int i = 0; i < streams && upcoming.hasNext(); i++) {
      RegionRead region = upcoming.next();
      if (!region.isOpen()) {
        buildSides.sendTo(region.target(), request);
        RegionStream stream = new RegionStream(this::onRedirect);
        region.opened(stream, request.passable());
        CoprocessorRequest sent = region.acceptsRedirect() ? request : request.withoutRedirect();
        if (region.carriesBuildRows()) {
          sent = sent.withPlan(buildSides.plan(/* withRows= */ true));
        }
        stream.start(
            calls.stream(method, region.target(), sent, limits.streamTimeout(), stream),
            limits.prefetchBatches());
      }
    }
  }

  private void onRedirect() {
    redirected.set(true);
    RegionStream current = awaited;
    if (current != null) {
      current.wake();
    }
  }

  private void followRedirects() {
    List<RegionRead> routed = new ArrayList<>();
    for (RegionRead region : regions) {
      Optional<Peer> follower = region.isOpen() ? region.stream().redirect() : Optional.empty();
      if (follower.isPresent()) {
        region.close();
        routed.add(
            await(calls.redirect(region.target(), follower.get()))
                .map(RegionRead::new)
                .orElseGet(region::restartWithoutRedirect));
      } else {
        routed.add(region);
      }
    }
    regions.clear();
    regions.addAll(routed);
  }

  private void advance(RegionRead region) {
    RegionStream.Event event = take(region);
    if (event instanceof RegionStream.Event.Received arrived) {
      arrived(region, arrived.frame());
    } else if (event instanceof RegionStream.Event.Failed broken) {
      interrupted(region, new Interruption.StreamBroken(broken.failure()));
    } else if (event instanceof RegionStream.Event.Completed) {
      region.covered(Bytes.EMPTY, deliverable);
      finished(region);
    }
  }

  private RegionStream.Event take(RegionRead region) {
    long started = time.nanos();
    try {
      return region.stream()
          .take(limits.batchTimeout(), waiting)
          .orElseGet(() -> onBatchTimeout(region.target()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ReadFailedException(
          Code.CANCELLED, "Interrupted while waiting for a batch", interrupted);
    } finally {
      counters.waited(time.nanos() - started);
    }
  }

  /**
   * Handles a timeout while waiting for a batch. If a follower or learner timed out and the routing
   * does not require a learner, switches the read to region leaders. Otherwise fails the read.
   */
  private RegionStream.Event onBatchTimeout(RegionRanges target) {
    String text =
        "No batch was received within "
            + limits.batchTimeout().toMillis()
            + " ms from "
            + (target.replicaRead() ? "the replica of " : "")
            + target.region()
            + " at "
            + target.storeAddress();
    if (!target.replicaRead() || request.routing().replica() == ReplicaRouting.Replica.LEARNER) {
      throw new ReadFailedException(Code.TIMED_OUT, text);
    }
    // Switch to region leaders and restart the retry timeout. This happens only once, because no
    // follower or learner is tried afterwards.
    request = request.withRouting(ReplicaRouting.LEADER);
    session.progressed();
    return new RegionStream.Event.Failed(new RpcException(RpcStatus.DEADLINE_EXCEEDED, text));
  }

  private void arrived(RegionRead region, BatchFrame frame) {
    Response envelope = frame.envelope();
    long bufferedBytes = frame.data().map(region::buffer).orElse(0L);
    if (bufferedBytes > limits.heldBytesMax()) {
      region.deliverBuffered(deliverable);
    }
    if (envelope.hasRegionError()) {
      interrupted(region, new Interruption.RegionFailed(envelope.getRegionError()));
    } else if (envelope.hasLocked()) {
      interrupted(region, new Interruption.Locked(List.of(envelope.getLocked())));
    } else if (envelope.getPlanError() == PlanRequest.BUILD_SIDE_MISSING
        && !region.carriesBuildRows()) {
      counters.retried();
      regions.addFirst(regions.remove().restartWithBuildRows());
    } else if (!envelope.getOtherError().isEmpty()) {
      throw ReadFailedException.planFailed(envelope.getOtherError(), envelope.getPlanError());
    } else {
      counters.arrived(frame);
      calls.observeConfVer(region.target().region(), envelope.getPlanDetails().getConfVer());
      if (envelope.hasPlanDetails()) {
        splits.observe(plan, region.target(), envelope.getPlanDetails());
      }
      if (envelope.hasRange()) {
        warnings.addAll(warningsOf(envelope));
        region.covered(Bytes.copyOf(envelope.getRange().getEnd().toByteArray()), deliverable);
        session.progressed();
      }
    }
  }

  private static WarningLog.Contents warningsOf(Response confirmation) {
    return new WarningLog.Contents(
        confirmation.getWarningsList().stream()
            .map(
                sent ->
                    new Warning(
                        EvaluationError.of(sent.getCondition())
                            .orElse(EvaluationError.INVALID_VALUE),
                        sent.getMessage()))
            .toList(),
        confirmation.getOmittedWarnings());
  }

  private void finished(RegionRead region) {
    region.close();
    regions.remove();
    session.progressed();
    streams = Math.min(streams + 1, limits.streamsMax());
    counters.finished(region.target().replicaRead());
  }

  private void interrupted(RegionRead region, Interruption interruption) {
    region.close();
    if (region.remaining().isEmpty()) {
      finished(region);
      return;
    }
    if (region.hasDeliveredUnconfirmed()) {
      throw new ReadFailedException(
          Code.RESULT_TOO_LARGE,
          "The read of %s was interrupted after it returned more than the %d bytes that can be buffered for a retry. Restart the read from the beginning."
              .formatted(region.target().region(), limits.heldBytesMax()));
    }
    LOG.debug(
        "Retrying a region read: region={}, store={}, reason={}",
        region.target().regionId(),
        region.target().storeAddress(),
        interruption);
    counters.retried();
    if (interruption instanceof Interruption.RegionFailed failed
        && failed.error().hasServerIsBusy()) {
      readOneAtATime();
    }
    long started = time.nanos();
    CoprocessorRequest attempted = request.withPassable(region.passed());
    Resumption resumption =
        await(calls.recover(region.target(), region.remaining(), attempted, interruption, session));
    counters.waited(time.nanos() - started);
    request = resumption.request();
    regions.remove();
    if (region.target().replicaRead() && interruption instanceof Interruption.StreamBroken) {
      routeAround(region.target().storeAddress());
    }
    List<RegionRanges> targets = new ArrayList<>(resumption.targets());
    for (int i = targets.size() - 1; i >= 0; i--) {
      regions.addFirst(new RegionRead(targets.get(i)));
    }
  }

  /**
   * Reroutes all remaining regions that target a lost store, so that the reader does not detect the
   * same failure again for each region.
   */
  private void routeAround(String lostStore) {
    List<RegionRead> routed = new ArrayList<>();
    for (RegionRead region : regions) {
      if (region.target().storeAddress().equals(lostStore)) {
        region.close();
        await(calls.regionsOf(region.remaining(), request.routing(), session))
            .forEach(target -> routed.add(new RegionRead(target)));
      } else {
        routed.add(region);
      }
    }
    regions.clear();
    regions.addAll(routed);
  }

  /**
   * Reduces concurrency to one region and cancels the prefetching streams, because a store is busy.
   * A prefetching stream holds store memory while it waits for the current region to finish, so
   * readers could otherwise block each other indefinitely.
   */
  private void readOneAtATime() {
    streams = 1;
    RegionRead first = regions.remove();
    List<RegionRead> ahead = List.copyOf(regions);
    regions.clear();
    regions.add(first);
    for (RegionRead region : ahead) {
      regions.add(region.isOpen() && region.stream().isActive() ? region.restart() : region);
    }
  }

  private <T> T await(CompletionStage<T> stage) {
    Duration timeout = limits.retryTimeout().plus(limits.batchTimeout());
    return waiting.await(
        stage,
        timeout,
        () ->
            new ReadFailedException(
                Code.TIMED_OUT,
                "Failed to locate the regions to read within " + Durations.format(timeout)));
  }

  @Override
  public ReadStatistics statistics() {
    return counters.statistics();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      regions.forEach(RegionRead::close);
      regions.clear();
      deliverable.forEach(ArrowBuf::close);
      deliverable.clear();
      decoder.close();
    }
  }
}
