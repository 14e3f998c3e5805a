package io.arrowraft.server.region;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import java.util.Objects;
import java.util.Optional;

/**
 * A store's view of one of its regions.
 *
 * @param peer the local replica
 * @param leader the leader replica, if known
 * @param term Raft term of the local replica
 * @param appliedIndex applied index of the local replica
 * @param approximateBytes estimated size of the region's data
 * @param approximateKeys estimated number of keys
 * @param garbage upper bound on the number of garbage versions
 */
public record RegionView(
    Region region,
    Peer peer,
    Optional<Peer> leader,
    long term,
    long appliedIndex,
    long approximateBytes,
    long approximateKeys,
    long garbage) {
  public RegionView {
    Objects.requireNonNull(region, "region");
    Objects.requireNonNull(peer, "peer");
    Objects.requireNonNull(leader, "leader");
  }

  /** Creates a view with a garbage count of 0. */
  public RegionView(
      Region region,
      Peer peer,
      Optional<Peer> leader,
      long term,
      long appliedIndex,
      long approximateBytes,
      long approximateKeys) {
    this(region, peer, leader, term, appliedIndex, approximateBytes, approximateKeys, 0);
  }

  /** Returns whether the local replica is the leader, according to its local state. */
  public boolean isLeader() {
    return leader.isPresent() && leader.get().getId() == peer.getId();
  }
}
