package io.arrowraft.server.region;

import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Priority;
import java.util.Objects;

/**
 * Context of a request: the addressed replica and the sender's view of the region.
 *
 * @param epoch the region epoch known to the sender
 * @param peer the addressed replica; a store id or peer id of 0 is not checked
 * @param term the required leader term; 0 accepts any term
 * @param replicaRead whether a follower may serve the read after getting a read index from the
 *     leader
 * @param linearizable whether a lease read on the leader must include everything that a follower
 *     may already have returned. Versioned data does not need this, because locks cover writes that
 *     are not yet applied
 * @param caller deadline, priority and other properties of the caller
 */
public record RegionContext(
    long regionId,
    RegionEpoch epoch,
    Peer peer,
    long term,
    boolean replicaRead,
    boolean linearizable,
    Caller caller) {

  /**
   * Properties of the caller of a request.
   *
   * @param deadline when the request times out
   * @param priority scheduling priority relative to other requests
   * @param times records when the request passes each stage
   * @param clusterId the cluster id that the caller expects; 0 if unspecified
   * @param staleTs the timestamp of a stale read; otherwise 0
   */
  public record Caller(
      Deadline deadline, Priority priority, RequestTimes times, long clusterId, long staleTs) {
    public Caller {
      Objects.requireNonNull(deadline, "deadline");
      Objects.requireNonNull(priority, "priority");
      Objects.requireNonNull(times, "times");
    }
  }

  public RegionContext {
    Objects.requireNonNull(epoch, "epoch");
    Objects.requireNonNull(peer, "peer");
    Objects.requireNonNull(caller, "caller");
  }

  /** Creates a context with normal priority and no stage timing. */
  public RegionContext(
      long regionId,
      RegionEpoch epoch,
      Peer peer,
      long term,
      boolean replicaRead,
      Deadline deadline) {
    this(
        regionId,
        epoch,
        peer,
        term,
        replicaRead,
        false,
        new Caller(deadline, Priority.NORMAL, RequestTimes.UNWATCHED, 0, 0));
  }

  /** Creates a context from its wire representation. */
  public static RegionContext of(Context context, Deadline deadline) {
    return new RegionContext(
        context.getRegionId(),
        context.getRegionEpoch(),
        context.getPeer(),
        context.getTerm(),
        context.getReplicaRead(),
        false,
        new Caller(deadline, priority(context), RequestTimes.UNWATCHED, context.getClusterId(), 0));
  }

  private static Priority priority(Context context) {
    return switch (context.getPriority()) {
      case High -> Priority.HIGH;
      case Low -> Priority.LOW;
      case Normal, UNRECOGNIZED -> Priority.NORMAL;
    };
  }

  public Deadline deadline() {
    return caller.deadline();
  }

  public Priority priority() {
    return caller.priority();
  }

  public RequestTimes times() {
    return caller.times();
  }

  /**
   * Returns a copy that only the leader may serve. Used for requests that need leader-only state,
   * such as memory locks.
   */
  public RegionContext byLeader() {
    return new RegionContext(regionId, epoch, peer, term, false, linearizable, caller);
  }

  /** Returns a copy that requires the given term, normally the term of the request's snapshot. */
  public RegionContext inTerm(long newTerm) {
    return new RegionContext(regionId, epoch, peer, newTerm, replicaRead, linearizable, caller);
  }

  /** Returns a copy that requires linearizable reads. */
  public RegionContext linearizably() {
    return new RegionContext(regionId, epoch, peer, term, replicaRead, true, caller);
  }

  /** Returns a copy with a different deadline. */
  public RegionContext until(Deadline other) {
    return new RegionContext(
        regionId,
        epoch,
        peer,
        term,
        replicaRead,
        linearizable,
        new Caller(other, priority(), times(), caller.clusterId(), caller.staleTs()));
  }

  /** Returns a copy that records its stage times in {@code watch}. */
  public RegionContext timedBy(RequestTimes watch) {
    return new RegionContext(
        regionId,
        epoch,
        peer,
        term,
        replicaRead,
        linearizable,
        new Caller(deadline(), priority(), watch, caller.clusterId(), caller.staleTs()));
  }

  /**
   * Returns the context of a read at a timestamp. If the client has requested a stale read, any
   * replica that has closed the timestamp serves it.
   */
  public RegionContext staleAt(Context context, long readTs) {
    if (!context.getStaleRead()) {
      return this;
    }
    Caller stale = new Caller(deadline(), priority(), times(), caller.clusterId(), readTs);
    return new RegionContext(regionId, epoch, peer, term, replicaRead, linearizable, stale);
  }
}
