package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.InvalidRaftMessageException;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.ProposeResult;
import io.arrowraft.raft.core.RaftNode;
import io.arrowraft.raft.core.RaftRole;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.raft.core.Ready;
import io.arrowraft.raft.core.TransferResult;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One replica of a Raft group. Drives the consensus algorithm in {@code raft.core} and processes
 * each {@link Ready}. All methods except {@link #lease} and {@link #awaitsApplied} must be called
 * on the group's event loop. Calls that are queued on the loop at the same time are batched, so
 * concurrent proposals and messages share log writes and outgoing messages.
 *
 * @param <P> the type of object that the group's state machine (its owner) attaches to proposals
 */
public final class RaftGroup<P> implements GroupMember {

  /** Maximum number of Readys processed before yielding to other work on the loop. */
  private static final int READYS_AT_ONCE = 16;

  private final RaftGroupConfig config;
  private final long groupId;
  private final long peerId;
  private final GroupServices services;
  private final StateMachine<P> owner;
  private final EventLoop loop;
  private final GroupLog groupLog;
  private final RaftNode node;
  private final Outbox outbox;
  private final LogWriter writes;
  private final PendingProposals<P> proposals;
  private final GroupReads reads;
  private final GroupMonitor monitor;
  private final GroupHibernation hibernation;
  private GroupRole role;
  private boolean flushQueued;
  private boolean closed;

  /**
   * Opens the group from the state in {@code start} and in the log store. Reads from the log store.
   */
  public RaftGroup(
      RaftGroupConfig config, GroupStart start, GroupServices services, StateMachine<P> owner) {
    this.config = config;
    this.services = services;
    this.owner = owner;
    groupId = start.groupId();
    peerId = start.peerId();
    loop = services.loop();
    groupLog =
        new GroupLog(
            start,
            services.logs(),
            config.cacheBytesMax(),
            owner::snapshot,
            new GroupLog.FetchCallback(loop, this::onFetched));
    node =
        new RaftNode(
            config
                .raft()
                .withPeerId(peerId)
                .withApplied(start.applied())
                .withVotePauseAfterStart(start.ranBefore() && !config.leaseDuration().isZero()),
            groupLog,
            services.random());
    outbox = new Outbox(groupId, services, owner, this::snapshotSent);
    writes = new LogWriter(services, groupLog, this::install, outbox::addressed, this::onDurable);
    proposals = new PendingProposals<>(config, services, owner::dropped);
    reads = new GroupReads(config, node, groupLog, services);
    monitor = new GroupMonitor(groupId, peerId, services.meters());
    hibernation = new GroupHibernation(node, services.time(), config, owner::hibernationChanged);
    role = new GroupRole(node.role(), node.term(), node.leaderId());
  }

  /** Returns the leader lease. May be called from any thread. */
  public LeaderLease lease() {
    return reads.lease();
  }

  public GroupRole role() {
    return role;
  }

  public long applied() {
    return node.applied();
  }

  public long committed() {
    return node.committed();
  }

  /** Returns log entries, including ones that are not yet durable. See {@link RaftNode#entries}. */
  public List<Entry> entries(long low, long high, long bytesMax) {
    return node.entries(low, high, bytesMax);
  }

  public RaftStatus status() {
    return node.status();
  }

  @Override
  public void tick() {
    if (closed) {
      return;
    }
    groupLog.trim();
    if (hibernation.onTick(reads.onTick() || isBusy())) {
      flushSoon();
      return;
    }
    node.tick();
    reads.expire();
    if (node.hasReady()) {
      flushSoon();
    }
  }

  private boolean isBusy() {
    return proposals.size() > 0 || reads.size() > 0 || writes.depth() > 0;
  }

  /** Wakes the group if it is hibernating, so that this replica can handle a request. */
  public void wake() {
    if (node.isHibernating()) {
      node.wake();
      flushSoon();
    }
  }

  /**
   * Wakes the other replicas if the group is hibernating. Call this before closing a replica whose
   * store keeps running, because hibernating peers would not detect that it is gone.
   */
  public void wakeOthers() {
    if (!closed) {
      hibernation.wakeOthers(outbox);
    }
  }

  /**
   * Returns the time since the last contact with the leader, measured in this replica's ticks. A
   * learner that has been removed from the group keeps reporting its last leader, so a large value
   * is the only local sign of the removal.
   */
  public Duration timeSinceLeaderContact() {
    return config.tickInterval().multipliedBy(node.ticksSinceLeaderContact());
  }

  /** Returns how long this replica has been hibernating, or zero if it is awake. */
  public Duration hibernatedFor() {
    return hibernation.hibernatedFor();
  }

  @Override
  public void suspect(long store) {
    if (!closed && node.isHibernating()) {
      hibernation.suspect(store, role, owner);
      flushSoon();
    }
  }

  /** Handles an incoming Raft message. The caller must already have validated the envelope. */
  @Override
  public void receive(RaftEnvelope envelope) {
    if (envelope.message() instanceof Message.ReadIndexRequest request
        && request.context().length > Long.BYTES) {
      if (!closed && role.isLeader() && node.role() == RaftRole.LEADER) {
        reads.checkForwardedRead(request, peerId, owner, outbox).ifPresent(this::step);
      }
    } else {
      step(envelope.message());
    }
  }

  public void step(Message message) {
    if (closed || message.to() != peerId) {
      return;
    }
    try {
      node.step(message);
    } catch (InvalidRaftMessageException invalid) {
      monitor.onRejected(invalid);
      return;
    }
    flushSoon();
  }

  /**
   * Appends data to the log if this replica is the leader.
   *
   * @param data must not be empty; the group takes ownership of the array
   * @param proposal returned with the committed entry, or passed to {@link StateMachine#dropped}
   * @param requiredTerm the only term in which to propose, or 0 for any term
   */
  public ProposalResult propose(byte[] data, P proposal, long requiredTerm) {
    ProposalResult rejection = rejection(data.length, requiredTerm);
    return rejection != null ? rejection : track(node.propose(data), proposal);
  }

  /** Like {@link #propose}, but proposes a membership change. */
  public ProposalResult proposeMembership(MembershipChange change, P proposal, long requiredTerm) {
    ProposalResult rejection = rejection(change.context().length, requiredTerm);
    return rejection != null ? rejection : track(node.proposeMembership(change), proposal);
  }

  private ProposalResult rejection(int bytes, long requiredTerm) {
    if (closed) {
      return new ProposalResult.NotLeader(0);
    }
    wake();
    return proposals.rejection(bytes, requiredTerm, node.term());
  }

  private ProposalResult track(ProposeResult result, P proposal) {
    if (result instanceof ProposeResult.Accepted) {
      flushSoon();
    }
    return proposals.track(result, proposal);
  }

  /**
   * Starts a linearizable read on any replica. {@code done} is called once, on the loop, within
   * {@link RaftGroupConfig#readTicksMax} ticks.
   */
  public void readIndex(Consumer<ReadOutcome> done) {
    readIndex(new byte[0], done);
  }

  /**
   * Starts a linearizable read with a payload for the leader's {@link StateMachine#blocksRead}. The
   * payload is ignored if this replica is the leader.
   */
  public void readIndex(byte[] payload, Consumer<ReadOutcome> done) {
    if (closed) {
      done.accept(new ReadOutcome.Closed());
      return;
    }
    if (reads.size() >= config.raft().pendingReadsMax()) {
      done.accept(new ReadOutcome.Overloaded(reads.size()));
      return;
    }
    wake();
    if (reads.begin(role.isLeader() ? new byte[0] : payload, done)) {
      flushSoon();
    }
  }

  /**
   * Starts an election immediately, unless this replica must withhold its vote because of a leader
   * lease.
   */
  public boolean campaign() {
    boolean begun = !closed && node.campaign();
    flushSoon();
    return begun;
  }

  /** Starts a leadership transfer. The lease is revoked before any message is sent. */
  public TransferResult transferLeader(long peer) {
    wake();
    TransferResult result = node.transferLeader(peer);
    if (result instanceof TransferResult.Started) {
      reads.leaseRounds().invalidate();
      flushSoon();
    }
    return result;
  }

  /**
   * Notifies the other replicas as soon as the entry at {@code index} is committed, so that they
   * apply it without delay.
   */
  public void announceCommit(long index) {
    node.announceCommit(index);
    flushSoon();
  }

  /**
   * Suspends or resumes the leader lease. The state machine suspends the lease before it stops
   * serving its data.
   */
  public void suspendLease(boolean on) {
    reads.leaseRounds().suspend(on);
  }

  /** Returns whether a snapshot has been accepted but not yet installed. */
  public boolean awaitsSnapshot() {
    return node.awaitsSnapshot();
  }

  /** Reports that the state machine has applied all entries up to the index. */
  public void applied(long index) {
    if (!closed) {
      node.onApplied(index);
      reads.onApplied(role);
      flushSoon();
    }
  }

  /**
   * Returns whether a read or the leader lease is waiting for the applied index to advance. If so,
   * the caller must wake the loop to deliver its {@code applied} report. Otherwise the report may
   * wait until the loop has other work.
   *
   * <p>May be called from any thread. Queue the report before calling this method, so that the loop
   * finds the report if it starts waiting afterwards.
   */
  public boolean awaitsApplied() {
    return reads.awaitsApplied();
  }

  /**
   * Reports that a membership entry took effect. Must be called before {@link #applied} is called
   * for its index.
   *
   * @return the new membership, equal to the one that the owner has persisted
   */
  public Membership membershipApplied(MembershipChange change) {
    Membership changed = node.applyMembershipChange(change);
    flushSoon();
    return changed;
  }

  /**
   * Compacts the log up to the index. The owner's applied state must be durable up to that index,
   * so that a restart does not need the deleted entries.
   */
  public void compactTo(long index) {
    if (!closed) {
      groupLog.compact(Math.min(index, node.applied())).ifPresent(services.logs()::submit);
    }
  }

  @Override
  public void reportUnreachable(long peer) {
    if (!closed) {
      node.reportUnreachable(peer);
      flushSoon();
    }
  }

  /**
   * Closes the group and fails its pending proposals and reads. Nothing is sent or applied
   * afterwards.
   */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    lease().revoke();
    writes.close();
    groupLog.close();
    proposals.dropAll(DropReason.CLOSED);
    reads.close();
  }

  /**
   * Returns a future that completes on the loop when the group is closed and has no log writes in
   * flight. Wait for it before reopening the group. Otherwise a vote that is not yet in the log
   * would be lost, and the replica could vote twice in one term.
   */
  public CompletableFuture<Void> drained() {
    return writes.drained();
  }

  /**
   * Closes the group and deletes its log and hard state. The owner must first persist a tombstone,
   * and must not open another replica of the group on this node until {@code durable} has run.
   */
  public void destroy(Runnable durable) {
    close();
    services.logs().submit(LogWrite.destroy(groupId, durable));
  }

  private void flushSoon() {
    if (!flushQueued && !closed) {
      flushQueued = true;
      loop.execute(this::flush);
    }
  }

  private void flush() {
    flushQueued = false;
    if (!closed) {
      hibernation.observe(isBusy());
    }
    int handled = 0;
    while (handled < READYS_AT_ONCE && !closed && node.hasReady() && !isStalled()) {
      handle(node.ready());
      handled++;
    }
    if (handled == READYS_AT_ONCE) {
      flushSoon();
    }
    writes.setUrgent(isStalled() || reads.size() > 0 || node.awaitsPersisted());
  }

  /**
   * Returns whether too many log writes are pending. While that is the case, no further Readys are
   * processed, so peers receive no responses and slow down.
   */
  private boolean isStalled() {
    return writes.depth() >= config.writesInFlightMax();
  }

  private void handle(Ready ready) {
    reads.beforeSending(ready);
    updateRole(ready);
    ready.messages().forEach(outbox::send);
    if (!ready.committedEntries().isEmpty()) {
      owner.apply(proposals.matchAll(ready.committedEntries()));
    }
    ready.readStates().forEach(reads::onConfirmed);
    writes.submit(ready);
  }

  private void updateRole(Ready ready) {
    GroupRole now = new GroupRole(ready.role(), ready.term(), ready.leaderId());
    if (!now.equals(role)) {
      GroupRole before = role;
      role = now;
      reads.onRole(before, now);
      monitor.onRole(before, now);
      owner.roleChanged(now);
    }
  }

  private void onFetched(long peer) {
    if (!closed) {
      node.onFetched(peer);
      flushSoon();
    }
  }

  private void onDurable(Ready ready) {
    ready.persist().ifPresent(node::onPersisted);
    if (ready.snapshot().isPresent()) {
      reads.onApplied(role);
    }
    flushSoon();
  }

  private void install(RaftSnapshot snapshot, Runnable installed) {
    proposals.dropAll(DropReason.UNKNOWN);
    owner.install(snapshot, installed);
  }

  private void snapshotSent(long peer, boolean delivered) {
    if (!closed) {
      node.reportSnapshot(peer, delivered);
      flushSoon();
    }
  }
}
