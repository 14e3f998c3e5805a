package io.arrowraft.raft.core;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The work that a node has produced since the previous Ready. The node returns each item only once,
 * so the caller must process all of it. The fields have the following meanings and ordering
 * requirements:
 *
 * <ul>
 *   <li>{@code messages} (a leader's appends, heartbeats and pre-vote requests) may be sent
 *       immediately, before anything in this Ready is durable. They should be sent in order,
 *       although the protocol tolerates loss, reordering and duplication.
 *   <li>{@code snapshot}, {@code hardState} and {@code entries} must be written either in one batch
 *       or in this order. A snapshot replaces the state machine's state and the whole log. Entries
 *       replace any existing entries at or above their first index. The writes of successive Readys
 *       must reach the disk in order.
 *   <li>{@code persist}, if present, identifies that write. Once the write, <em>all earlier
 *       writes</em> and the installation of any snapshot are durable, first send {@code
 *       messagesAfterPersist}, then call {@link RaftNode#onPersisted}. Report every {@code persist}
 *       exactly once and in order, even if the Ready had nothing to write.
 *   <li>{@code mustSync} indicates whether the write must be synced. It is false if only the commit
 *       index changed. In that case {@code persist} may be absent, and the hard state may be
 *       included in a later write. A node may therefore restart with an older commit index than it
 *       had used before. It serves no reads until it has caught up, because a leader confirms reads
 *       only after committing an entry in its new term.
 *   <li>{@code messagesAfterPersist} are votes, vote requests and append acknowledgements. They
 *       must not be sent until the state that they report is durable.
 *   <li>{@code committedEntries} must be applied in order, after the entries of earlier Readys and
 *       after any earlier snapshot. They are already durable, and their total size is limited.
 *       Report progress with {@link RaftNode#onApplied}. The state machine may be persisted at any
 *       time, provided that the log is not compacted past its durable state.
 *   <li>{@code readStates} are confirmed reads. Each may be served once the applied index reaches
 *       its read index.
 *   <li>{@code roundStarted} is the heartbeat round that starts with this Ready, or 0 if none.
 *       Record the monotonic time <em>before</em> sending its messages.
 *   <li>{@code leaseRound} is the latest round acknowledged by a quorum, or 0 if none. Each member
 *       of that quorum withholds its vote for one election timeout after receiving the round, so
 *       the leader's lease starts at the time recorded for it. The value drops to 0 during a
 *       leadership transfer and after a membership change.
 *   <li>{@code role}, {@code leaderId} and {@code term} describe the node's current state and
 *       require no action.
 * </ul>
 */
public record Ready(
    RaftRole role,
    long leaderId,
    long term,
    Optional<HardState> hardState,
    List<Entry> entries,
    Optional<RaftSnapshot> snapshot,
    List<Message> messages,
    List<Message> messagesAfterPersist,
    Optional<Persisted> persist,
    boolean mustSync,
    List<Entry> committedEntries,
    List<ReadState> readStates,
    long roundStarted,
    long leaseRound) {
  public Ready {
    Objects.requireNonNull(role, "role");
    entries = List.copyOf(entries);
    messages = List.copyOf(messages);
    messagesAfterPersist = List.copyOf(messagesAfterPersist);
    committedEntries = List.copyOf(committedEntries);
    readStates = List.copyOf(readStates);
    if (persist.isEmpty() && (mustSync || !messagesAfterPersist.isEmpty())) {
      throw new RaftInvariantViolation(
          "A Ready that needs a sync or has deferred messages must identify its write");
    }
  }
}
