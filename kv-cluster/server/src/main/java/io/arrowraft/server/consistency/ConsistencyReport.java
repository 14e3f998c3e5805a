package io.arrowraft.server.consistency;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.server.replica.PeerChanges;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Result of a consistency check.
 *
 * @param index at which the replicas were compared
 * @param hashes what each replica said, in the order of the region's peers
 */
public record ConsistencyReport(
    long regionId, long index, Map<Peer, ReplicaHash> hashes, Verdict verdict) {
  public enum Verdict {
    /** Every replica returned a hash, and all hashes are equal. */
    CONSISTENT,
    /** A majority of voters is equal and no hash differs, but some replica returned no hash. */
    INCOMPLETE,
    /** A majority of voters is equal; what differs is damaged and is taken out of the region. */
    MINORITY_DAMAGED,
    /** A majority is equal and the leader differs: another one leads first, then checks again. */
    LEADER_DAMAGED,
    /** No majority is equal, or too few answered: nothing is done. */
    UNDECIDED
  }

  public ConsistencyReport {
    Objects.requireNonNull(verdict, "verdict");
    hashes = new LinkedHashMap<>(hashes);
  }

  @Override
  public Map<Peer, ReplicaHash> hashes() {
    return new LinkedHashMap<>(hashes);
  }

  /**
   * The hash of more than half of all voters, if there is one. Learners are only judged by it: one
   * that is still being filled, as in place of a damaged replica, has nothing to say yet.
   */
  static Long majorityOf(Map<Peer, ReplicaHash> hashes) {
    List<ReplicaHash> voters =
        hashes.entrySet().stream()
            .filter(each -> PeerChanges.isVoter(each.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    for (ReplicaHash candidate : voters) {
      long equal = voters.stream().filter(candidate::equals).count();
      if (candidate.state() == ReplicaHash.State.KNOWN && 2 * equal > voters.size()) {
        return candidate.hash();
      }
    }
    return null;
  }

  /** A voter that has what the majority has, and so may lead. */
  static Optional<Peer> heir(Map<Peer, ReplicaHash> hashes, long majority) {
    return hashes.entrySet().stream()
        .filter(each -> PeerChanges.isVoter(each.getKey()))
        .filter(each -> each.getValue().equals(new ReplicaHash(ReplicaHash.State.KNOWN, majority)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Whether two replicas have said different things, or one that it is damaged. */
  static boolean isDisputed(Map<Peer, ReplicaHash> hashes) {
    return hashes.values().stream()
            .filter(
                each ->
                    each.state() == ReplicaHash.State.KNOWN
                        || each.state() == ReplicaHash.State.DAMAGED)
            .distinct()
            .count()
        > 1;
  }

  /** The replicas that say otherwise than the majority, or that they are damaged. */
  static List<Peer> damaged(Map<Peer, ReplicaHash> hashes, long majority) {
    return hashes.entrySet().stream()
        .filter(
            each ->
                each.getValue().state() == ReplicaHash.State.DAMAGED
                    || (each.getValue().state() == ReplicaHash.State.KNOWN
                        && each.getValue().hash() != majority))
        .map(Map.Entry::getKey)
        .toList();
  }
}
