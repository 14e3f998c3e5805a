package io.arrowraft.pd.operator;

import static io.arrowraft.pd.operator.StepPreconditions.anyPeerRemoved;
import static io.arrowraft.pd.operator.StepPreconditions.isOneOf;
import static io.arrowraft.pd.operator.StepPreconditions.partiallyApplied;
import static io.arrowraft.pd.operator.StepPreconditions.peerRemoved;
import static io.arrowraft.pd.operator.StepPreconditions.placementChanged;
import static io.arrowraft.pd.operator.StepPreconditions.storeUnavailable;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionKeyOrder;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.CheckPolicy;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/** A single change to one region, small enough for one Raft log entry. */
public sealed interface Step {
  /** Timeout for steps that copy no data. */
  Duration SHORT_TIMEOUT = Duration.ofMinutes(1);

  /** Timeout for steps that may have to build a replica of any size. */
  Duration LONG_TIMEOUT = Duration.ofMinutes(10);

  /** Returns whether {@code region} shows that the step is complete. */
  boolean isDone(RegionInfo region);

  /** Returns the command for the region leader, or empty if the region is not ready for it. */
  Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region);

  /**
   * Returns whether the command may be resent only while the region's peers are unchanged since it
   * was first sent.
   */
  default boolean requiresSameConfVersion() {
    return false;
  }

  /**
   * Returns the reason why the step can no longer complete, if any.
   *
   * @param alive tests whether a store has sent a heartbeat recently
   */
  default Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
    return Optional.empty();
  }

  /** Adds the step's expected effect on store load to {@code influence}. */
  default void addInfluence(RegionInfo region, Influence influence) {}

  /** Returns the step's timeout. */
  Duration timeout();

  /** Returns a human-readable description of the step. */
  String describe();

  /** Adds a learner and waits until it has caught up. */
  record AddLearner(Peer peer) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.peer(peer.getId()).filter(region::healthy).isPresent();
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return region.peer(peer.getId()).isPresent()
          ? Optional.empty()
          : Optional.of(StepCommands.change(peer, PeerRole.Learner, ConfChangeType.AddLearnerNode));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      Optional<String> taken =
          region
              .peerOn(peer.getStoreId())
              .filter(other -> other.getId() != peer.getId())
              .map(
                  other ->
                      "store "
                          + other.getStoreId()
                          + " already has peer "
                          + other.getId()
                          + " of the region");
      return storeUnavailable(List.of(peer), alive).or(() -> taken);
    }

    /**
     * Returns true. A membership change since the command was first sent may have added and removed
     * the peer, and resending would then reuse the peer's id.
     */
    @Override
    public boolean requiresSameConfVersion() {
      return true;
    }

    @Override
    public void addInfluence(RegionInfo region, Influence influence) {
      if (region.peer(peer.getId()).isEmpty()) {
        influence.region(peer.getStoreId(), 1, region.mib());
      }
    }

    @Override
    public Duration timeout() {
      return LONG_TIMEOUT;
    }

    @Override
    public String describe() {
      return "add learner peer %d on store %d".formatted(peer.getId(), peer.getStoreId());
    }
  }

  /** Promotes a learner to voter. */
  record Promote(Peer peer) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.peer(peer.getId()).filter(p -> p.getRole() == PeerRole.Voter).isPresent();
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return region
          .peer(peer.getId())
          .filter(region::healthy)
          .map(present -> StepCommands.change(peer, PeerRole.Voter, ConfChangeType.AddNode));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return storeUnavailable(List.of(peer), alive).or(() -> peerRemoved(region, peer));
    }

    @Override
    public Duration timeout() {
      return LONG_TIMEOUT;
    }

    @Override
    public String describe() {
      return "promote learner peer %d on store %d to voter"
          .formatted(peer.getId(), peer.getStoreId());
    }
  }

  /** Demotes a voter to learner. */
  record Demote(Peer peer) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.peer(peer.getId()).filter(p -> p.getRole() == PeerRole.Learner).isPresent();
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return StepDown.isNeeded(region, List.of(peer))
          ? StepDown.command(region, List.of(peer))
          : Optional.of(StepCommands.change(peer, PeerRole.Learner, ConfChangeType.AddLearnerNode));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return peerRemoved(region, peer).or(() -> StepDown.blockedReason(region, List.of(peer)));
    }

    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }

    @Override
    public String describe() {
      return "demote voter peer %d on store %d to learner"
          .formatted(peer.getId(), peer.getStoreId());
    }
  }

  /** Enters a joint configuration to promote and demote several peers atomically. */
  record EnterJoint(List<Peer> promoted, List<Peer> demoted) implements Step {
    public EnterJoint {
      promoted = List.copyOf(promoted);
      demoted = List.copyOf(demoted);
      if (promoted.size() + demoted.size() < 2) {
        throw new IllegalArgumentException("A joint consensus step needs at least two changes");
      }
    }

    @Override
    public boolean isDone(RegionInfo region) {
      return promoted.stream()
              .allMatch(peer -> isOneOf(region, peer, PeerRole.Voter, PeerRole.IncomingVoter))
          && demoted.stream()
              .allMatch(peer -> isOneOf(region, peer, PeerRole.Learner, PeerRole.DemotingVoter));
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      if (region.inJointState() || !promoted.stream().allMatch(region::healthy)) {
        return Optional.empty();
      }
      if (StepDown.isNeeded(region, demoted)) {
        return StepDown.command(region, demoted);
      }
      return Optional.of(StepCommands.enterJoint(promoted, demoted));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      Optional<String> gone =
          anyPeerRemoved(region, promoted).or(() -> anyPeerRemoved(region, demoted));
      return gone.isPresent() || region.inJointState()
          ? gone
          : partiallyApplied(region, promoted, demoted)
              .or(() -> storeUnavailable(promoted, alive))
              .or(() -> StepDown.blockedReason(region, demoted));
    }

    @Override
    public Duration timeout() {
      return LONG_TIMEOUT;
    }

    @Override
    public String describe() {
      return "use joint consensus, promote %s, demote %s"
          .formatted(names(promoted), names(demoted));
    }
  }

  /** Leaves the joint configuration. The leader also does this automatically when it can. */
  record LeaveJoint() implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return !region.inJointState();
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return Optional.of(StepCommands.leaveJoint());
    }

    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }

    @Override
    public String describe() {
      return "leave joint state";
    }
  }

  /** Removes a replica. */
  record RemovePeer(Peer peer) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.peer(peer.getId()).isEmpty();
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return StepDown.isNeeded(region, List.of(peer))
          ? StepDown.command(region, List.of(peer))
          : Optional.of(StepCommands.change(peer, peer.getRole(), ConfChangeType.RemoveNode));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return StepDown.blockedReason(region, List.of(peer));
    }

    @Override
    public void addInfluence(RegionInfo region, Influence influence) {
      influence.region(peer.getStoreId(), -1, region.mib());
    }

    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }

    @Override
    public String describe() {
      return "remove peer %d on store %d".formatted(peer.getId(), peer.getStoreId());
    }
  }

  /** Transfers leadership to a voter. */
  record TransferLeader(Peer to) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.isLeader(to);
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return region
          .peer(to.getId())
          .filter(peer -> peer.getRole() == PeerRole.Voter && region.healthy(peer))
          .map(StepCommands::transferLeader);
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return storeUnavailable(List.of(to), alive).or(() -> peerRemoved(region, to));
    }

    @Override
    public void addInfluence(RegionInfo region, Influence influence) {
      if (!region.isLeader(to)) {
        influence.leader(region.leaderStore(), -1, region.mib());
        influence.leader(to.getStoreId(), 1, region.mib());
      }
    }

    @Override
    public Duration timeout() {
      return Duration.ofSeconds(10);
    }

    @Override
    public String describe() {
      return "transfer leader to store %d".formatted(to.getStoreId());
    }
  }

  /**
   * Splits a region.
   *
   * @param policy whether to split at {@code keys} or at a midpoint chosen by the store
   * @param version the region's epoch version when the split was requested
   */
  record Split(CheckPolicy policy, List<ByteString> keys, long version) implements Step {
    public Split {
      keys = List.copyOf(keys);
    }

    /** Creates a step that splits at the given keys. */
    public static Split at(List<ByteString> keys) {
      return new Split(CheckPolicy.USEKEY, keys, 0);
    }

    @Override
    public boolean isDone(RegionInfo region) {
      return policy == CheckPolicy.USEKEY
          ? keys.stream().noneMatch(key -> splits(region, key))
          : region.epoch().getVersion() > version;
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      List<ByteString> inside = keys.stream().filter(key -> splits(region, key)).toList();
      return Optional.of(StepCommands.split(policy, inside));
    }

    @Override
    public Duration timeout() {
      return Duration.ofSeconds(30);
    }

    @Override
    public String describe() {
      return policy == CheckPolicy.USEKEY
          ? "split region at %d keys".formatted(keys.size())
          : "split region with policy " + policy.name();
    }

    private static boolean splits(RegionInfo region, ByteString key) {
      return region.contains(key) && !region.startKey().equals(key);
    }
  }

  /** Merges the region into an adjacent region. */
  record Merge(Region source, Region target) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      // The source region stops sending heartbeats once merged. The controller detects
      // completion when the region disappears from the region tree.
      return false;
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return Optional.of(StepCommands.merge(target));
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return region.startKey().equals(source.getStartKey())
              && region.endKey().equals(source.getEndKey())
          ? placementChanged(region, target).or(() -> storeUnavailable(region.peers(), alive))
          : Optional.of("the region's key range has changed");
    }

    @Override
    public Duration timeout() {
      return LONG_TIMEOUT;
    }

    @Override
    public String describe() {
      return "merge region %d into region %d".formatted(source.getId(), target.getId());
    }
  }

  /** Waits for an adjacent region to be merged into this one. */
  record PassiveMerge(Region source, Region target) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return RegionKeyOrder.compare(region.startKey(), source.getStartKey()) <= 0
          && (region.endKey().isEmpty()
              || (!source.getEndKey().isEmpty()
                  && RegionKeyOrder.compare(region.endKey(), source.getEndKey()) >= 0));
    }

    @Override
    public Optional<RegionHeartbeatResponse.Builder> command(RegionInfo region) {
      return Optional.empty();
    }

    @Override
    public Optional<String> blockedReason(RegionInfo region, LongPredicate alive) {
      return placementChanged(region, target);
    }

    @Override
    public Duration timeout() {
      return LONG_TIMEOUT;
    }

    @Override
    public String describe() {
      return "merge region %d into region %d, passively".formatted(source.getId(), target.getId());
    }
  }

  private static String names(List<Peer> peers) {
    return peers.stream()
        .map(peer -> "peer %d on store %d".formatted(peer.getId(), peer.getStoreId()))
        .toList()
        .toString();
  }
}
