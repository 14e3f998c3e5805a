package io.arrowraft.kv.coprocessor;

import com.google.protobuf.ByteString;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.ReplicaSelector;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.kv.txn.LockResolver;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.SourceStmt;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends coprocessor requests to regions. Thread-safe. */
public final class CoprocessorCalls {
  /**
   * The coprocessor stream method with the standard protobuf codec. Callers may supply a method
   * with a different codec.
   */
  public static final RpcMethod<Request, Response> STREAM =
      RpcMethods.of(TikvGrpc.getCoprocessorStreamMethod());

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final ReplicaSelector replicas;

  public CoprocessorCalls(RegionCalls calls, LockResolver resolver) {
    this.calls = calls;
    this.resolver = resolver;
    this.replicas = calls.newPlanReplicaSelector();
  }

  /**
   * Creates the retry session for one reader.
   *
   * @param timeout time allowed for retries between two reports of {@linkplain
   *     CoprocessorSession#progressed progress}; streams have a separate timeout
   */
  public CompletableFuture<CoprocessorSession> session(Duration timeout) {
    return calls.operation(
        backoff ->
            CompletableFuture.completedFuture(
                new CoprocessorSession(calls.backoffWithin(timeout), timeout)));
  }

  /**
   * Splits ranges at region boundaries and routes each part to the region's leader.
   *
   * @param ranges ascending, disjoint ranges of unencoded keys
   */
  public CompletableFuture<List<RegionRanges>> regionsOf(List<KeyRange> ranges) {
    return regionsOf(ranges, ReplicaRouting.LEADER);
  }

  /** Same as {@link #regionsOf(List)}, with the given replica routing. */
  public CompletableFuture<List<RegionRanges>> regionsOf(
      List<KeyRange> ranges, ReplicaRouting routing) {
    return calls.operation(backoff -> splitByRegion(ranges, routing, backoff));
  }

  /**
   * Same as {@link #regionsOf(List)}, but first reloads the regions from the placement driver. The
   * cached regions may predate data that other clients have loaded.
   */
  public CompletableFuture<List<RegionRanges>> currentRegionsOf(
      List<KeyRange> ranges, ReplicaRouting routing) {
    if (ranges.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return calls.operation(
        backoff -> new RegionRangeSplitter(calls, replicas, routing, backoff).splitCurrent(ranges));
  }

  /** Same as {@link #currentRegionsOf(List, ReplicaRouting)}, routing to the leaders. */
  public CompletableFuture<List<RegionRanges>> currentRegionsOf(List<KeyRange> ranges) {
    return currentRegionsOf(ranges, ReplicaRouting.LEADER);
  }

  /**
   * Same as {@link #regionsOf(List)}, with the given replica routing and the session's deadline.
   */
  public CompletableFuture<List<RegionRanges>> regionsOf(
      List<KeyRange> ranges, ReplicaRouting routing, CoprocessorSession session) {
    return calls.operation(backoff -> splitByRegion(ranges, routing, session.backoff()));
  }

  private CompletableFuture<List<RegionRanges>> splitByRegion(
      List<KeyRange> ranges, ReplicaRouting routing, Backoff backoff) {
    return new RegionRangeSplitter(calls, replicas, routing, backoff).split(ranges);
  }

  /**
   * Records the {@code conf_ver} that a store reported for a region. If it is newer than the cached
   * one, the cache entry is invalidated so that the replicas are looked up again.
   */
  public void observeConfVer(Region region, long confVer) {
    if (confVer > region.epoch().getConfVer()) {
      calls.loop().run(() -> calls.invalidateRegion(region));
    }
  }

  /**
   * Opens a stream to a replica. No response is delivered until the receiver calls {@link
   * RpcStream#request}. Call {@link RpcStream#fail} to cancel the stream.
   *
   * @param method the coprocessor stream method, with the codec that the receiver needs
   * @param timeout timeout for the whole stream
   * @throws io.arrowraft.runtime.rpc.RpcException if the client is closed
   */
  public <R> RpcStream<Request> stream(
      RpcMethod<Request, R> method,
      RegionRanges target,
      CoprocessorRequest request,
      Duration timeout,
      RpcReceiver<R> receiver) {
    RpcStream<Request> stream = calls.rpc().open(target.storeAddress(), method, timeout, receiver);
    stream.send(message(target, request, timeout));
    stream.complete();
    return stream;
  }

  private Request message(RegionRanges target, CoprocessorRequest request, Duration timeout) {
    Region region = target.region();
    QueryTag query = request.query();
    Context context =
        Context.newBuilder()
            .setRegionId(region.id())
            .setRegionEpoch(region.epoch())
            .setPeer(target.peer())
            .setReplicaRead(target.replicaRead())
            .setStaleRead(request.routing().replica() == ReplicaRouting.Replica.STALE)
            .setPriority(Wire.of(calls.options().priority()))
            .setRequestSource(
                query.caller().isEmpty() ? calls.options().applicationName() : query.caller())
            .setSourceStmt(SourceStmt.newBuilder().setStmtId(query.id()))
            .setMaxExecutionDurationMs(timeout.toMillis())
            .build();
    Request.Builder message =
        Request.newBuilder()
            .setContext(request.passable().addTo(context))
            .setTp(request.type())
            .setFreshnessBoundMs(request.routing().freshnessBound().toMillis())
            .setAcceptRedirect(
                request.routing().replica() == ReplicaRouting.Replica.AUTO
                    && !target.replicaRead()
                    && calls.options().zone().isEmpty())
            .setData(Wire.of(request.plan()))
            .setStartTs(request.readTimestamp().value());
    for (KeyRange range : target.ranges()) {
      message.addRanges(
          io.arrowraft.proto.coprocessor.KeyRange.newBuilder()
              .setStart(ByteString.copyFrom(range.start().toByteArray()))
              .setEnd(ByteString.copyFrom(range.end().toByteArray())));
    }
    return message.build();
  }

  /**
   * Returns a target that reads the same ranges from the follower that the leader has named, or
   * empty if that follower has recently failed or its store is unknown.
   */
  public CompletableFuture<Optional<RegionRanges>> redirect(RegionRanges target, Peer follower) {
    return calls.operation(
        backoff ->
            replicas.isHealthy(follower)
                ? calls
                    .storeAddress(follower.getStoreId(), backoff)
                    .thenApply(
                        known ->
                            known.map(
                                address ->
                                    new RegionRanges(
                                        target.region(), follower, true, address, target.ranges())))
                : CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Handles the interruption of a stream and determines how to resume the read.
   *
   * @param left the target's ranges that have not been read yet
   * @param request the request of the interrupted stream, including the locks that it was allowed
   *     to bypass
   * @return the next targets and the request to send to them; fails if the session's deadline has
   *     passed or the error is not recoverable
   */
  public CompletableFuture<Resumption> recover(
      RegionRanges target,
      List<KeyRange> left,
      CoprocessorRequest request,
      Interruption interruption,
      CoprocessorSession session) {
    return calls.operation(
        ignored -> {
          session.begin(calls::backoffWithin);
          return handleInterruption(target, request, interruption, session)
              .thenCompose(
                  handled ->
                      new RegionRangeSplitter(calls, replicas, request.routing(), session.backoff())
                          .splitAfterFailure(left))
              .thenApply(
                  targets ->
                      new Resumption(
                          targets,
                          request.withPassable(request.passable().and(session.passable()))));
        });
  }

  private CompletableFuture<Void> handleInterruption(
      RegionRanges target,
      CoprocessorRequest request,
      Interruption interruption,
      CoprocessorSession session) {
    if (interruption instanceof Interruption.RegionFailed failed) {
      if (target.replicaRead() && isReplicaSpecific(target.region(), failed.error())) {
        replicas.peerFailed(target.peer().getId());
        return afterLostReplica(target, request, failed.error().getMessage(), session);
      }
      return calls.afterRegionError(target.region(), failed.error(), session.backoff());
    }
    if (interruption instanceof Interruption.Locked locked) {
      return resolver
          .clearForRead(
              locked.locks(),
              request.readTimestamp().value(),
              request.passable(),
              session.backoff())
          .thenAccept(session::addPassable);
    }
    Interruption.StreamBroken broken = (Interruption.StreamBroken) interruption;
    if (broken.failure().outcomeUnknown()
        || broken.failure().isUnreached()
        || broken.failure().status() == RpcStatus.RESOURCE_EXHAUSTED) {
      if (target.replicaRead()) {
        replicas.storeFailed(target.peer().getStoreId());
        return afterLostReplica(target, request, broken.failure().getMessage(), session);
      }
      return calls.afterLostStore(
          target.region(), String.valueOf(broken.failure().getMessage()), session.backoff());
    }
    return CompletableFuture.failedFuture(
        new InvalidRequestException(
            broken.failure().status() == RpcStatus.PERMISSION_DENIED
                ? ErrorCode.PERMISSION_DENIED
                : ErrorCode.REQUEST_REFUSED,
            broken.failure().getMessage(),
            broken.failure()));
  }

  /**
   * Returns whether the error is specific to this replica, so that another replica should be tried.
   * A busy replica is retried instead, so that excess analytical load does not spill over to the
   * stores that serve transactions.
   */
  private static boolean isReplicaSpecific(Region region, Error error) {
    if (error.hasEpochNotMatch()) {
      return error.getEpochNotMatch().getCurrentRegionsList().stream()
          .anyMatch(
              there -> there.getId() == region.id() && region.isNewerThan(there.getRegionEpoch()));
    }
    return !error.hasServerIsBusy();
  }

  private CompletableFuture<Void> afterLostReplica(
      RegionRanges target, CoprocessorRequest request, String reason, CoprocessorSession session) {
    calls.invalidateRegion(target.region());
    calls.invalidateStore(target.peer().getStoreId());
    boolean fallsBack = request.routing().replica() != ReplicaRouting.Replica.LEARNER;
    return session
        .backoff()
        .pause(
            fallsBack ? BackoffKind.REGION_MOVED : BackoffKind.NO_LEARNER,
            "the replica of "
                + target.region()
                + " at "
                + target.storeAddress()
                + " failed: "
                + reason);
  }

  /**
   * Describes how to resume an interrupted read.
   *
   * @param targets the remaining ranges, grouped by region; empty if the read is complete
   * @param request the request to send, updated with the locks that can now be bypassed
   */
  public record Resumption(List<RegionRanges> targets, CoprocessorRequest request) {
    public Resumption {
      targets = List.copyOf(targets);
    }
  }
}
