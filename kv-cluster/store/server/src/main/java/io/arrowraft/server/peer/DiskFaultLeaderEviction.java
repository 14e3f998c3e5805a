package io.arrowraft.server.peer;

import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.replica.Replica;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leaderships away when this store's disk prevents it from serving as leader. There are
 * two cases:
 *
 * <ul>
 *   <li>The Raft log is stalled. A leader can send heartbeats without disk I/O, so its followers
 *       would not elect another leader, even though it applies no entries and completes no
 *       requests. The successor must have persisted entries that this replica is still waiting to
 *       persist, because a transfer does not help if all disks are stalled.
 *   <li>The disk is full and new data is rejected. This store cannot see whether other stores have
 *       space, so attempts are rate-limited.
 * </ul>
 */
final class DiskFaultLeaderEviction {
  private static final Logger LOG = LoggerFactory.getLogger(DiskFaultLeaderEviction.class);

  /** Minimum interval between transfer attempts while the disk is full. */
  private static final Duration FULL_INTERVAL = Duration.ofSeconds(10);

  private final long storeId;
  private final LogLatencyMonitor log;
  private final Duration stallMax;
  private final TimeSource time;

  /**
   * Time of the last transfer attempt due to a full disk, by loop name. Each value is used only by
   * its loop.
   */
  private final Map<String, AtomicLong> offeredNanos = new LinkedHashMap<>();

  private volatile boolean full;

  DiskFaultLeaderEviction(PeerContext context, LogLatencyMonitor log) {
    this.storeId = context.storeId();
    this.log = log;
    this.stallMax = context.config().supervision().logStallMax();
    this.time = context.environment().time();
    long past = time.nanos() - FULL_INTERVAL.toNanos();
    context.regionLoops().forEach(loop -> offeredNanos.put(loop.name(), new AtomicLong(past)));
  }

  /**
   * Records whether new data is being rejected because the disk is full. May be called from any
   * thread.
   */
  void setFull(boolean rejectsData) {
    full = rejectsData;
  }

  /** Returns whether the disk is full. May be called from any thread. */
  boolean isFull() {
    return full;
  }

  /**
   * Transfers leadership away from a loop's non-hibernating replicas if the Raft log is stalled or
   * the disk is full. Must be called on that loop.
   */
  void check(EventLoop loop, List<? extends Replica> awake) {
    if (log.isStalledFor(stallMax)) {
      transferLeadership(awake, "the Raft log is stalled", true);
    } else if (full) {
      AtomicLong last = offeredNanos.get(loop.name());
      if (time.nanos() - last.get() >= FULL_INTERVAL.toNanos()) {
        last.set(time.nanos());
        transferLeadership(awake, "the disk is full", false);
      }
    }
  }

  private void transferLeadership(
      List<? extends Replica> awake, String reason, boolean needsMoreOnDisk) {
    int begun = 0;
    for (Replica peer : awake) {
      if (peer.isServing() && peer.isLeader()) {
        begun += transferLeadership(peer, needsMoreOnDisk) == 0 ? 0 : 1;
      }
    }
    if (begun > 0) {
      LOG.atWarn()
          .addKeyValue("store", storeId)
          .addKeyValue("reason", reason)
          .addKeyValue("regions", begun)
          .log("Transferring leaderships away because of a disk problem");
    }
  }

  private static long transferLeadership(Replica peer, boolean needsMoreOnDisk) {
    RaftStatus status = peer.group().status();
    if (status.transferTo() != 0) {
      return 0;
    }
    long minIndex = needsMoreOnDisk ? durableAt(status, peer.peerId()) + 1 : 0;
    return TransferLeadership.beginAtOnce(peer, other -> durableAt(status, other) >= minIndex);
  }

  private static long durableAt(RaftStatus status, long peer) {
    return status.peers().stream()
        .filter(each -> each.peer() == peer)
        .mapToLong(RaftStatus.PeerStatus::match)
        .findFirst()
        .orElse(0);
  }
}
