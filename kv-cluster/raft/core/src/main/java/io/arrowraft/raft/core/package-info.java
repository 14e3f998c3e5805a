/**
 * The Raft consensus algorithm as a pure state machine. Its inputs are messages, ticks and
 * proposals, and its output is an immutable {@link io.arrowraft.raft.core.Ready}. It uses no
 * threads, clocks or I/O, and its source of randomness is injected.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>At most one leader is elected per term. A vote and its term are durable before any message
 *       that depends on them is sent.
 *   <li>A replica's acknowledgement of an entry, including the leader's own, counts only after the
 *       entry is durable on that replica.
 *   <li>Only entries of the leader's current term are committed by counting replicas. Older entries
 *       are committed along with them.
 *   <li>A committed entry is never overwritten. An attempt throws {@link
 *       io.arrowraft.raft.core.RaftInvariantViolation}.
 *   <li>Entries are returned for applying once, in order, and only when they are committed and
 *       locally durable.
 *   <li>At most one membership change is proposed but not yet applied. A change takes effect when
 *       it is applied.
 *   <li>A read index is confirmed only by a heartbeat round that began after the read was
 *       requested, and only by a leader that has committed an entry in its current term.
 *   <li>A message that is inconsistent with this node's state is rejected before it changes
 *       anything ({@code MessageValidator}). This indicates a fault in the sender, not in this
 *       node.
 * </ol>
 *
 * <p>Threading: a {@link io.arrowraft.raft.core.RaftNode} must be used by one thread at a time. The
 * values that it returns are immutable.
 *
 * <p>Suggested reading order: {@code RaftNode} (dispatch), {@code Ready} (the contract with storage
 * and network), {@code NodeState}, then the classes for the individual concerns: {@code Elections},
 * {@code Replication}, {@code LogReceiver}, {@code ReadIndexTracker}, {@code LeaderTransfer},
 * {@code MembershipChanges} and {@code Hibernation}. They build on {@code RaftLog}, {@code
 * ProgressTracker} and {@code Quorum}.
 *
 * <p>Sources: Ongaro's dissertation (2014). The structure and the flow control follow etcd-io/raft.
 */
package io.arrowraft.raft.core;
