package io.arrowraft.pd.operator;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reasons why a step cannot be done any more, in words. */
final class StepObstacles {
  private StepObstacles() {}

  /** Regions merge only where both have their peers; a repair may have moved some since. */
  static Optional<String> notWhere(RegionInfo region, Region planned) {
    return rolesByStore(region.peers()).equals(rolesByStore(planned.getPeersList()))
        ? Optional.empty()
        : Optional.of("the peers of the region have changed");
  }

  private static Map<Long, PeerRole> rolesByStore(List<Peer> peers) {
    return peers.stream()
        .collect(Collectors.toMap(Peer::getStoreId, Peer::getRole, (first, second) -> first));
  }

  /** A replica whose store is gone does not get well, and the region is to be repaired first. */
  static Optional<String> withoutStore(List<Peer> peers, LongPredicate alive) {
    return peers.stream()
        .map(Peer::getStoreId)
        .filter(store -> !alive.test(store))
        .findFirst()
        .map(store -> "store " + store + " is not there");
  }

  static Optional<String> goneFrom(RegionInfo region, Peer peer) {
    return region.peer(peer.getId()).isPresent()
        ? Optional.empty()
        : Optional.of("peer " + peer.getId() + " is no part of the region");
  }

  static Optional<String> anyGoneFrom(RegionInfo region, List<Peer> peers) {
    return peers.stream().flatMap(peer -> goneFrom(region, peer).stream()).findFirst();
  }

  /**
   * The order of an operator before this one may have been on its way, and have changed some of the
   * same votes. The leader refuses to change those again, and so everything else with them.
   */
  static Optional<String> halfDone(RegionInfo region, List<Peer> promoted, List<Peer> demoted) {
    return Stream.concat(
            promoted.stream().filter(peer -> isOneOf(region, peer, PeerRole.Voter)),
            demoted.stream().filter(peer -> isOneOf(region, peer, PeerRole.Learner)))
        .findFirst()
        .map(peer -> "peer " + peer.getId() + " has been given its new role by another change");
  }

  static boolean isOneOf(RegionInfo region, Peer peer, PeerRole... roles) {
    return region
        .peer(peer.getId())
        .filter(present -> List.of(roles).contains(present.getRole()))
        .isPresent();
  }
}
