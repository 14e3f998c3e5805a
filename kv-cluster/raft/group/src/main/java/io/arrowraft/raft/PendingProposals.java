package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.ProposeResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Tracks accepted proposals, in term order, until their entries are committed. */
final class PendingProposals<P> {
  private record Waiting<P>(long index, long term, long sinceNanos, P proposal) {}

  private final ArrayDeque<Waiting<P>> waiting = new ArrayDeque<>();
  private final BiConsumer<P, DropReason> dropped;
  private final RaftGroupConfig config;
  private final GroupServices services;

  PendingProposals(
      RaftGroupConfig config, GroupServices services, BiConsumer<P, DropReason> dropped) {
    this.config = config;
    this.services = services;
    this.dropped = dropped;
  }

  int size() {
    return waiting.size();
  }

  /**
   * Returns the reason to reject a proposal before it reaches the Raft node, or null if the
   * proposal may proceed.
   */
  ProposalResult rejection(int bytes, long requiredTerm, long term) {
    if (bytes > config.entryBytesMax()) {
      return new ProposalResult.TooLarge(bytes, config.entryBytesMax());
    }
    if (requiredTerm != 0 && requiredTerm != term) {
      return new ProposalResult.StaleTerm(requiredTerm, term);
    }
    return size() >= config.proposalsMax() ? new ProposalResult.Overloaded(size()) : null;
  }

  /** Starts tracking the proposal if the node accepted it. */
  ProposalResult track(ProposeResult result, P proposal) {
    services.meters().onProposal(result instanceof ProposeResult.Accepted);
    if (result instanceof ProposeResult.Accepted accepted) {
      waiting.addLast(
          new Waiting<>(accepted.index(), accepted.term(), services.time().nanos(), proposal));
    }
    return ProposalResult.of(result, size());
  }

  /** Pairs each committed entry with its proposal, if this replica proposed it. */
  List<CommittedEntry<P>> matchAll(List<Entry> entries) {
    List<CommittedEntry<P>> committed = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      committed.add(new CommittedEntry<>(entry, match(entry)));
    }
    return committed;
  }

  /**
   * Returns the proposal for a committed entry. Proposals still pending from earlier terms are
   * dropped as superseded, because terms never decrease along the log.
   */
  private Optional<P> match(Entry entry) {
    while (!waiting.isEmpty() && waiting.peekFirst().term() < entry.term()) {
      dropped.accept(waiting.removeFirst().proposal(), DropReason.SUPERSEDED);
    }
    Waiting<P> first = waiting.peekFirst();
    if (first != null && first.term() == entry.term() && first.index() == entry.index()) {
      services.meters().onCommitted(services.time().nanos() - first.sinceNanos());
      return Optional.of(waiting.removeFirst().proposal());
    }
    return Optional.empty();
  }

  void dropAll(DropReason reason) {
    while (!waiting.isEmpty()) {
      dropped.accept(waiting.removeFirst().proposal(), reason);
    }
  }
}
