package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.raft.CommittedEntry;
import io.arrowraft.raft.GroupRole;
import io.arrowraft.raft.RaftGroup;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.runtime.OwnedLoop;
import io.arrowraft.server.apply.ApplyPipeline;
import io.arrowraft.server.apply.ApplyResult;
import io.arrowraft.server.heartbeat.RegionHeartbeatBuilder;
import io.arrowraft.server.heartbeat.RegionHeartbeater;
import io.arrowraft.server.merge.MergeSource;
import io.arrowraft.server.merge.PreparedMerge;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Proposal;
import io.arrowraft.server.replica.RegionRequests;
import io.arrowraft.server.replica.ReplicaTraffic;
import io.arrowraft.server.snapshot.SnapshotTransfers;
import io.arrowraft.server.state.RegionSizeStats;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/**
 * The part of a region's local replica that runs on the region's event loop. It dispatches Raft
 * events and apply results. The part that runs on the apply loop is {@link ApplyPipeline}. Other
 * packages access the replica through the interfaces that they define.
 */
final class RegionPeer implements RegionHeartbeater.Reporter, SnapshotTransfers.Restorable {
  private final PeerContext context;
  private final PeerEvents events;
  private final long regionId;
  private final long peerId;
  private final OwnedLoop loop;
  private final OwnedLoop applyLoop;
  private final RegionRequests requests;
  private final ReplicaTraffic traffic = new ReplicaTraffic();
  private final RegionHeartbeatBuilder reports;
  private final PeerPublisher publisher;

  private Region region;

  /**
   * Highest configuration version received in a Raft message, or 0 if none. Used while the replica
   * is uninitialized and has no region metadata.
   */
  private long invitedConfVersion;

  private long appliedIndex;
  private long appliedTerm;
  private RegionSizeStats counts;
  private long leaderlessSinceNanos;

  private final ApplyPipeline pipeline;
  private final LeaseBlockers leaseBlockers = new LeaseBlockers();
  private final PeerLifecycle lifecycle;
  private boolean leaseSuspended;

  private volatile RaftGroup<Proposal> group;

  /**
   * Creates a replica.
   *
   * @param start the replica's region, or empty if the replica is waiting for its first snapshot
   */
  RegionPeer(
      PeerContext context,
      PeerEvents events,
      ApplyPipeline.Wiring applying,
      long regionId,
      long peerId,
      Optional<Region> start,
      ApplyState applied) {
    this.context = context;
    this.events = events;
    this.regionId = regionId;
    this.peerId = peerId;
    this.lifecycle = new PeerLifecycle(this, events);
    this.loop = new OwnedLoop(context.regionLoop(regionId), lifecycle::onFailure);
    this.applyLoop = new OwnedLoop(context.applyLoop(regionId), lifecycle::onApplyFailure);
    this.requests = new RegionRequests(context, this);
    this.region = start.orElse(null);
    this.appliedIndex = applied.getAppliedIndex();
    this.appliedTerm = applied.getAppliedTerm();
    this.counts = RegionSizeStats.of(applied.getCounts());
    this.leaderlessSinceNanos = context.environment().time().nanos();
    this.reports =
        new RegionHeartbeatBuilder(
            this,
            context.environment().time(),
            () -> context.config().supervision().peerDownAfter());
    this.publisher = new PeerPublisher(context, this);
    this.pipeline = new ApplyPipeline(applying, this, this::onApplied, start, applied);
    leaseBlockers.applied(appliedIndex, pipeline.merging());
  }

  /** Attaches the replica's Raft group. Must be called before the replica is used. */
  void start(RaftGroup<Proposal> opened) {
    group = opened;
    followLeaseBlockers();
    publisher.publish();
  }

  // Methods that may be called from any thread.

  @Override
  public long regionId() {
    return regionId;
  }

  @Override
  public long peerId() {
    return peerId;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public Optional<RegionView> view() {
    return publisher.view();
  }

  @Override
  public RegionRequests requests() {
    return requests;
  }

  // Raft events.

  /**
   * Records a configuration version from an incoming Raft message. The sender's membership at that
   * version includes this replica.
   */
  void onInvited(long confVersion) {
    invitedConfVersion = Math.max(invitedConfVersion, confVersion);
  }

  void onRole(GroupRole role) {
    if (lifecycle.isClosed()) {
      return;
    }
    publisher.onRole(role);
    if (role.leaderPeer() != 0) {
      leaderlessSinceNanos = 0;
    } else if (leaderlessSinceNanos == 0) {
      leaderlessSinceNanos = context.environment().time().nanos();
    }
    publisher.publish();
    announceLeadership();
    if (role.isLeader()) {
      events.reportNow(this);
      events.leads(this);
    }
  }

  private void announceLeadership() {
    if (publisher.announceLeadership()) {
      // The leader can now execute the operator steps that it previously had to reject.
      events.reportNow(this);
    }
  }

  /**
   * Handles the result of applying a run of entries.
   *
   * @param committed entries whose proposals still await their outcomes; empty if the proposals are
   *     already completed
   */
  private void onApplied(ApplyResult result, List<CommittedEntry<Proposal>> committed) {
    CompletionStage<Void> ready = CompletableFuture.completedFuture(null);
    if (!result.children().isEmpty()) {
      // Start the new replicas even if this one has closed in the meantime; they are independent of
      // it.
      context.meters().onSplit();
      ready = events.replicasCreated(result.children(), !isStopped() && isLeader());
    }
    if (!result.absorbed().isEmpty()) {
      context.meters().onMerge();
      events.absorbed(result.region(), result.absorbed());
    }
    if (isStopped()) {
      return;
    }
    boolean epochMoved = !region.getRegionEpoch().equals(result.region().getRegionEpoch());
    region = result.region();
    appliedIndex = result.appliedIndex();
    appliedTerm = result.appliedTerm();
    counts = result.counts();
    traffic.onWritten(result.bytesWritten(), result.keysWritten());
    context.meters().onApplied(result.outcomes().size(), result.bytesWritten());
    if (epochMoved && !result.removed()) {
      events.regionChanged(region);
    }
    if (!committed.isEmpty()) {
      // Respond only after the new regions have started, so that a client that learns of the split
      // finds them.
      ready.thenRun(() -> requests.completeProposals(result.outcomes(), committed));
    }
    if (result.removed()) {
      lifecycle.finishDestroy();
      return;
    }
    adopt(result.memberships());
    group.applied(appliedIndex);
    if (leaseBlockers.applied(appliedIndex, result.merging())) {
      followLeaseBlockers();
    }
    publisher.publish();
    announceLeadership();
    if (!result.absorbed().isEmpty()) {
      // After a merge, notify observers that this replica leads the enlarged range.
      publisher.repeatLeadership();
    }
    if (epochMoved && isLeader()) {
      events.reportNow(this);
    }
  }

  private void adopt(List<ApplyResult.AppliedMembership> changes) {
    Membership now = null;
    for (ApplyResult.AppliedMembership applied : changes) {
      now = group.membershipApplied(applied.change());
    }
    Invariant.check(
        now == null || now.equals(PeerChanges.membership(region)),
        "the region's peers do not match its Raft membership",
        "region",
        regionId,
        "group",
        now);
  }

  @Override
  public void onSplitProposed(long index) {
    leaseBlockers.splitProposed(index);
    followLeaseBlockers();
    // The new regions can elect leaders only after the other voters have applied the split too.
    group.announceCommit(index);
  }

  @Override
  public void onMergeProposed(long index) {
    leaseBlockers.mergeProposed(index);
    followLeaseBlockers();
    // The target's leader may be on any store, so every replica must apply the entry promptly.
    group.announceCommit(index);
  }

  private void followLeaseBlockers() {
    context
        .directory()
        .setMerging(this, !lifecycle.isClosed() && leaseBlockers.merging().isPresent());
    if (leaseSuspended != leaseBlockers.isBlocking()) {
      leaseSuspended = leaseBlockers.isBlocking();
      group.suspendLease(leaseSuspended);
    }
  }

  @Override
  public void onSnapshotInstalled(Region installed, ApplyState applied) {
    if (lifecycle.isClosed()) {
      return;
    }
    region = installed;
    appliedIndex = applied.getAppliedIndex();
    appliedTerm = applied.getAppliedTerm();
    counts = RegionSizeStats.of(applied.getCounts());
    leaseBlockers.applied(appliedIndex, Optional.empty());
    followLeaseBlockers();
    context.meters().onSnapshotInstalled();
    events.snapshotInstalled(region);
    publisher.publish();
  }

  // Housekeeping.

  /**
   * Expires requests that are past their deadlines, and sends a heartbeat if unhealthy peers have
   * changed state or the region has grown.
   */
  void sweep() {
    requests.sweep();
    if (reports.isDueAfterUnhealthyReport() || reports.isDueAfterGrowth()) {
      events.reportNow(this);
    }
  }

  @Override
  public void correctCounts(RegionSizeStats scanned) {
    counts = scanned.withGarbage(counts.garbage());
    publisher.publish();
    applyLoop.execute(() -> pipeline.correctCounts(scanned));
  }

  /** Returns how long the replica has had no known leader, in nanoseconds, or 0 if it has one. */
  long leaderlessNanos() {
    return leaderlessSinceNanos == 0
        ? 0
        : context.environment().time().nanos() - leaderlessSinceNanos;
  }

  @Override
  public PeerLifecycle lifecycle() {
    return lifecycle;
  }

  @Override
  public void guard(Runnable task) {
    loop.guard(task);
  }

  // Accessors for this replica's helper classes, used on its event loop.

  PeerContext context() {
    return context;
  }

  @Override
  public RaftGroup<Proposal> group() {
    return group;
  }

  @Override
  public EventLoop applyLoop() {
    return applyLoop;
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public Region region() {
    return region;
  }

  @Override
  public Peer self() {
    return peerById(peerId)
        .orElseGet(() -> Peer.newBuilder().setId(peerId).setStoreId(context.storeId()).build());
  }

  /**
   * Returns the latest configuration version that is known to include this replica. Returns empty
   * if the replica has no data and no message has carried a configuration version.
   */
  OptionalLong confVersion() {
    if (region != null) {
      return OptionalLong.of(region.getRegionEpoch().getConfVer());
    }
    return invitedConfVersion == 0 ? OptionalLong.empty() : OptionalLong.of(invitedConfVersion);
  }

  @Override
  public boolean hasAppliedInTerm() {
    return appliedTerm == group.role().term();
  }

  @Override
  public RegionSizeStats counts() {
    return counts;
  }

  @Override
  public ReplicaTraffic traffic() {
    return traffic;
  }

  @Override
  public RegionHeartbeatBuilder reports() {
    return reports;
  }

  @Override
  public ApplyPipeline pipeline() {
    return pipeline;
  }

  PeerPublisher publisher() {
    return publisher;
  }

  @Override
  public boolean isMerging() {
    return leaseBlockers.isMerging();
  }

  @Override
  public boolean isChangingRange() {
    return leaseBlockers.isBlocking();
  }

  @Override
  public Optional<PreparedMerge> preparedMerge() {
    return leaseBlockers.merging();
  }

  @Override
  public boolean yieldTo(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    return lifecycle.yieldTo(merge, logs, done);
  }

  @Override
  public void changePeers(List<ChangePeer> changes) {
    ConfChangeHandler.execute(this, changes);
  }

  @Override
  public long transferLeadership(LongPredicate wanted) {
    return TransferLeadership.begin(this, wanted);
  }

  private boolean isStopped() {
    return lifecycle.isClosed() || lifecycle.isCorrupt();
  }
}
