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

/**
 * Preconditions for merging two regions. Each check is a pure function that returns the reason the
 * merge is not allowed, if any.
 */
final class MergeConditions {
  private MergeConditions() {}

  /** Returns the reason {@code source} cannot be merged into {@code target}, if any. */
  static Optional<String> problem(Region source, Region target) {
    if (source.getId() == target.getId()) {
      return Optional.of("a region cannot merge with itself");
    }
    if (!KeyRanges.adjoin(source, target) && !KeyRanges.adjoin(target, source)) {
      return Optional.of("the regions are not adjacent");
    }
    if (PeerChanges.isJoint(source) || PeerChanges.isJoint(target)) {
      return Optional.of("a membership change is in progress");
    }
    return rolesByStore(source).equals(rolesByStore(target))
        ? Optional.empty()
        : Optional.of("the regions do not have their voters and learners on the same stores");
  }

  private static Map<Long, PeerRole> rolesByStore(Region region) {
    Map<Long, PeerRole> roles = new TreeMap<>();
    region.getPeersList().forEach(peer -> roles.put(peer.getStoreId(), peer.getRole()));
    return roles;
  }

  /**
   * The part of the source's log that some of its replicas may lack.
   *
   * @param minIndex index of the first entry that not all replicas are known to have
   * @param problem the reason the gap prevents a merge; empty if it does not
   */
  record Gap(long minIndex, Optional<String> problem) {}

  /**
   * Computes how far the source's replicas lag. For the leader, only durable entries count: it
   * would lose the rest in a crash, and the other replicas may have committed them without it.
   *
   * @param entriesMax maximum lag in entries. Must not exceed the number of applied entries that
   *     every log retains, or a replica could not bring the others up to date
   */
  static Gap gap(RaftStatus source, long entriesMax) {
    long match = source.lastIndex();
    for (RaftStatus.PeerStatus peer : source.peers()) {
      if (peer.mode() == RaftStatus.PeerMode.SNAPSHOT) {
        return new Gap(0, Optional.of("a snapshot is being sent to peer " + peer.peer()));
      }
      if (!peer.active()) {
        return new Gap(0, Optional.of("peer " + peer.peer() + " is not responding"));
      }
      match = Math.min(match, peer.match());
    }
    if (source.transferTo() != 0) {
      return new Gap(0, Optional.of("a leader transfer is in progress"));
    }
    boolean far = match + 1 < source.firstIndex() || source.lastIndex() - match > entriesMax;
    return new Gap(
        match + 1,
        far
            ? Optional.of(
                "a replica lags too far behind: it has index "
                    + match
                    + " of "
                    + source.lastIndex())
            : Optional.empty());
  }

  /**
   * Returns the reason, if any, why the source entries that some replicas lack cannot be included
   * in the {@code CommitMerge} command.
   */
  static Optional<String> problem(List<Entry> gap, long bytesMax) {
    long bytes = 0;
    for (Entry entry : gap) {
      if (!CommandCodec.isData(entry)) {
        return Optional.of(
            "entry " + entry.index() + " is not a data write and is not yet on all replicas");
      }
      bytes += entry.sizeBytes();
    }
    return bytes > bytesMax
        ? Optional.of("replicas are missing " + bytes + " bytes of the log")
        : Optional.empty();
  }
}
