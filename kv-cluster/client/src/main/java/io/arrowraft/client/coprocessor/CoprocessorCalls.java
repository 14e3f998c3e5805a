package io.arrowraft.client.coprocessor;

import com.google.protobuf.ByteString;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.keyvalue.Wire;
import io.arrowraft.client.region.Region;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.retry.BackoffKind;
import io.arrowraft.client.txn.LockResolver;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends coprocessor requests to regions. Safe for use by any thread. */
public final class CoprocessorCalls {
  /** The stream with protobuf's own messages; callers may bring a method of their own instead. */
  public static final RpcMethod<Request, Response> STREAM =
      RpcMethods.of(TikvGrpc.getCoprocessorStreamMethod());

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final ReplicaSelector replicas;

  public CoprocessorCalls(RegionCalls calls, LockResolver resolver) {
    this.calls = calls;
    this.resolver = resolver;
    this.replicas = new ReplicaSelector(calls);
  }

  /**
   * The session of one reader.
   *
   * @param timeout of its attempts from one {@linkplain CoprocessorSession#progressed progress} to
   *     the next; streams have their own
   */
  public CompletableFuture<CoprocessorSession> session(Duration timeout) {
    return calls.operation(
        backoff ->
            CompletableFuture.completedFuture(
                new CoprocessorSession(calls.backoffWithin(timeout), timeout)));
  }

  /**
   * Cuts ranges by region, for their leaders.
   *
   * @param ranges plain keys, ascending and apart
   */
  public CompletableFuture<List<RegionRanges>> regionsOf(List<KeyRange> ranges) {
    return calls.operation(backoff -> cut(ranges, ReplicaRouting.LEADER, backoff));
  }

  /**
   * As {@link #regionsOf(List)} as of now: what this client remembers is older than what others
   * have loaded since.
   */
  public CompletableFuture<List<RegionRanges>> currentRegionsOf(
      List<KeyRange> ranges, ReplicaRouting routing) {
    if (ranges.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    Bytes start = RangeCutter.regionKey(ranges.get(0).start());
    Bytes end = RangeCutter.regionKey(ranges.get(ranges.size() - 1).end());
    return calls.operation(
        backoff ->
            calls
                .learnRegions(start, end, backoff)
                .thenCompose(learned -> cut(ranges, routing, backoff)));
  }

  /** The same with the leaders. */
  public CompletableFuture<List<RegionRanges>> currentRegionsOf(List<KeyRange> ranges) {
    return currentRegionsOf(ranges, ReplicaRouting.LEADER);
  }

  /** As {@link #regionsOf(List)} with a choice of replicas and a session's deadline. */
  public CompletableFuture<List<RegionRanges>> regionsOf(
      List<KeyRange> ranges, ReplicaRouting routing, CoprocessorSession session) {
    return calls.operation(backoff -> cut(ranges, routing, session.backoff()));
  }

  private CompletableFuture<List<RegionRanges>> cut(
      List<KeyRange> ranges, ReplicaRouting routing, Backoff backoff) {
    return new RangeCutter(calls, replicas, routing, backoff).cut(ranges);
  }

  /**
   * A store has said which {@code conf_ver} a region has: if a later one, its replicas are looked
   * up anew.
   */
  public void observeConfVer(Region region, long confVer) {
    if (confVer > region.epoch().getConfVer()) {
      calls.loop().run(() -> calls.forget(region));
    }
  }

  /**
   * Opens a stream to a replica. Nothing arrives before the receiver asks by {@link
   * RpcStream#request}; {@link RpcStream#fail} cancels.
   *
   * @param method the coprocessor stream, with whatever codec suits the receiver
   * @param timeout of the whole stream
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
    Context context =
        Context.newBuilder()
            .setRegionId(region.id())
            .setRegionEpoch(region.epoch())
            .setPeer(target.peer())
            .setReplicaRead(target.replicaRead())
            .setPriority(Wire.of(calls.options().priority()))
            .setMaxExecutionDurationMs(timeout.toMillis())
            .build();
    Request.Builder message =
        Request.newBuilder()
            .setContext(request.passable().addTo(context))
            .setTp(request.type())
            .setFreshnessBoundMs(request.routing().freshnessBound().toMillis())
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
   * Deals with what interrupted a stream and tells where to go on.
   *
   * @param left what of the target's ranges is still to be read
   * @param request what was asked for, with the locks that the interrupted stream was to pass
   * @return whom to ask next and with which request; fails once the session's deadline has passed,
   *     or with what cannot be mended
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
          return mend(target, request, interruption, session)
              .thenCompose(mended -> cut(left, request.routing(), session.backoff()))
              .thenApply(
                  targets ->
                      new Resumption(
                          targets,
                          request.withPassable(request.passable().and(session.passable()))));
        });
  }

  private CompletableFuture<Void> mend(
      RegionRanges target,
      CoprocessorRequest request,
      Interruption interruption,
      CoprocessorSession session) {
    if (interruption instanceof Interruption.RegionFailed failed) {
      if (target.replicaRead() && isOfReplica(target.region(), failed.error())) {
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
          .thenAccept(session::mayPass);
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
            ErrorCode.REQUEST_REFUSED, broken.failure().getMessage(), broken.failure()));
  }

  /**
   * Whether another replica would do better. One that is busy is waited for: too many plans must
   * not spill over to where transactions run.
   */
  private static boolean isOfReplica(Region region, Error error) {
    if (error.hasEpochNotMatch()) {
      return error.getEpochNotMatch().getCurrentRegionsList().stream()
          .anyMatch(
              there -> there.getId() == region.id() && region.isNewerThan(there.getRegionEpoch()));
    }
    return !error.hasServerIsBusy();
  }

  private CompletableFuture<Void> afterLostReplica(
      RegionRanges target, CoprocessorRequest request, String reason, CoprocessorSession session) {
    calls.forget(target.region());
    calls.forgetStore(target.peer().getStoreId());
    boolean fallsBack = request.routing().replica() != ReplicaRouting.Replica.LEARNER;
    return session
        .backoff()
        .pause(
            fallsBack ? BackoffKind.REGION_MOVED : BackoffKind.NO_LEARNER,
            "the replica of " + target.region() + " at " + target.storeAddress() + ": " + reason);
  }

  /**
   * How a read goes on.
   *
   * @param targets what is left, by region; empty if nothing is
   * @param request the request to send, which passes the locks that may be passed by now
   */
  public record Resumption(List<RegionRanges> targets, CoprocessorRequest request) {
    public Resumption {
      targets = List.copyOf(targets);
    }
  }
}
