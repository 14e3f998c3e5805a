package io.arrowraft.pd.placement;

import io.arrowraft.proto.metapb.Peer;
import java.util.List;

/**
 * The peers assigned to one rule.
 *
 * @param peers the assigned peers, at most the rule's count
 * @param misplaced the assigned peers whose role differs from the rule's
 * @param weak number of assigned peers that are permanently down or on stores they must leave
 * @param isolation isolation score of the peers; higher is better
 */
public record RuleFit(
    Rule rule, List<Peer> peers, List<Peer> misplaced, int weak, double isolation) {
  public RuleFit {
    peers = List.copyOf(peers);
    misplaced = List.copyOf(misplaced);
  }

  /** Returns whether the rule has the required number of peers, all with the correct role. */
  public boolean satisfied() {
    return peers.size() == rule.count() && misplaced.isEmpty();
  }

  /**
   * Compares this fit with another for the same rule. Returns a positive value if this one is
   * better.
   */
  int compareTo(RuleFit other) {
    if (peers.size() != other.peers.size()) {
      return Integer.compare(peers.size(), other.peers.size());
    }
    if (weak != other.weak) {
      return Integer.compare(other.weak, weak);
    }
    if (misplaced.size() != other.misplaced.size()) {
      return Integer.compare(other.misplaced.size(), misplaced.size());
    }
    return Double.compare(isolation, other.isolation);
  }
}
