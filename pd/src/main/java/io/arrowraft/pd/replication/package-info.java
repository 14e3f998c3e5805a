/**
 * Replicates the placement driver's state. Commands go through a dedicated Raft group and are
 * applied to {@link io.arrowraft.pd.state.PdState}, whose records are persisted in a storage
 * engine.
 *
 * <p>A group is bootstrapped with one, three or five members and afterwards changes through
 * membership entries. A member that is too far behind to catch up from the log receives all records
 * from an engine snapshot.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The records changed by a command, the applied index and the membership are written in one
 *       batch. The in-memory state may be ahead of the engine by a limited number of batches, which
 *       are still in the log. A membership change is synced before it is acknowledged, because a
 *       member that lost it would wait for votes from removed members.
 *   <li>The log is compacted only up to an applied index that has been synced in the engine.
 *   <li>A Raft snapshot is read from a single engine snapshot. It arrives in chunks that are staged
 *       alongside the live records, with at most one chunk in memory. It replaces the records, the
 *       applied index and the membership in one synced batch, so a crash leaves either the old or
 *       the new state. The log is updated afterwards; if a crash prevents that, the log is reset to
 *       begin after the applied index at the next start.
 *   <li>A member's identity is durable before it participates. Initial members derive their ids
 *       from their names, and a joining member is assigned its id once. A removed member never
 *       participates again under the same id.
 *   <li>Every proposal completes exactly once: with its result after it is applied, or with {@link
 *       io.arrowraft.pd.state.NotLeaderException}.
 *   <li>A member reports itself as leader only while its lease is valid. The lease is shorter than
 *       the minimum election timeout.
 *   <li>Messages from other clusters are dropped.
 * </ol>
 *
 * <p>Threading: everything runs on the placement driver's event loop, except that records are
 * written on a separate loop that may block on the disk, snapshots are read on a worker pool, and
 * messages are sent on the transport's loop.
 */
package io.arrowraft.pd.replication;
