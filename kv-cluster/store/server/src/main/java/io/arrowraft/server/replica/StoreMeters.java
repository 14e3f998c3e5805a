package io.arrowraft.server.replica;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;

/** Counters of a store's regions. */
public final class StoreMeters {
  private final Counter leaseReads;
  private final Counter indexReads;
  private final Counter staleReads;
  private final Counter proposals;
  private final Counter appliedEntries;
  private final Counter appliedBytes;
  private final Counter splits;
  private final Counter snapshotsSent;
  private final Counter snapshotsInstalled;
  private final Counter busy;
  private final AtomicLong busySinceTaken = new AtomicLong();
  private final Counter merges;
  private final AtomicLong mergesWaiting = new AtomicLong();
  private final ApplyMeters apply;

  public StoreMeters(MeterRegistry meters) {
    apply = new ApplyMeters(meters);
    leaseReads = counter(meters, "reads_lease", "Reads served under the leader's lease");
    indexReads = counter(meters, "reads_index", "Reads that required a read index");
    staleReads = counter(meters, "reads_stale", "Stale reads served at a closed timestamp");
    proposals = counter(meters, "proposals", "Raft commands proposed");
    appliedEntries = counter(meters, "applied_entries", "Raft log entries applied");
    appliedBytes = counter(meters, "applied_bytes", "Bytes of keys and values applied");
    splits = counter(meters, "splits", "Region splits applied on this store");
    snapshotsSent =
        counter(meters, "snapshots_sent", "Raft snapshots that this store started to send");
    snapshotsInstalled = counter(meters, "snapshots_installed", "Raft snapshots installed");
    busy =
        counter(
            meters, "busy", "Requests rejected because too many were in flight for their region");
    merges = counter(meters, "merges", "Region merges applied on this store");
    Gauge.builder("arrowraft_store_merges_waiting", mergesWaiting, AtomicLong::get)
        .description("Merges that are waiting for their source replica on this store")
        .register(meters);
  }

  private static Counter counter(MeterRegistry meters, String noun, String description) {
    return Counter.builder("arrowraft_store_" + noun + "_total")
        .description(description)
        .register(meters);
  }

  public ApplyMeters apply() {
    return apply;
  }

  void onLeaseRead() {
    leaseReads.increment();
  }

  void onIndexRead() {
    indexReads.increment();
  }

  void onStaleRead() {
    staleReads.increment();
  }

  void onProposal() {
    proposals.increment();
  }

  public void onApplied(int entries, long bytes) {
    appliedEntries.increment(entries);
    appliedBytes.increment(bytes);
  }

  public void onSplit() {
    splits.increment();
  }

  public void onSnapshotSent() {
    snapshotsSent.increment();
  }

  public void onSnapshotInstalled() {
    snapshotsInstalled.increment();
  }

  public void onMerge() {
    merges.increment();
  }

  /** Adjusts the number of merges whose target is waiting for its source. */
  public void onMergeWait(int change) {
    mergesWaiting.addAndGet(change);
  }

  void onBusy() {
    busy.increment();
    busySinceTaken.incrementAndGet();
  }

  /** Returns the number of requests rejected as busy since the previous call. */
  public long takeBusy() {
    return busySinceTaken.getAndSet(0);
  }
}
