package io.arrowraft.raft.core;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members of a Raft group. While {@code outgoing} is not empty, the group is in joint
 * consensus: every decision requires a majority of the voters and a majority of the outgoing
 * voters.
 *
 * @param voters the voters; in joint state, the incoming voters
 * @param outgoing in joint state, the voters before the change; otherwise empty
 * @param learners non-voting replicas; disjoint from both sets of voters
 * @param learnersNext outgoing voters that become learners when the group leaves the joint state
 * @param autoLeave whether the leader automatically leaves the joint state once it has been applied
 */
public record Membership(
    SortedSet<Long> voters,
    SortedSet<Long> outgoing,
    SortedSet<Long> learners,
    SortedSet<Long> learnersNext,
    boolean autoLeave) {

  /** The membership of an uninitialized replica, which can neither campaign nor commit. */
  public static final Membership EMPTY = of(List.of(), List.of());

  public Membership {
    voters = copy(voters);
    outgoing = copy(outgoing);
    learners = copy(learners);
    learnersNext = copy(learnersNext);
    for (long learner : learners) {
      if (voters.contains(learner) || outgoing.contains(learner)) {
        throw new IllegalArgumentException(
            "Peer " + learner + " cannot be both a voter and a learner");
      }
    }
    if (!outgoing.containsAll(learnersNext)) {
      throw new IllegalArgumentException(
          "The future learners must be outgoing voters: " + learnersNext);
    }
    if (outgoing.isEmpty() && autoLeave) {
      throw new IllegalArgumentException("autoLeave can be set only in the joint state");
    }
  }

  public static Membership ofVoters(long... voters) {
    TreeSet<Long> ids = new TreeSet<>();
    for (long voter : voters) {
      ids.add(voter);
    }
    return of(ids, List.of());
  }

  public static Membership of(Collection<Long> voters, Collection<Long> learners) {
    return new Membership(
        new TreeSet<>(voters), new TreeSet<>(), new TreeSet<>(learners), new TreeSet<>(), false);
  }

  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /** Returns whether the peer is a voter, either incoming or outgoing. */
  public boolean isVoter(long peer) {
    return voters.contains(peer) || outgoing.contains(peer);
  }

  public boolean contains(long peer) {
    return isVoter(peer) || learners.contains(peer) || learnersNext.contains(peer);
  }

  /** Returns the IDs of all voters and learners, in ascending order. */
  public SortedSet<Long> peers() {
    TreeSet<Long> all = new TreeSet<>(voters);
    all.addAll(outgoing);
    all.addAll(learners);
    all.addAll(learnersNext);
    return Collections.unmodifiableSortedSet(all);
  }

  boolean isSoleVoter(long peer) {
    return voters.size() == 1
        && voters.contains(peer)
        && (outgoing.isEmpty() || outgoing.equals(voters));
  }

  /** Returns the reason why the change is invalid for this membership, or empty if it is valid. */
  public Optional<String> problemWith(MembershipChange change) {
    return MembershipDraft.of(this, change).problem();
  }

  /**
   * Returns the membership that results from applying the change.
   *
   * @throws IllegalArgumentException if {@link #problemWith} reports a problem
   */
  public Membership after(MembershipChange change) {
    return MembershipDraft.of(this, change).membership();
  }

  private static SortedSet<Long> copy(SortedSet<Long> peers) {
    TreeSet<Long> copy = new TreeSet<>(peers);
    if (copy.contains(0L)) {
      throw new IllegalArgumentException("Peer id 0 is not valid: " + copy);
    }
    return Collections.unmodifiableSortedSet(copy);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("voters=").append(voters);
    if (!outgoing.isEmpty()) {
      text.append(" outgoing=").append(outgoing);
    }
    if (!learners.isEmpty()) {
      text.append(" learners=").append(learners);
    }
    if (!learnersNext.isEmpty()) {
      text.append(" learnersNext=").append(learnersNext);
    }
    return autoLeave ? text.append(" autoLeave").toString() : text.toString();
  }
}
