package io.arrowraft.server.replica;

import io.arrowraft.proto.store.RegionCommand;
import io.arrowraft.raft.ProposalResult;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.server.region.InvalidCommandException;

/**
 * The only path into a region's Raft log: validates a command with {@link RegionCommandRules} and
 * then proposes it. Every method runs on the region's event loop and throws {@link
 * InvalidCommandException} instead of proposing an invalid command.
 */
public final class CommandProposals {
  private CommandProposals() {}

  /** Proposes an encoded command whose outcome no caller waits for. */
  public static ProposalResult propose(Replica peer, byte[] encoded) {
    return propose(peer, RegionCommandRules.decode(encoded), encoded, Proposal.unwatched(), 0);
  }

  /** Proposes a membership change. */
  public static ProposalResult propose(Replica peer, MembershipChange change) {
    RegionCommandRules.check(peer.region(), change);
    return peer.group().proposeMembership(change, Proposal.unwatched(), 0);
  }

  /**
   * Proposes a command. Takes both the decoded and the encoded command, so that writes need not be
   * parsed on the region's event loop.
   *
   * @param term the only term in which the command may be proposed, or 0 for any term
   */
  static ProposalResult propose(
      Replica peer, RegionCommand command, byte[] encoded, Proposal proposal, long term) {
    RegionCommandRules.checkProposal(peer.region(), command);
    return peer.group().propose(encoded, proposal, term);
  }
}
