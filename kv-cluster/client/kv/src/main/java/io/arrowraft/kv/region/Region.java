package io.arrowraft.kv.region;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The client's cached view of a region, which may be stale.
 *
 * @param startKey region key, inclusive
 * @param endKey region key, exclusive; empty for the end of the key space
 * @param peers the region's replicas, never empty
 * @param leader the replica to try first, one of {@code peers}
 */
public record Region(
    long id, Bytes startKey, Bytes endKey, RegionEpoch epoch, List<Peer> peers, Peer leader) {
  public Region {
    Objects.requireNonNull(startKey, "startKey");
    Objects.requireNonNull(endKey, "endKey");
    Objects.requireNonNull(epoch, "epoch");
    Objects.requireNonNull(leader, "leader");
    peers = List.copyOf(peers);
    if (peers.isEmpty()) {
      throw new IllegalArgumentException("Region " + id + " has no peers");
    }
  }

  /** Converts a protobuf region. If the leader is unknown, the first peer is used in its place. */
  public static Region of(io.arrowraft.proto.metapb.Region region, Optional<Peer> leader) {
    // Prefer the stored (encoded) start and end keys. In responses to transactional requests, the
    // standard fields are adjusted for clients that decode them.
    boolean noStoredBounds =
        region.getStoredStartKey().isEmpty() && region.getStoredEndKey().isEmpty();
    return new Region(
        region.getId(),
        Bytes.wrap(
            (noStoredBounds ? region.getStartKey() : region.getStoredStartKey()).toByteArray()),
        Bytes.wrap((noStoredBounds ? region.getEndKey() : region.getStoredEndKey()).toByteArray()),
        region.getRegionEpoch(),
        region.getPeersList(),
        leader.filter(peer -> peer.getId() != 0).orElseGet(() -> region.getPeers(0)));
  }

  public boolean contains(Bytes regionKey) {
    return regionKey.compareTo(startKey) >= 0
        && (endKey.isEmpty() || regionKey.compareTo(endKey) < 0);
  }

  public Region withLeader(Peer newLeader) {
    return new Region(id, startKey, endKey, epoch, peers, newLeader);
  }

  /** Returns the replica with the given id, if the region has one. */
  public Optional<Peer> peer(long peerId) {
    return peers.stream().filter(peer -> peer.getId() == peerId).findFirst();
  }

  /**
   * Returns whether this region and {@code other} have the same id and epoch, and therefore the
   * same range and replicas.
   */
  public boolean isSameVersion(Region other) {
    return id == other.id && epoch.equals(other.epoch);
  }

  /**
   * Returns whether this region's epoch is newer than {@code other}, an epoch of the same region.
   */
  public boolean isNewerThan(RegionEpoch other) {
    return other.getVersion() < epoch.getVersion() || other.getConfVer() < epoch.getConfVer();
  }

  @Override
  public String toString() {
    return "region "
        + id
        + " (epoch "
        + epoch.getConfVer()
        + "/"
        + epoch.getVersion()
        + ", leader at store "
        + leader.getStoreId()
        + ")";
  }
}
