package io.arrowraft.server.heartbeat;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.PeerStats;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.TimeInterval;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.LoadCounts;
import io.arrowraft.server.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Builds the heartbeats in which a leader reports its region to the placement driver. Confined to
 * the region's event loop.
 */
public final class RegionHeartbeatBuilder {
  /** Planners rely on reported sizes, so this much growth is reported without delay. */
  private static final long UNREPORTED_BYTES_MAX = 4L << 20;

  private final Replica peer;
  private final TimeSource time;
  private final Supplier<Duration> downAfter;

  /** Time at which each unresponsive peer was first seen to be inactive, by peer id. */
  private final Map<Long, Long> inactiveSinceNanos = new TreeMap<>();

  private UnhealthyPeers reported = new UnhealthyPeers(List.of(), List.of());

  /** Wall-clock time of the last heartbeat; 0 before the first. */
  private long reportedAtSeconds;

  private long reportedBytes;

  /**
   * The unhealthy peers of a region.
   *
   * @param down peers that have been unresponsive long enough to be considered down
   * @param pending peers that are currently unreliable, because they are unresponsive or need log
   *     entries that have been compacted
   */
  private record UnhealthyPeers(List<Long> down, List<Long> pending) {
    boolean isEmpty() {
      return down.isEmpty() && pending.isEmpty();
    }
  }

  /**
   * Creates a builder.
   *
   * @param downAfter supplies the currently configured time after which an unresponsive peer is
   *     reported as down
   */
  public RegionHeartbeatBuilder(Replica peer, TimeSource time, Supplier<Duration> downAfter) {
    this.peer = peer;
    this.time = time;
    this.downAfter = downAfter;
  }

  /** Builds the next heartbeat, or returns empty if this replica is not the leader. */
  Optional<RegionHeartbeatRequest> next() {
    if (!peer.isServing() || !peer.isLeader()) {
      return Optional.empty();
    }
    Region region = peer.region();
    UnhealthyPeers unhealthy = findUnhealthyPeers();
    reported = unhealthy;
    LoadCounts load = peer.traffic().takeReport();
    long wallSeconds = time.wallMillis() / 1000;
    RegionHeartbeatRequest.Builder report =
        RegionHeartbeatRequest.newBuilder()
            .setRegion(region)
            .setLeader(peer.self())
            .setTerm(peer.group().role().term())
            .setBytesWritten(load.bytesWritten())
            .setKeysWritten(load.keysWritten())
            .setBytesRead(load.bytesRead())
            .setKeysRead(load.keysRead())
            .setQueryStats(load.toProto())
            .setInterval(
                TimeInterval.newBuilder()
                    .setStartTimestamp(reportedAtSeconds == 0 ? wallSeconds : reportedAtSeconds)
                    .setEndTimestamp(wallSeconds))
            // Report at least 1, because the placement driver interprets a size of zero as
            // "unknown".
            .setApproximateSize(Math.max(1, peer.counts().bytes()))
            .setApproximateKeys(peer.counts().keys());
    reportedAtSeconds = wallSeconds;
    reportedBytes = peer.counts().bytes();
    for (long down : unhealthy.down()) {
      peer.peerById(down).ifPresent(known -> report.addDownPeers(statsOf(known)));
    }
    for (long pending : unhealthy.pending()) {
      peer.peerById(pending).ifPresent(report::addPendingPeers);
    }
    return Optional.of(report.build());
  }

  private PeerStats statsOf(Peer inactive) {
    long since = inactiveSinceNanos.getOrDefault(inactive.getId(), now());
    return PeerStats.newBuilder()
        .setPeer(inactive)
        .setDownSeconds(Math.max(1, Duration.ofNanos(now() - since).toSeconds()))
        .build();
  }

  /**
   * Returns whether a heartbeat should be sent now because a peer has become unresponsive, gone
   * down, recovered or caught up since the last heartbeat. The placement driver waits for these
   * changes.
   */
  public boolean isDue() {
    return peer.isServing() && peer.isLeader() && !findUnhealthyPeers().equals(reported);
  }

  /** Like {@link #isDue}, but returns false unless the last heartbeat reported unhealthy peers. */
  public boolean isDueAfterUnhealthyReport() {
    return !reported.isEmpty() && isDue();
  }

  /**
   * Returns whether the region has grown much since the last heartbeat. Returns false within the
   * same second, which is the unit of a heartbeat's interval.
   */
  public boolean isDueAfterGrowth() {
    return peer.isServing()
        && peer.isLeader()
        && peer.counts().bytes() - reportedBytes >= UNREPORTED_BYTES_MAX
        && time.wallMillis() / 1000 != reportedAtSeconds;
  }

  private UnhealthyPeers findUnhealthyPeers() {
    List<Long> inactive = new ArrayList<>();
    List<Long> down = new ArrayList<>();
    List<Long> pending = new ArrayList<>();
    RaftStatus raft = peer.group().status();
    for (RaftStatus.PeerStatus other : raft.peers()) {
      if (other.peer() == peer.peerId()) {
        continue;
      }
      boolean lacksLog =
          other.mode() == RaftStatus.PeerMode.SNAPSHOT || other.match() + 1 < raft.firstIndex();
      if (!other.active()) {
        inactive.add(other.peer());
        inactiveSinceNanos.putIfAbsent(other.peer(), now());
        if (isDown(other.peer())) {
          down.add(other.peer());
        }
      }
      if (!other.active() || lacksLog) {
        pending.add(other.peer());
      }
    }
    inactiveSinceNanos.keySet().retainAll(inactive);
    return new UnhealthyPeers(down, pending);
  }

  private boolean isDown(long inactive) {
    return now() - inactiveSinceNanos.get(inactive) >= downAfter.get().toNanos();
  }

  private long now() {
    return time.nanos();
  }
}
