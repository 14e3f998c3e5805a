package io.arrowraft.raft;

import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.RaftNode;
import io.arrowraft.raft.core.ReadIndexResult;
import io.arrowraft.raft.core.ReadState;
import io.arrowraft.raft.core.Ready;
import io.arrowraft.runtime.TimeSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the linearizable reads of one replica, using read index or the leader lease. Confined to
 * the group's loop unless noted otherwise.
 */
final class GroupReads {
  private static final Logger LOG = LoggerFactory.getLogger(GroupReads.class);

  private final RaftGroupConfig config;
  private final RaftNode node;
  private final GroupLog log;
  private final TimeSource time;
  private final PendingReads pending;
  private final LeaderLease lease;
  private final LeaseRounds rounds;
  private long ticks;

  /**
   * Whether a read or the lease is waiting for the applied index to advance. Written only on the
   * loop.
   */
  private volatile boolean appliedAwaited = true;

  GroupReads(RaftGroupConfig config, RaftNode node, GroupLog log, GroupServices services) {
    this.config = config;
    this.node = node;
    this.log = log;
    this.time = services.time();
    pending = new PendingReads(services.random().nextLong());
    lease = new LeaderLease(time);
    rounds = new LeaseRounds(lease, config.leaseDuration().toNanos());
    lease.committed(node.committed());
    lease.applied(node.applied());
  }

  /** Returns the leader lease. May be called from any thread. */
  LeaderLease lease() {
    return lease;
  }

  LeaseRounds leaseRounds() {
    return rounds;
  }

  /**
   * Returns whether a read or the lease is waiting for the applied index to advance. May be called
   * from any thread.
   */
  boolean awaitsApplied() {
    return appliedAwaited;
  }

  /** Returns the number of pending reads. */
  int size() {
    return pending.size();
  }

  /** Counts a tick and returns whether the lease was used since the previous tick. */
  boolean onTick() {
    ticks++;
    return lease.takeUsed();
  }

  /** Fails the reads that have timed out. */
  void expire() {
    pending.expire(ticks - config.readTicksMax());
  }

  /** Requests a read index. Returns false if the read failed immediately. */
  boolean begin(byte[] payload, Consumer<ReadOutcome> done) {
    appliedAwaited = true;
    byte[] context = pending.add(ticks, payload, done);
    ReadIndexResult result = node.readIndex(context);
    if (result instanceof ReadIndexResult.NoLeader) {
      pending.fail(context, new ReadOutcome.NoLeader(0));
    } else if (result instanceof ReadIndexResult.TooManyPending tooMany) {
      pending.fail(context, new ReadOutcome.Overloaded(tooMany.pending()));
    }
    return result instanceof ReadIndexResult.Started;
  }

  /**
   * Passes the payload of another replica's read index request to the leader's state machine. This
   * happens before the read is confirmed, so that the state machine can take the read into account
   * in later writes.
   *
   * @return the request without its payload, to pass to the Raft node; empty if the request was
   *     malformed and dropped, or if the state machine blocked the read and the response has
   *     already been sent
   */
  Optional<Message> checkForwardedRead(
      Message.ReadIndexRequest request, long self, StateMachine<?> owner, Outbox outbox) {
    Optional<byte[]> conflict;
    try {
      conflict = owner.blocksRead(PendingReads.payloadOf(request.context()));
    } catch (IllegalArgumentException malformed) {
      // Drop the request: a faulty sender must not stop this replica, and Raft tolerates lost
      // messages.
      LOG.atWarn()
          .addKeyValue("from", request.from())
          .addKeyValue("reason", malformed.getMessage())
          .log("Dropped a malformed read index request");
      return Optional.empty();
    }
    byte[] context =
        PendingReads.withPayload(request.context(), conflict.orElseGet(() -> new byte[0]));
    if (conflict.isEmpty()) {
      return Optional.of(
          new Message.ReadIndexRequest(request.from(), request.to(), request.term(), context));
    }
    lease.committed(node.committed());
    outbox.send(
        new Message.ReadIndexResponse(
            self, request.from(), node.term(), node.committed(), context));
    return Optional.empty();
  }

  /** Updates the lease. Must be called before any message of the Ready is sent. */
  void beforeSending(Ready ready) {
    lease.committed(node.committed());
    rounds.onReady(ready, time.nanos());
  }

  void onConfirmed(ReadState read) {
    pending.confirmed(read.context(), read.index(), node.applied());
  }

  void onRole(GroupRole before, GroupRole now) {
    appliedAwaited = true;
    boolean sameLeader = now.term() == before.term() && now.leaderPeer() == before.leaderPeer();
    if (!sameLeader) {
      pending.failUnconfirmed(new ReadOutcome.NoLeader(now.leaderPeer()));
    }
  }

  /** Updates the lease and completes waiting reads after the applied index has advanced. */
  void onApplied(GroupRole role) {
    long applied = node.applied();
    lease.applied(applied);
    if (role.isLeader() && !rounds.hasAppliedInTerm()) {
      // Look up the term only until an entry of this term is applied, because the lookup may read
      // from disk.
      rounds.onAppliedInTerm(log.term(applied));
    }
    pending.applied(applied);
    appliedAwaited = pending.size() > 0 || (role.isLeader() && !rounds.hasAppliedInTerm());
  }

  void close() {
    pending.failAll(new ReadOutcome.Closed());
  }
}
