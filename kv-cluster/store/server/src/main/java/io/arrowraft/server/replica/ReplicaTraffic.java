package io.arrowraft.server.replica;

import io.arrowraft.server.region.LoadCounts;
import io.arrowraft.server.region.RegionLoad;

/**
 * Accumulates a region's read and write traffic between collections. Confined to the region's event
 * loop, except for {@link #load}.
 */
public final class ReplicaTraffic {
  private final RegionLoad load = new RegionLoad();
  private LoadCounts sinceReport = new LoadCounts();
  private LoadCounts sinceRound = new LoadCounts();
  private long bytesSinceScan;
  private long keysSinceScan;
  private int hotRounds;
  private int busyRounds;

  /** Returns the request counters, which any thread may update. */
  public RegionLoad load() {
    return load;
  }

  public void onWritten(long writtenBytes, long writtenKeys) {
    sinceReport.addWritten(writtenKeys, writtenBytes);
    sinceRound.addWritten(writtenKeys, writtenBytes);
    bytesSinceScan += writtenBytes;
    keysSinceScan += writtenKeys;
  }

  private void collect() {
    LoadCounts taken = load.take();
    sinceReport.add(taken);
    sinceRound.add(taken);
  }

  /** Returns the traffic since the last heartbeat and resets it. */
  public LoadCounts takeReport() {
    collect();
    LoadCounts taken = sinceReport;
    sinceReport = new LoadCounts();
    return taken;
  }

  /** Returns the traffic since the last periodic load check and resets it. */
  public LoadCounts takeRound() {
    collect();
    LoadCounts taken = sinceRound;
    if (!taken.isEmpty()) {
      sinceRound = new LoadCounts();
    }
    return taken;
  }

  /**
   * Discards the traffic accumulated for the next heartbeat, because this replica is not the
   * leader.
   */
  public void discardReport() {
    if (!sinceReport.isEmpty()) {
      sinceReport = new LoadCounts();
    }
  }

  public long bytesSinceScan() {
    return bytesSinceScan;
  }

  public long keysSinceScan() {
    return keysSinceScan;
  }

  public void onScan() {
    bytesSinceScan = 0;
    keysSinceScan = 0;
  }

  /** Returns the number of consecutive load checks in which the region was hot. */
  public int hotRounds() {
    return hotRounds;
  }

  public void hotRounds(int rounds) {
    hotRounds = rounds;
  }

  /** Returns the number of consecutive load checks in which the region was shared and busy. */
  public int busyRounds() {
    return busyRounds;
  }

  public void busyRounds(int rounds) {
    busyRounds = rounds;
  }
}
