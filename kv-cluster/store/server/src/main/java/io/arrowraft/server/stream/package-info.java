/**
 * Change streams, which deliver the entries that a replica applies to consumers that read at their
 * own pace.
 *
 * <pre>
 * Snapshot(17)  Applied(18)  Resolved(400)  Split(19)  LeaderChanged  Applied(20)  ...  Ended
 * </pre>
 *
 * <ol>
 *   <li>Each log entry produces one event, in order, without gaps or duplicates. If entries are
 *       unavailable, a snapshot replaces them.
 *   <li>Apply never waits for a consumer. Events that do not fit in a stream's buffer are dropped,
 *       and are read from the Raft log when the consumer reaches them.
 *   <li>The log is retained for open streams and checkpoints, up to the same limit as for a
 *       follower.
 *   <li>Entries are read from the log only if it contains the last applied entry with a matching
 *       term. This guarantees that the preceding entries are the ones that were applied.
 *   <li>After a resolved timestamp is emitted, no transaction commits in that range at or below it
 *       (correctness rule 48). Imports and range deletions are not transactions.
 * </ol>
 *
 * <p>Threading: this package has no threads. Apply loops fill the buffers, and the polling thread
 * does all reading, including disk reads. For the rationale, see decision record 0005.
 */
package io.arrowraft.server.stream;
