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
 * The linearizable reads of one replica, by read index and by lease. Owned by the group's loop, but
 * for what is marked otherwise.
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

  /** Whether something here waits for the state machine. Written on the loop. */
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

  /** Any thread. */
  LeaderLease lease() {
    return lease;
  }

  LeaseRounds leaseRounds() {
    return rounds;
  }

  /** Any thread. */
  boolean awaitsApplied() {
    return appliedAwaited;
  }

  /** Reads that are not answered yet. */
  int size() {
    return pending.size();
  }

  /** A tick is due; says whether the lease was used since the last one. */
  boolean onTick() {
    ticks++;
    return lease.takeUsed();
  }

  /** Fails the reads that have waited too long. */
  void expire() {
    pending.expire(ticks - config.readTicksMax());
  }

  /** Asks for a read index; false if the read has failed at once. */
  boolean begin(byte[] question, Consumer<ReadOutcome> done) {
    appliedAwaited = true;
    byte[] context = pending.add(ticks, question, done);
    ReadIndexResult result = node.readIndex(context);
    if (result instanceof ReadIndexResult.NoLeader) {
      pending.fail(context, new ReadOutcome.NoLeader(0));
    } else if (result instanceof ReadIndexResult.TooManyPending tooMany) {
      pending.fail(context, new ReadOutcome.Overloaded(tooMany.pending()));
    }
    return result instanceof ReadIndexResult.Started;
  }

  /**
   * Puts the question of another replica to the leader's owner. Whatever the owner does to let
   * later writes know of the read comes before its confirmation.
   *
   * @return the request without its question, for the node; empty if the owner's answer was sent
   */
  Optional<Message> ask(
      Message.ReadIndexRequest asked, long self, StateMachine<?> owner, Outbox mail) {
    Optional<byte[]> answer;
    try {
      answer = owner.blocksRead(PendingReads.restOf(asked.context()));
    } catch (IllegalArgumentException malformed) {
      // The sender's fault must not stop this replica. Raft tolerates a lost message.
      LOG.atWarn()
          .addKeyValue("from", asked.from())
          .addKeyValue("reason", malformed.getMessage())
          .log("dropped a read index request");
      return Optional.empty();
    }
    byte[] context = PendingReads.withRest(asked.context(), answer.orElseGet(() -> new byte[0]));
    if (answer.isEmpty()) {
      return Optional.of(
          new Message.ReadIndexRequest(asked.from(), asked.to(), asked.term(), context));
    }
    lease.committed(node.committed());
    mail.send(
        new Message.ReadIndexResponse(self, asked.from(), node.term(), node.committed(), context));
    return Optional.empty();
  }

  /** To be called before any message of the Ready is sent. */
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

  /** The node's applied index has moved. */
  void onApplied(GroupRole role) {
    long applied = node.applied();
    lease.applied(applied);
    if (role.isLeader() && !rounds.hasAppliedInTerm()) {
      // Asked only until the answer is yes: the entry may be on disk alone.
      rounds.onAppliedInTerm(log.term(applied));
    }
    pending.applied(applied);
    appliedAwaited = pending.size() > 0 || (role.isLeader() && !rounds.hasAppliedInTerm());
  }

  void close() {
    pending.failAll(new ReadOutcome.Closed());
  }
}
