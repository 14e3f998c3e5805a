/**
 * The state machine of a region, which turns committed Raft entries into engine write batches.
 * {@code ApplyPipeline} is the part of a replica that runs on its apply loop. {@code RegionApplier}
 * dispatches the entries and delegates splits and merges to their packages.
 *
 * <ol>
 *   <li>An entry's data, any change to the region state, and the applied index are written in one
 *       batch (correctness rule 14). The batch is not synced: entries lost in a crash are reapplied
 *       from the log, which is compacted only below a durable applied index.
 *   <li>Every command is checked against the region epoch at apply time (rule 15): data commands
 *       against the version, splits and membership changes against both parts of the epoch. A
 *       rejected command changes only the applied index, and every replica rejects it.
 *   <li>The batch of a split is synced (rule 16). So is the batch of a merge and any other batch
 *       that writes a tombstone, because the log is destroyed afterwards.
 *   <li>An entry that affects other replicas on the store (the new regions of a split, the source
 *       of a merge) is not applied until those replicas are quiescent. Later entries of the region
 *       wait behind it.
 *   <li>Files are ingested while the preceding applied index is durable, and are kept until the
 *       index of the ingest entry is durable; see the crash table in {@code IngestApply}. A replica
 *       that is missing a file stops applying and is replaced.
 *   <li>Observers are notified in log order, after the batch is visible.
 * </ol>
 *
 * <p>A replica is destroyed when an entry in its log, the placement driver or a newer replica
 * removes it, or when a snapshot covers its range. One synced batch of the data engine deletes its
 * data and records and writes the tombstone; the log is deleted afterwards. {@code
 * DestroyCrashTest} covers each row of the following table by simulating a power failure after each
 * write.
 *
 * <table>
 * <caption>Recovery from a crash while a replica is destroyed</caption>
 * <tr><th>Crash point</th><th>Data</th><th>Log</th><th>Recovery</th></tr>
 * <tr><td>before the batch</td><td>the replica</td><td>present</td>
 * <td>the removal entry is reapplied, the placement driver is queried again, or the
 * newer replica resends its message</td></tr>
 * <tr><td>before the batch, for a replica created by a message</td><td>none</td>
 * <td>hard state, no entries</td>
 * <td>the next message re-creates the replica, which keeps its vote</td></tr>
 * <tr><td>after the batch</td><td>tombstone</td><td>present</td>
 * <td>the log is deleted before any replica starts</td></tr>
 * <tr><td>after the log is deleted</td><td>tombstone</td><td>absent</td>
 * <td>none needed</td></tr>
 * </table>
 *
 * <p>Threading: a {@link io.arrowraft.server.apply.RegionApplier} is confined to one apply loop,
 * which also publishes its events. Results are passed to the region's event loop as immutable
 * values.
 */
package io.arrowraft.server.apply;
