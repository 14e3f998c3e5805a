package io.arrowraft.server.merge;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.LoggedEntry;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.PrepareMergeCommand;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.ProposalResult;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.replica.CommandProposals;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives region merges. The source's leader prepares a merge when the placement driver requests it.
 * The store that leads the target proposes the commit. If the target has changed in the meantime,
 * the source's leader rolls the merge back. Methods run on the source's event loop unless noted
 * otherwise.
 */
public final class RegionMerges {
  private static final Logger LOG = LoggerFactory.getLogger(RegionMerges.class);
  private static final Duration STEP_INTERVAL = Duration.ofMillis(200);

  /**
   * Interval between attempts to transfer leadership away from a source leader that cannot
   * determine the status of its merge.
   */
  private static final Duration UNKNOWN_MAX = Duration.ofSeconds(5);

  /**
   * How long the source's leader waits for the merge to be committed before it requests that the
   * target's leadership be transferred to its own store.
   */
  private static final Duration TARGET_WAIT = Duration.ofSeconds(2);

  private final ReplicaHost<? extends Mergeable> host;
  private final Remote others;
  private final MissedMerges missed;

  /** A replica that can be the source of a merge. Used on the region's event loop. */
  public interface Mergeable extends Replica {
    /** Returns whether a split or merge of the region is in progress. */
    boolean isChangingRange();

    /**
     * Revokes the lease because a merge has been proposed. Must be called before any message is
     * sent.
     */
    void onMergeProposed(long index);

    /** Returns the merge that this replica has prepared, if any. */
    Optional<PreparedMerge> preparedMerge();

    /**
     * Stops this replica so that it can be merged. It applies any missing entries up to the one
     * that prepared the merge, and none after that.
     *
     * @return false if the replica is destroyed or has no data
     */
    boolean yieldTo(CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done);
  }

  /** Sends merge-related requests to other stores. Thread-safe. */
  public interface Remote {
    /**
     * Returns whether a store has a record that a region was merged into another. A false result is
     * inconclusive.
     */
    CompletionStage<Boolean> hasMerged(long storeId, long regionId);

    /**
     * Requests a leader transfer from the store that leads a region.
     *
     * @param successor peer id of the new leader
     * @return whether the transfer has started
     */
    CompletionStage<Boolean> requestLeaderTransfer(long storeId, long regionId, long successor);
  }

  public RegionMerges(
      ReplicaHost<? extends Mergeable> host,
      EventLoop controlLoop,
      RangeMap ranges,
      Remote others) {
    this.host = host;
    this.others = others;
    this.missed = new MissedMerges(host, controlLoop, ranges, others);
  }

  /**
   * Like {@link #begin}, for a merge requested by an administrator. May be called from any thread.
   */
  public CompletableFuture<Optional<String>> requestMerge(long regionId, Region wanted) {
    Optional<? extends Mergeable> source = host.directory().find(regionId);
    if (source.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of("the region is not on this store"));
    }
    CompletableFuture<Optional<String>> done = new CompletableFuture<>();
    Mergeable peer = source.get();
    peer.loop()
        .execute(
            Async.completing(
                done,
                () ->
                    begin(peer, wanted)
                        .whenComplete(
                            (problem, failure) -> Async.complete(done, problem, failure))));

    return done;
  }

  /**
   * Starts merging a region into its neighbor, provided that the neighbor's epoch still matches
   * {@code wanted}.
   *
   * @return the reason for rejection, or empty if the merge has started
   */
  public CompletableFuture<Optional<String>> begin(Mergeable source, Region wanted) {
    Optional<String> notLeader = Optional.of("this store is not the region's leader");
    return source.isServing() && source.isLeader()
        ? source.requests().handOver(() -> source.isLeader() ? prepare(source, wanted) : notLeader)
        : CompletableFuture.completedFuture(notLeader);
  }

  private Optional<String> prepare(Mergeable source, Region wanted) {
    Region region = source.region();
    Optional<Region> target = localRegion(wanted);
    RaftStatus status = source.group().status();
    MergeConditions.Gap gap = MergeConditions.gap(status, host.config().logEntriesKept());
    Optional<String> problem =
        target.isEmpty()
            ? Optional.of("the target region is not on this store, or its epoch has changed")
            : source.isChangingRange()
                ? Optional.of("a split or merge is in progress")
                : MergeConditions.problem(region, target.get())
                    .or(gap::problem)
                    .or(() -> problemWith(source, status, gap));
    if (problem.isPresent()) {
      LOG.atInfo()
          .addKeyValue("region", region.getId())
          .addKeyValue("kind", "merge")
          .addKeyValue("target", wanted.getId())
          .addKeyValue("reason", problem.get())
          .log("Rejected an operator step");
      return problem;
    }
    ProposalResult proposed =
        CommandProposals.propose(
            source,
            CommandCodec.prepareMerge(
                region.getRegionEpoch(),
                PrepareMergeCommand.newBuilder()
                    .setMinIndex(gap.minIndex())
                    .setTarget(target.get())
                    .build()));
    boolean begun = proposed instanceof ProposalResult.Accepted;
    if (proposed instanceof ProposalResult.Accepted accepted) {
      source.onMergeProposed(accepted.index());
    }
    LOG.atInfo()
        .addKeyValue("source", region.getId())
        .addKeyValue("target", wanted.getId())
        .addKeyValue("minIndex", gap.minIndex())
        .addKeyValue("result", proposed)
        .log("Proposed PrepareMerge");
    return begun ? Optional.empty() : Optional.of("the proposal was rejected: " + proposed);
  }

  private Optional<Region> localRegion(Region wanted) {
    return RegionRecords.regionState(host.engine(), wanted.getId())
        .filter(state -> state.getPhase() == RegionPhase.NORMAL)
        .map(RegionState::getRegion)
        .filter(region -> region.getRegionEpoch().equals(wanted.getRegionEpoch()));
  }

  private Optional<String> problemWith(
      Mergeable source, RaftStatus status, MergeConditions.Gap gap) {
    long bytesMax = host.config().entryBytesMax() / 2;
    long count = status.lastIndex() + 1 - gap.minIndex();
    List<Entry> lacked =
        source.group().entries(gap.minIndex(), status.lastIndex() + 1, bytesMax + 1);
    return lacked.size() < count
        ? Optional.of("replicas are missing more than " + bytesMax + " bytes of the log")
        : MergeConditions.problem(lacked, bytesMax);
  }

  /** Runs the next step of a prepared merge. Called on every replica of the source. */
  public void visit(Mergeable source) {
    PreparedMerge prepared = source.preparedMerge().orElse(null);
    if (prepared == null || !source.isServing() || !prepared.isStepDue(now())) {
      return;
    }
    prepared.stepTaken(now() + STEP_INTERVAL.toNanos());
    MergeState merge = prepared.state();
    switch (PreparedMergeStatus.of(host.engine(), source.regionId(), merge)) {
      case OPEN -> offer(source, prepared);
      case IMPOSSIBLE -> rollBack(source, prepared);
      case DONE -> {
        LOG.atInfo()
            .addKeyValue("region", source.regionId())
            .log("Destroying a replica that missed its region's merge");
        source.lifecycle().destroy(source.region());
      }
      case UNKNOWN -> {
        prepared.stepTaken(now() + UNKNOWN_MAX.toNanos());
        long successor = source.transferLeadership(anyone -> true);
        LOG.atWarn()
            .addKeyValue("source", source.regionId())
            .addKeyValue("target", merge.getTarget().getId())
            .addKeyValue("handedTo", successor)
            .log("Cannot determine the status of a merge on this store; transferring leadership");
      }
    }
  }

  /**
   * Immediately proposes any prepared merges into a target region whose local replica has just
   * become leader. Waiting for the periodic check is not enough: if leadership moves often, each
   * leader could be replaced before that check, and the source region is unavailable meanwhile.
   * Runs on the target's event loop.
   */
  public void onLeading(Replica target) {
    for (Mergeable source : host.directory().merging()) {
      source.loop().execute(() -> source.guard(() -> visitFor(target.regionId(), source)));
    }
  }

  private void visitFor(long targetId, Mergeable source) {
    source
        .preparedMerge()
        .filter(prepared -> prepared.state().getTarget().getId() == targetId)
        .ifPresent(
            prepared -> {
              prepared.stepTaken(now());
              visit(source);
            });
  }

  private void offer(Mergeable source, PreparedMerge prepared) {
    MergeState merge = prepared.state();
    Region wanted = merge.getTarget();
    Optional<? extends Mergeable> target = host.directory().find(wanted.getId());
    Optional<RegionView> view = target.flatMap(Replica::view);
    if (view.isEmpty() || !view.get().region().getRegionEpoch().equals(wanted.getRegionEpoch())) {
      return;
    }
    if (!view.get().isLeader()) {
      requestTargetLeadership(source, prepared, view.get());
      return;
    }
    CommitMergeCommand.Builder command =
        CommitMergeCommand.newBuilder()
            .setSource(source.region())
            .setMinIndex(merge.getMinIndex())
            .setCommit(merge.getCommit())
            .setCommitTerm(merge.getCommitTerm());
    for (Entry entry :
        source.group().entries(merge.getMinIndex(), merge.getCommit() + 1, Long.MAX_VALUE)) {
      command.addEntries(
          LoggedEntry.newBuilder()
              .setTerm(entry.term())
              .setData(UnsafeByteOperations.unsafeWrap(entry.data())));
    }
    byte[] data = CommandCodec.commitMerge(wanted.getRegionEpoch(), command.build());
    // A duplicate proposal is harmless: the epoch check rejects it.
    prepared.stepTaken(now() + 5 * STEP_INTERVAL.toNanos());
    target.get().loop().execute(() -> propose(target.get(), source.regionId(), wanted, data));
  }

  /**
   * Requests that the target region's leadership be transferred to this store. The store that leads
   * the target may have no healthy replica of the source, and would then never commit the merge. A
   * source replica cannot be repaired while the merge is prepared.
   */
  private void requestTargetLeadership(
      Mergeable source, PreparedMerge prepared, RegionView target) {
    if (!source.isLeader()
        || target.leader().isEmpty()
        || !prepared.hasWaited(now(), TARGET_WAIT)) {
      return;
    }
    long store = target.leader().get().getStoreId();
    long regionId = target.region().getId();
    others
        .requestLeaderTransfer(store, regionId, target.peer().getId())
        .whenComplete(
            (begun, failure) ->
                LOG.atWarn()
                    .addKeyValue("source", source.regionId())
                    .addKeyValue("target", regionId)
                    .addKeyValue("ledOn", store)
                    .addKeyValue("begun", begun)
                    .addKeyValue("reason", failure == null ? "" : Async.cause(failure).getMessage())
                    .log("Merge is waiting for its target; requested the target's leadership"));
  }

  /** Proposes {@code CommitMerge}. Runs on the target's event loop. */
  private static void propose(Replica target, long sourceId, Region wanted, byte[] data) {
    if (!target.isServing()
        || !target.isLeader()
        || target.isMerging()
        || !target.region().getRegionEpoch().equals(wanted.getRegionEpoch())) {
      return;
    }
    ProposalResult proposed = CommandProposals.propose(target, data);
    if (proposed instanceof ProposalResult.Accepted accepted) {
      target.group().announceCommit(accepted.index());
    }
    LOG.atInfo()
        .addKeyValue("target", target.regionId())
        .addKeyValue("source", sourceId)
        .addKeyValue("bytes", data.length)
        .addKeyValue("result", proposed)
        .log("Proposed CommitMerge");
  }

  private void rollBack(Mergeable source, PreparedMerge prepared) {
    MergeState merge = prepared.state();
    if (!source.isLeader()) {
      return;
    }
    prepared.stepTaken(now() + 5 * STEP_INTERVAL.toNanos());
    ProposalResult proposed =
        CommandProposals.propose(
            source,
            CommandCodec.rollbackMerge(source.region().getRegionEpoch(), merge.getCommit()));
    LOG.atInfo()
        .addKeyValue("source", source.regionId())
        .addKeyValue("target", merge.getTarget().getId())
        .addKeyValue("result", proposed)
        .log("Proposed RollbackMerge");
  }

  /**
   * Destroys a replica if it missed its region's merge and no other local replica needs it. Called
   * for a region that the placement driver no longer lists.
   */
  public void checkMissed(Mergeable source) {
    missed.check(source);
  }

  /**
   * Returns whether this store has a record that a region was merged into another. May be called
   * from any thread.
   */
  public boolean hasMerged(long regionId) {
    return missed.isKnownToHaveMerged(regionId);
  }

  private long now() {
    return host.environment().time().nanos();
  }
}
