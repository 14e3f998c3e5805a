package io.arrowraft.pd.operator;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Plans the steps that transform a region's current peers into the target peers.
 *
 * <p>New peers are added first, as learners. Promotions and demotions follow, in one joint
 * consensus step if there are several. Removals come last. Leadership is transferred away from a
 * peer before it is demoted or removed.
 */
public final class OperatorBuilder {
  private final RegionInfo region;
  private final String description;
  private final Operator.Kind kind;

  /** Target peers by store id. Each role is Voter or Learner. */
  private final TreeMap<Long, Peer> wanted = new TreeMap<>();

  private LongPredicate mayLead = store -> true;
  private LongPredicate preferred = store -> false;
  private Comparator<Long> leaderOrder = Comparator.naturalOrder();
  private long leaderStore;
  private boolean joint = true;

  private final List<Step> steps = new ArrayList<>();
  private long leaderNow;

  /** Starts from the region's current peers. The region must not be in a joint configuration. */
  public OperatorBuilder(RegionInfo region, Operator.Kind kind, String description) {
    this.region = region;
    this.kind = kind;
    this.description = description;
    region.peers().forEach(peer -> wanted.put(peer.getStoreId(), peer));
  }

  /** Adds a peer, which must have a newly allocated id. */
  public OperatorBuilder add(Peer peer) {
    require(
        !wanted.containsKey(peer.getStoreId()),
        "Region " + region.id() + " already has a peer on store " + peer.getStoreId() + ".");
    wanted.put(peer.getStoreId(), peer);
    return this;
  }

  /** Removes the peer on the given store. */
  public OperatorBuilder remove(long store) {
    requirePeerOn(store);
    wanted.remove(store);
    return this;
  }

  /** Sets the role of the peer on the given store to voter or learner. */
  public OperatorBuilder role(long store, PeerRole role) {
    requirePeerOn(store);
    wanted.put(store, wanted.get(store).toBuilder().setRole(role).build());
    return this;
  }

  /** Places the leader on the given store. */
  public OperatorBuilder leader(long store) {
    leaderStore = store;
    return this;
  }

  /**
   * Specifies which stores may receive the leader if it has to move.
   *
   * @param order orders stores by preference, best first
   */
  public OperatorBuilder leaders(LongPredicate allowed, Comparator<Long> order) {
    mayLead = allowed;
    leaderOrder = order;
    return this;
  }

  /** Specifies the stores that receive the leader if it has to move, even if their peer is new. */
  public OperatorBuilder preferredLeaders(LongPredicate stores) {
    preferred = stores;
    return this;
  }

  /** Sets whether joint consensus may be used. Without it, voters are changed one at a time. */
  public OperatorBuilder joint(boolean allowed) {
    joint = allowed;
    return this;
  }

  /**
   * Builds the operator.
   *
   * @throws IllegalArgumentException if the requested change is invalid, with a message for the
   *     user
   */
  public Operator build() {
    Peer leader =
        region
            .leader()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "Region " + region.id() + " currently has no leader. Retry later."));
    require(
        !region.inJointState(),
        "Region " + region.id() + " has another membership change in progress. Retry later.");
    leaderNow = leader.getStoreId();
    Peer finalLeader = finalLeader();
    List<Peer> added = wanted.values().stream().filter(this::isNew).toList();
    List<Peer> removed =
        region.peers().stream().filter(peer -> !wanted.containsKey(peer.getStoreId())).toList();
    List<Peer> gaining = wanted.values().stream().filter(p -> votes(p) && !votedBefore(p)).toList();
    List<Peer> losing = region.peers().stream().filter(p -> votes(p) && !votesAfter(p)).toList();
    if (joint && gaining.size() + losing.size() > 1) {
      added.forEach(peer -> steps.add(new Step.AddLearner(learner(peer))));
      changeVotes(gaining, losing, finalLeader);
      removed.forEach(peer -> steps.add(new Step.RemovePeer(learner(peer))));
    } else {
      oneByOne(added, removed, gaining, losing, finalLeader);
    }
    moveLeader(finalLeader);
    require(
        !steps.isEmpty(),
        "Region "
            + region.id()
            + " is already in the requested state: there is nothing to change.");
    return new Operator(region.id(), kind, description, steps);
  }

  private void changeVotes(List<Peer> gaining, List<Peer> losing, Peer finalLeader) {
    List<Peer> promoted = new ArrayList<>(gaining);
    boolean leaderLoses = losing.stream().anyMatch(peer -> peer.getStoreId() == leaderNow);
    if (leaderLoses) {
      if (!votedBefore(finalLeader)) {
        // The new leader is not a voter yet, so promote it first.
        promoted.removeIf(peer -> peer.getStoreId() == finalLeader.getStoreId());
        steps.add(new Step.Promote(finalLeader));
      }
      moveLeader(finalLeader);
    }
    if (promoted.size() + losing.size() > 1) {
      steps.add(new Step.EnterJoint(promoted, losing));
      steps.add(new Step.LeaveJoint());
    } else {
      promoted.forEach(peer -> steps.add(new Step.Promote(peer)));
      losing.stream()
          .filter(peer -> wanted.containsKey(peer.getStoreId()))
          .forEach(peer -> steps.add(new Step.Demote(peer)));
    }
  }

  private void oneByOne(
      List<Peer> added,
      List<Peer> removed,
      List<Peer> gaining,
      List<Peer> losing,
      Peer finalLeader) {
    for (Peer peer : added) {
      steps.add(new Step.AddLearner(learner(peer)));
      if (votes(peer)) {
        steps.add(new Step.Promote(peer));
      }
    }
    gaining.stream().filter(p -> !isNew(p)).forEach(p -> steps.add(new Step.Promote(p)));
    if (losing.stream().anyMatch(peer -> peer.getStoreId() == leaderNow)) {
      moveLeader(finalLeader);
    }
    losing.stream()
        .filter(peer -> wanted.containsKey(peer.getStoreId()))
        .forEach(peer -> steps.add(new Step.Demote(peer)));
    removed.forEach(peer -> steps.add(new Step.RemovePeer(peer)));
  }

  private void moveLeader(Peer to) {
    if (leaderNow != to.getStoreId()) {
      steps.add(new Step.TransferLeader(to));
      leaderNow = to.getStoreId();
    }
  }

  /**
   * Returns the peer that leads the region when the operator completes. This is the requested
   * leader, if one was set. Otherwise it is the current leader if that peer remains a voter, or
   * else the most preferred eligible voter.
   */
  private Peer finalLeader() {
    List<Peer> voters = wanted.values().stream().filter(OperatorBuilder::votes).toList();
    require(!voters.isEmpty(), "Region " + region.id() + " would be left without a voter.");
    if (leaderStore != 0) {
      Peer requested = wanted.get(leaderStore);
      require(
          requested != null && votes(requested),
          "Region "
              + region.id()
              + " has no voter on store "
              + leaderStore
              + " that could become the leader.");
      require(
          isNew(requested) || region.healthy(requested),
          "Peer "
              + requested.getId()
              + " on store "
              + leaderStore
              + " cannot become the leader: it is down or lags behind.");
      return requested;
    }
    Optional<Peer> stays = voters.stream().filter(p -> p.getStoreId() == leaderNow).findFirst();
    if (stays.isPresent() && votedBefore(stays.get())) {
      return stays.get();
    }
    Optional<Peer> best =
        voters.stream()
            .filter(peer -> isNew(peer) || region.healthy(peer))
            .filter(peer -> mayLead.test(peer.getStoreId()))
            .min(
                Comparator.comparing((Peer peer) -> !preferred.test(peer.getStoreId()))
                    .thenComparing(peer -> !votedBefore(peer))
                    .thenComparing(Peer::getStoreId, leaderOrder)
                    .thenComparing(Peer::getStoreId));
    require(
        best.isPresent(),
        "Region " + region.id() + " has no other peer that could become the leader.");
    return best.get();
  }

  private boolean isNew(Peer peer) {
    return region.peer(peer.getId()).isEmpty();
  }

  private boolean votedBefore(Peer peer) {
    return region.peer(peer.getId()).filter(OperatorBuilder::votes).isPresent();
  }

  private boolean votesAfter(Peer peer) {
    Peer after = wanted.get(peer.getStoreId());
    return after != null && after.getId() == peer.getId() && votes(after);
  }

  private void requirePeerOn(long store) {
    require(
        wanted.containsKey(store),
        "Region " + region.id() + " has no peer on store " + store + ".");
  }

  private static boolean votes(Peer peer) {
    return peer.getRole() == PeerRole.Voter;
  }

  private static Peer learner(Peer peer) {
    return peer.toBuilder().setRole(PeerRole.Learner).build();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
