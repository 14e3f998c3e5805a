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
 * @param index log index at which the replicas were compared
 * @param hashes each replica's response, in the order of the region's peers
 */
public record ConsistencyReport(
    long regionId, long index, Map<Peer, ReplicaHash> hashes, Verdict verdict) {
  public enum Verdict {
    /** Every replica returned a hash, and all hashes are equal. */
    CONSISTENT,
    /**
     * A majority of voters agree and no hash differs, but at least one replica returned no hash.
     */
    INCOMPLETE,
    /**
     * A majority of voters agree. The replicas that differ are corrupt and are removed from the
     * region.
     */
    MINORITY_DAMAGED,
    /**
     * A majority of voters agree but the leader differs. Leadership is transferred, and the new
     * leader repeats the check.
     */
    LEADER_DAMAGED,
    /** No majority agrees, or too few replicas responded. No action is taken. */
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
   * Returns the hash reported by a majority of all voters, or null if there is none. Learners are
   * checked against this hash but do not count towards it, because a learner that is still catching
   * up, such as the replacement for a corrupt replica, has no hash yet.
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

  /** Returns a voter that has the majority's hash and can therefore become leader. */
  static Optional<Peer> leaderCandidate(Map<Peer, ReplicaHash> hashes, long majority) {
    return hashes.entrySet().stream()
        .filter(each -> PeerChanges.isVoter(each.getKey()))
        .filter(each -> each.getValue().equals(new ReplicaHash(ReplicaHash.State.KNOWN, majority)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Returns whether the replicas disagree: two hashes differ, or one replica reported a hash and
   * another reported corruption.
   */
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

  /** Returns the replicas that differ from the majority or reported that they are corrupt. */
  static List<Peer> corruptPeers(Map<Peer, ReplicaHash> hashes, long majority) {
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
