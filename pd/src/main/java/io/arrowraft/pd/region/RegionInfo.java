package io.arrowraft.pd.region;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.pdpb.PeerStats;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The most recently reported state of a region.
 *
 * @param leader the leader peer, or empty if none has been reported
 * @param term Raft term of the report; 0 if it did not come from a leader
 * @param down peers that have not responded to the leader for some time
 * @param pending peers that are still catching up on the log or a snapshot
 * @param approximateBytes approximate size of the data
 * @param traffic traffic since the previous report
 */
public record RegionInfo(
    Region meta,
    Optional<Peer> leader,
    long term,
    List<PeerStats> down,
    List<Peer> pending,
    long approximateBytes,
    long approximateKeys,
    RegionTraffic traffic) {
  public RegionInfo {
    down = List.copyOf(down);
    pending = List.copyOf(pending);
  }

  /** Creates a region without traffic statistics. */
  public RegionInfo(
      Region meta,
      Optional<Peer> leader,
      long term,
      List<PeerStats> down,
      List<Peer> pending,
      long approximateBytes,
      long approximateKeys) {
    this(
        meta,
        leader,
        term,
        down,
        pending,
        approximateBytes,
        approximateKeys,
        RegionTraffic.UNKNOWN);
  }

  /** Creates a region from its metadata and leader only, without statistics. */
  public static RegionInfo shape(Region meta, Optional<Peer> leader) {
    return new RegionInfo(meta, leader, 0, List.of(), List.of(), 0, 0);
  }

  /** Creates a region from its leader's heartbeat. */
  public static RegionInfo of(RegionHeartbeatRequest report) {
    return new RegionInfo(
        report.getRegion(),
        report.hasLeader() && report.getLeader().getId() != 0
            ? Optional.of(report.getLeader())
            : Optional.empty(),
        report.getTerm(),
        report.getDownPeersList(),
        report.getPendingPeersList(),
        report.getApproximateSize(),
        report.getApproximateKeys(),
        RegionTraffic.of(report));
  }

  public long id() {
    return meta.getId();
  }

  public ByteString startKey() {
    return meta.getStartKey();
  }

  public ByteString endKey() {
    return meta.getEndKey();
  }

  public RegionEpoch epoch() {
    return meta.getRegionEpoch();
  }

  public List<Peer> peers() {
    return meta.getPeersList();
  }

  /** Returns whether {@code key} is within the region's range. */
  public boolean contains(ByteString key) {
    return RegionKeyOrder.compare(startKey(), key) <= 0
        && (endKey().isEmpty() || RegionKeyOrder.compare(key, endKey()) < 0);
  }

  /** Returns the region's peer on the given store. */
  public Optional<Peer> peerOn(long storeId) {
    for (Peer peer : peers()) {
      if (peer.getStoreId() == storeId) {
        return Optional.of(peer);
      }
    }
    return Optional.empty();
  }

  /** Returns the region's peer with the given id. */
  public Optional<Peer> peer(long peerId) {
    return peers().stream().filter(peer -> peer.getId() == peerId).findFirst();
  }

  /** Returns the leader's store id, or 0 if the leader is unknown. */
  public long leaderStore() {
    return leader.map(Peer::getStoreId).orElse(0L);
  }

  /** Returns the data size in MiB. The minimum is 1, because even an empty region has overhead. */
  public long mib() {
    return Math.max(1, approximateBytes >> 20);
  }

  /** Returns whether the peer is the leader. */
  public boolean isLeader(Peer peer) {
    return leader.isPresent() && leader.get().getId() == peer.getId();
  }

  /**
   * Returns whether the available peers are a majority of the voters. In a joint configuration,
   * they must be a majority of both the incoming and the outgoing voters.
   */
  public boolean hasQuorum(Predicate<Peer> available) {
    return hasMajority(PeerRole.IncomingVoter, available)
        && hasMajority(PeerRole.DemotingVoter, available);
  }

  private boolean hasMajority(PeerRole half, Predicate<Peer> available) {
    int margin = 0;
    for (Peer peer : peers()) {
      if (peer.getRole() == PeerRole.Voter || peer.getRole() == half) {
        margin += available.test(peer) ? 1 : -1;
      }
    }
    return margin > 0;
  }

  /**
   * Returns whether the region is in a joint configuration, during which no other membership change
   * may start.
   */
  public boolean inJointState() {
    for (Peer peer : peers()) {
      if (peer.getRole() == PeerRole.IncomingVoter || peer.getRole() == PeerRole.DemotingVoter) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the leader reports the peer as down. */
  public boolean isDown(Peer peer) {
    for (PeerStats downPeer : down) {
      if (downPeer.getPeer().getId() == peer.getId()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the leader reports the peer as neither down nor pending. */
  public boolean healthy(Peer peer) {
    for (Peer lagging : pending) {
      if (lagging.getId() == peer.getId()) {
        return false;
      }
    }
    return !isDown(peer);
  }

  /**
   * Returns whether another report has the same metadata, size, leader and pending peers, and thus
   * the same per-store statistics.
   */
  boolean hasSamePeersAs(RegionInfo other) {
    return meta.equals(other.meta)
        && mib() == other.mib()
        && leader.equals(other.leader)
        && pending.equals(other.pending);
  }

  /**
   * Returns an equal report that refers to the metadata of {@code known} if that is unchanged. The
   * tree then shares one copy with the replicated state, and retains little of each heartbeat.
   */
  RegionInfo sharingMetaWith(RegionInfo known) {
    return meta.equals(known.meta)
        ? new RegionInfo(
            known.meta,
            leader.equals(known.leader) ? known.leader : leader,
            term,
            down,
            pending,
            approximateBytes,
            approximateKeys,
            traffic)
        : this;
  }

  RegionInfo withShape(Region newer) {
    Optional<Peer> stillLeads =
        leader.filter(l -> newer.getPeersList().stream().anyMatch(p -> p.getId() == l.getId()));
    return new RegionInfo(
        newer, stillLeads, term, down, pending, approximateBytes, approximateKeys);
  }
}
