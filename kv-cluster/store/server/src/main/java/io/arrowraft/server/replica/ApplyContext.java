package io.arrowraft.server.replica;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.MergedRegion;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.Retention;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.server.changes.IndexedCommits;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state that commands operate on when they are applied: the replica's state as of its applied
 * index, and the write batch being built. Confined to the replica's apply loop.
 */
public final class ApplyContext {
  private final Engine engine;
  private final RegionObservers observers;
  private final long peerId;

  private Region region;
  private long appliedIndex;
  private long appliedTerm;
  private RegionSizeStats counts;

  /** The merge that the region has prepared, or null. */
  private MergeState merging;

  private List<MergedRegion> merged;
  private long followedFrom;

  // Null until {@link #completeRecords}, if the replica has no such record.
  private IndexedCommits commits;
  private Retention retention;

  private WriteBatch batch = new WriteBatch();
  private List<RegionEvent> events = new ArrayList<>();
  private List<EntryOutcome> outcomes = new ArrayList<>();

  public ApplyContext(
      Engine engine, RegionObservers observers, long peerId, Region region, ApplyState applied) {
    this.engine = engine;
    this.observers = observers;
    this.peerId = peerId;
    reset(region, applied);
  }

  /** Resets the context to the state installed by a snapshot. */
  public void reset(Region newRegion, ApplyState applied) {
    region = newRegion;
    appliedIndex = applied.getAppliedIndex();
    appliedTerm = applied.getAppliedTerm();
    counts = RegionSizeStats.of(applied.getCounts());
    RegionState stored =
        RegionRecords.regionState(engine, region.getId())
            .orElseGet(RegionState::getDefaultInstance);
    merging = stored.getPhase() == RegionPhase.MERGING ? stored.getMerge() : null;
    merged = stored.getMergedList();
    followedFrom = stored.getFollowedFrom();
    commits = applied.hasCommits() ? IndexedCommits.of(applied.getCommits()) : null;
    retention = stored.hasRetention() ? stored.getRetention() : null;
  }

  /**
   * Derives the records that a replica lacks after a bootstrap, a recovery or an upgrade. May scan
   * the region.
   *
   * @param safePoint the store's GC safe point
   */
  public void completeRecords(long safePoint) {
    if (commits == null) {
      commits = IndexedCommits.scan(engine, region);
    }
    if (retention == null) {
      retention = Retention.newBuilder().setCollected(safePoint).build();
      putRegionState();
    }
  }

  public IndexedCommits commits() {
    return commits;
  }

  public void setCommits(IndexedCommits changed) {
    commits = changed;
  }

  public Retention retention() {
    return retention;
  }

  public void setRetention(Retention changed) {
    retention = changed;
  }

  public Region region() {
    return region;
  }

  public void setRegion(Region changed) {
    region = changed;
  }

  /** Returns whether both parts of {@code epoch} match the region's current epoch. */
  public boolean hasEpoch(RegionEpoch epoch) {
    return epoch.equals(region.getRegionEpoch());
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  public long appliedTerm() {
    return appliedTerm;
  }

  public RegionSizeStats counts() {
    return counts;
  }

  public void setCounts(RegionSizeStats changed) {
    counts = changed;
  }

  /** Returns the merge that the region has prepared, if any. */
  public Optional<MergeState> merging() {
    return Optional.ofNullable(merging);
  }

  public boolean isMerging() {
    return merging != null;
  }

  public void setMerging(Optional<MergeState> prepared) {
    merging = prepared.orElse(null);
  }

  /** Returns the regions most recently merged into this one. */
  public List<MergedRegion> merged() {
    return merged;
  }

  public void setMerged(List<MergedRegion> changed) {
    merged = changed;
  }

  /** Returns the region's current state record. */
  public RegionState state() {
    RegionState.Builder state =
        RegionState.newBuilder()
            .setRegion(region)
            .setPeerId(peerId)
            .addAllMerged(merged)
            .setFollowedFrom(followedFrom)
            .setRetention(retention);
    return merging == null
        ? state.setPhase(RegionPhase.NORMAL).build()
        : state.setPhase(RegionPhase.MERGING).setMerge(merging).build();
  }

  /**
   * Returns the batch that will be written with the applied index. Each {@link #flush} starts a new
   * batch.
   */
  public WriteBatch batch() {
    return batch;
  }

  public void putRegionState() {
    RegionRecords.putRegionState(batch, state());
  }

  /**
   * Advances the applied index to the next entry. The caller must then record its outcome with
   * {@link #reject}, {@link #finish} or {@link #changed}.
   */
  public void advanceTo(Entry entry) {
    Invariant.check(
        entry.index() == appliedIndex + 1,
        "entries are not consecutive",
        "region",
        region.getId(),
        "applied",
        appliedIndex,
        "entry",
        entry.index());
    appliedIndex = entry.index();
    appliedTerm = entry.term();
  }

  /** Records that the entry was rejected and changes only the applied index. */
  public void reject(Entry entry) {
    outcomes.add(
        EntryOutcome.rejected(
            entry.index(),
            entry.term(),
            RegionErrors.epochNotMatch(region.getId(), List.of(region))));
    events.add(applied(entry, List.of()));
  }

  /** Records that the entry was applied and changed at most the region's data. */
  public void finish(Entry entry, List<WriteBatch.Operation> operations) {
    outcomes.add(EntryOutcome.done(entry.index(), entry.term()));
    events.add(applied(entry, operations));
  }

  /** Records that the entry created or changed the given regions, which are in key order. */
  public void changed(Entry entry, List<Region> parts) {
    outcomes.add(new EntryOutcome(entry.index(), entry.term(), Optional.empty(), parts));
    events.add(applied(entry, List.of()));
  }

  private RegionEvent applied(Entry entry, List<WriteBatch.Operation> operations) {
    return new RegionEvent.Applied(region.getId(), entry.term(), entry.index(), operations);
  }

  /** Queues an event to be published to observers once the batch is visible. */
  public void announce(RegionEvent event) {
    events.add(event);
  }

  /** Returns the outcomes of the entries applied since the previous call. */
  public List<EntryOutcome> takeOutcomes() {
    List<EntryOutcome> taken = outcomes;
    outcomes = new ArrayList<>();
    return taken;
  }

  /**
   * Writes the batch with the applied index and notifies observers. Does nothing if no entry was
   * applied.
   */
  public void flush(boolean sync) {
    if (events.isEmpty()) {
      return;
    }
    RegionRecords.putApplyState(
        batch,
        region.getId(),
        ApplyState.newBuilder()
            .setAppliedIndex(appliedIndex)
            .setAppliedTerm(appliedTerm)
            .setCounts(counts.toProto())
            .setCommits(commits.toProto())
            .build());
    engine.write(batch, sync);
    batch = new WriteBatch();
    notifyObservers();
  }

  /** Writes and syncs the batch that destroys the replica. It does not include an applied index. */
  public void flushLast() {
    engine.write(batch, true);
    batch = new WriteBatch();
    events.add(new RegionEvent.Destroyed(region));
    notifyObservers();
  }

  private void notifyObservers() {
    List<RegionEvent> published = events;
    events = new ArrayList<>();
    observers.publish(published);
  }
}
