package io.arrowraft.server.merge;

import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.state.KeyRanges;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Conditions under which two regions may merge. Decisions over values; each answer is why not. */
final class MergeConditions {
  private MergeConditions() {}

  /** What speaks against making {@code source} a part of {@code target}. */
  static Optional<String> problem(Region source, Region target) {
    if (source.getId() == target.getId()) {
      return Optional.of("a region cannot merge with itself");
    }
    if (!KeyRanges.adjoin(source, target) && !KeyRanges.adjoin(target, source)) {
      return Optional.of("the regions are no neighbours");
    }
    if (PeerChanges.isJoint(source) || PeerChanges.isJoint(target)) {
      return Optional.of("a change of peers is under way");
    }
    return rolesByStore(source).equals(rolesByStore(target))
        ? Optional.empty()
        : Optional.of("the regions are on different stores, or vote on different ones");
  }

  private static Map<Long, PeerRole> rolesByStore(Region region) {
    Map<Long, PeerRole> roles = new TreeMap<>();
    region.getPeersList().forEach(peer -> roles.put(peer.getStoreId(), peer.getRole()));
    return roles;
  }

  /**
   * What the source's replicas have to catch up with.
   *
   * @param minIndex the first entry that not all of them are known to have
   * @param problem why that is too much; empty if it is not
   */
  record Gap(long minIndex, Optional<String> problem) {}

  /**
   * How far the source's replicas are apart. The leader counts with what is durable in its own log:
   * the rest is gone if it crashes, and the others may have committed it without it.
   *
   * @param entriesMax that replicas may lag; no more than what every log keeps of what it applied,
   *     or a replica could not bring the others up to date
   */
  static Gap gap(RaftStatus source, long entriesMax) {
    long match = source.lastIndex();
    for (RaftStatus.PeerStatus peer : source.peers()) {
      if (peer.mode() == RaftStatus.PeerMode.SNAPSHOT) {
        return new Gap(0, Optional.of("a snapshot is on its way to peer " + peer.peer()));
      }
      if (!peer.active()) {
        return new Gap(0, Optional.of("peer " + peer.peer() + " is silent"));
      }
      match = Math.min(match, peer.match());
    }
    if (source.transferTo() != 0) {
      return new Gap(0, Optional.of("leadership is being handed over"));
    }
    boolean far = match + 1 < source.firstIndex() || source.lastIndex() - match > entriesMax;
    return new Gap(
        match + 1,
        far
            ? Optional.of("replicas lag: " + match + " of " + source.lastIndex())
            : Optional.empty());
  }

  /** Whether what the replicas lack can travel in the target's log. */
  static Optional<String> problem(List<Entry> gap, long bytesMax) {
    long bytes = 0;
    for (Entry entry : gap) {
      if (!CommandCodec.isData(entry)) {
        return Optional.of("entry " + entry.index() + " changes the region");
      }
      bytes += entry.sizeBytes();
    }
    return bytes > bytesMax ? Optional.of("replicas lack " + bytes + " bytes") : Optional.empty();
  }
}
