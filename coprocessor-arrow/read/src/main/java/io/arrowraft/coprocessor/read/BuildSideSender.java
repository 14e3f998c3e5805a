package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.read.grpc.BatchFrame;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.CoprocessorCalls;
import io.arrowraft.kv.coprocessor.CoprocessorRequest;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;

/**
 * Sends the build sides of a plan once to each store, instead of with the request for each region.
 * It runs the plan with a limit of 0 over one key: first without the rows, because another client
 * may have sent them, and then with them if the store lacks them.
 *
 * <p>Any failure is left to the region's own request, which is repeated with the rows if the store
 * lacks them. Confined to the reader's thread.
 */
final class BuildSideSender {
  /** Build sides up to this size in total are cheaper to repeat than an extra round trip is. */
  private static final int REPEATED_BYTES_MAX = 32 << 10;

  /** Identifies a transfer, for which the other readers of this client wait. */
  record Transfer(String store, UUID firstBuildSide) {}

  private final CoprocessorCalls calls;
  private final RpcMethod<Request, BatchFrame> method;
  private final ReadRequest read;
  private final WaitStrategy waiting;
  private final ConcurrentMap<Transfer, CompletableFuture<Void>> transfers;
  private final boolean sendsSeparately;
  private final Set<String> stores = new HashSet<>();

  BuildSideSender(
      CoprocessorCalls calls,
      RpcMethod<Request, BatchFrame> method,
      ReadRequest read,
      WaitStrategy waiting,
      ConcurrentMap<Transfer, CompletableFuture<Void>> transfers) {
    this.calls = calls;
    this.method = method;
    this.read = read;
    this.waiting = waiting;
    this.transfers = transfers;
    sendsSeparately =
        read.plan().plan().buildSides().stream().mapToLong(BuildSide::bytes).sum()
            > REPEATED_BYTES_MAX;
  }

  /** Returns the encoded plan for a region. Large build sides are included only on request. */
  Bytes plan(boolean withRows) {
    return encode(read.plan(), withRows || !sendsSeparately);
  }

  private static Bytes encode(PlanRequest request, boolean withRows) {
    return Bytes.wrap(
        PlanCodec.encode(
            withRows
                ? request
                : request.withPlan(request.plan().withBuildRows(side -> Optional.empty()))));
  }

  /** Sends the build sides to the store of a region, unless this reader has already done so. */
  void sendTo(RegionRanges region, CoprocessorRequest request) {
    if (!sendsSeparately || !stores.add(region.storeAddress())) {
      return;
    }
    Transfer transfer =
        new Transfer(region.storeAddress(), read.plan().plan().buildSides().get(0).id());
    CompletableFuture<Void> own = new CompletableFuture<>();
    CompletableFuture<Void> running = transfers.putIfAbsent(transfer, own);
    if (running != null) {
      Duration timeout = read.limits().batchTimeout().multipliedBy(3);
      waiting.await(
          running.copy(),
          timeout,
          () ->
              new ReadFailedException(
                  ReadFailedException.Code.TIMED_OUT,
                  "Failed to send the build side of a join to "
                      + transfer.store()
                      + " within "
                      + Durations.format(timeout)));
      return;
    }
    try {
      if (lacksRows(region, request, false)) {
        lacksRows(region, request, true);
      }
    } finally {
      transfers.remove(transfer);
      own.complete(null);
    }
  }

  private boolean lacksRows(RegionRanges region, CoprocessorRequest request, boolean withRows) {
    PlanRequest nothing =
        read.plan()
            .withRowsOnly(true)
            .withPlan(
                new Plan(read.plan().plan().scan(), joinsOf(read.plan().plan()))
                    .then(new PlanStep.Limit(0)));
    Duration timeout = read.limits().batchTimeout();
    try (RegionStream stream = new RegionStream(() -> {})) {
      stream.start(
          calls.stream(
              method,
              region.withRanges(List.of(KeyRange.point(region.ranges().get(0).start()))),
              request.withPlan(encode(nothing, withRows)).withoutRedirect(),
              timeout,
              stream),
          2);
      boolean missing = false;
      // Wait for the end of the stream, so that the store does not count the plan as cancelled.
      while (stream.take(timeout, waiting).orElse(null)
          instanceof RegionStream.Event.Received received) {
        try (BatchFrame frame = received.frame()) {
          missing |= frame.envelope().getPlanError() == PlanRequest.BUILD_SIDE_MISSING;
        }
      }
      return missing;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ReadFailedException(
          ReadFailedException.Code.CANCELLED,
          "Interrupted while sending the build side of a join",
          interrupted);
    }
  }

  /** Returns the steps up to the last join, without the filters, whose key sets can be large. */
  private static List<PlanStep> joinsOf(Plan plan) {
    return plan.steps().stream()
        .takeWhile(PlanStep::isStreaming)
        .filter(step -> !(step instanceof PlanStep.Selection))
        .toList();
  }
}
