package io.arrowraft.server.peer;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.store.ChangePeersCommand;
import io.arrowraft.proto.store.PeerChange;
import io.arrowraft.raft.ProposalResult;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.replica.CommandProposals;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes membership changes requested by the placement driver. A single change is proposed
 * directly. Multiple changes go through a joint configuration, which the leader leaves
 * automatically. An empty list of changes leaves the joint configuration immediately.
 */
final class ConfChangeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ConfChangeHandler.class);

  private ConfChangeHandler() {}

  /** Validates and proposes the changes. Must be called on the leader's region loop. */
  static void execute(Replica peer, List<ChangePeer> changes) {
    Region region = peer.region();
    if (changes.isEmpty()) {
      leaveJoint(peer, region);
      return;
    }
    RaftStatus status = peer.group().status();
    Optional<String> problem = problemWith(region, changes);
    MembershipChange change =
        problem.isPresent() ? MembershipChange.leaveJoint() : changeOf(region, changes);
    if (problem.isEmpty()) {
      problem = status.membership().problemWith(change);
    }
    if (problem.isPresent()) {
      reject(region, problem.get());
      return;
    }
    Membership after = status.membership().after(change);
    if (!after.voters().contains(peer.peerId())) {
      // Transfer leadership first. A leader that stopped being a voter would leave the group
      // leaderless until the next election.
      long successor = TransferLeadership.begin(peer, after.voters()::contains);
      LOG.atInfo()
          .addKeyValue("region", region.getId())
          .addKeyValue("to", successor)
          .log("Transferring leadership before a membership change that removes the leader's vote");
    } else if (!status.membership().voters().equals(alone(peer))
        && !isReady(status, after.voters())) {
      reject(region, "the change would leave too few voters with an up-to-date log");
    } else {
      propose(peer, region, change, changes);
    }
  }

  private static SortedSet<Long> alone(Replica peer) {
    return new TreeSet<>(List.of(peer.peerId()));
  }

  /**
   * Returns whether a majority of the given voters can make progress without a snapshot
   * (correctness rule 10).
   */
  private static boolean isReady(RaftStatus status, SortedSet<Long> voters) {
    int ready = 0;
    for (RaftStatus.PeerStatus peer : status.peers()) {
      if (voters.contains(peer.peer()) && peer.match() + 1 >= status.firstIndex()) {
        ready++;
      }
    }
    return ready > voters.size() / 2;
  }

  private static void reject(Region region, String problem) {
    LOG.atInfo()
        .addKeyValue("region", region.getId())
        .addKeyValue("reason", problem)
        .log("Rejected an operator step");
  }

  private static void leaveJoint(Replica peer, Region region) {
    if (!PeerChanges.isJoint(region)) {
      LOG.debug(
          "Ignored a request to leave the joint configuration, which has already ended: region={}",
          region.getId());
      return;
    }
    ProposalResult proposed = CommandProposals.propose(peer, MembershipChange.leaveJoint());
    LOG.atInfo()
        .addKeyValue("region", region.getId())
        .addKeyValue("result", proposed)
        .log("Proposed leaving the joint configuration");
  }

  private static void propose(
      Replica peer, Region region, MembershipChange change, List<ChangePeer> changes) {
    ProposalResult proposed = CommandProposals.propose(peer, change);
    LOG.atInfo()
        .addKeyValue("region", region.getId())
        .addKeyValue(
            "changes",
            changes.stream().map(ConfChangeHandler::describe).collect(Collectors.joining(", ")))
        .addKeyValue("result", proposed)
        .log("Proposed a membership change");
  }

  private static String describe(ChangePeer peerChange) {
    return peerChange.getChangeType()
        + " "
        + peerChange.getPeer().getId()
        + " on "
        + peerChange.getPeer().getStoreId();
  }

  private static MembershipChange changeOf(Region region, List<ChangePeer> changes) {
    ChangePeersCommand.Builder command =
        ChangePeersCommand.newBuilder().setEpoch(region.getRegionEpoch());
    List<MembershipChange.Step> steps = new ArrayList<>(changes.size());
    for (ChangePeer peerChange : changes) {
      Peer target = targetOf(region, peerChange);
      boolean removal = peerChange.getChangeType() == ConfChangeType.RemoveNode;
      command.addChanges(
          PeerChange.newBuilder()
              .setKind(removal ? PeerChange.Kind.REMOVE : PeerChange.Kind.ADD)
              .setPeer(target));
      steps.add(new MembershipChange.Step(stepOf(peerChange.getChangeType()), target.getId()));
    }
    return new MembershipChange(
        changes.size() == 1
            ? MembershipChange.Transition.SIMPLE
            : MembershipChange.Transition.ENTER_JOINT_AUTO_LEAVE,
        steps,
        CommandCodec.changePeers(command.build()));
  }

  private static Peer targetOf(Region region, ChangePeer peerChange) {
    return switch (peerChange.getChangeType()) {
      case RemoveNode ->
          PeerChanges.onStore(region, peerChange.getPeer().getStoreId())
              .orElse(peerChange.getPeer());
      case AddLearnerNode -> peerChange.getPeer().toBuilder().setRole(PeerRole.Learner).build();
      default -> peerChange.getPeer().toBuilder().setRole(PeerRole.Voter).build();
    };
  }

  private static MembershipChange.StepKind stepOf(ConfChangeType type) {
    return switch (type) {
      case AddNode -> MembershipChange.StepKind.ADD_VOTER;
      case AddLearnerNode -> MembershipChange.StepKind.ADD_LEARNER;
      default -> MembershipChange.StepKind.REMOVE;
    };
  }

  // Validation.

  private static Optional<String> problemWith(Region region, List<ChangePeer> changes) {
    if (PeerChanges.isJoint(region)) {
      return Optional.of("the previous membership change has not completed");
    }
    boolean several = changes.size() > 1;
    boolean voterChanges = false;
    TreeSet<Long> stores = new TreeSet<>();
    for (ChangePeer peerChange : changes) {
      Optional<String> problem = problemWith(region, peerChange, several);
      if (problem.isPresent()) {
        return problem;
      }
      if (!stores.add(peerChange.getPeer().getStoreId())) {
        return Optional.of("two changes on store " + peerChange.getPeer().getStoreId());
      }
      voterChanges |= changesVoters(region, peerChange);
    }
    // Reject a joint change that affects no voter: the region metadata shows a joint configuration
    // only if some peer gains or loses its vote.
    return several && !voterChanges
        ? Optional.of("a joint change must add or remove at least one voter")
        : Optional.empty();
  }

  private static boolean changesVoters(Region region, ChangePeer peerChange) {
    boolean votes =
        PeerChanges.onStore(region, peerChange.getPeer().getStoreId())
            .filter(PeerChanges::isVoter)
            .isPresent();
    return votes || peerChange.getChangeType() == ConfChangeType.AddNode;
  }

  private static Optional<String> problemWith(
      Region region, ChangePeer peerChange, boolean several) {
    Peer wanted = peerChange.getPeer();
    Optional<Peer> present = PeerChanges.onStore(region, wanted.getStoreId());
    return switch (peerChange.getChangeType()) {
      case RemoveNode -> problemWithRemoval(wanted, present, several);
      case AddNode -> problemWithAddition(region, wanted, present, PeerRole.Voter);
      case AddLearnerNode -> problemWithAddition(region, wanted, present, PeerRole.Learner);
      case UNRECOGNIZED -> Optional.of("unknown kind of change");
    };
  }

  private static Optional<String> problemWithRemoval(
      Peer wanted, Optional<Peer> present, boolean several) {
    if (present.isEmpty()) {
      return Optional.of("no peer on store " + wanted.getStoreId());
    }
    if (wanted.getId() != 0 && wanted.getId() != present.get().getId()) {
      return Optional.of("the peer on store " + wanted.getStoreId() + " has a different id");
    }
    // A joint change cannot remove a voter directly: the peer would be a voter in the old
    // configuration and have no role in the new one.
    return several && PeerChanges.isVoter(present.get())
        ? Optional.of("a voter must be demoted to a learner before a joint change can remove it")
        : Optional.empty();
  }

  private static Optional<String> problemWithAddition(
      Region region, Peer wanted, Optional<Peer> present, PeerRole role) {
    if (wanted.getId() <= 0 || wanted.getStoreId() <= 0) {
      return Optional.of("the peer has no id or no store id");
    }
    if (present.isPresent()) {
      if (present.get().getId() != wanted.getId()) {
        return Optional.of("another peer is on store " + wanted.getStoreId());
      }
      return present.get().getRole() == role
          ? Optional.of("the peer already has that role")
          : Optional.empty();
    }
    return PeerChanges.byId(region, wanted.getId()).isPresent()
        ? Optional.of("a peer with that id is on another store")
        : Optional.empty();
  }
}
