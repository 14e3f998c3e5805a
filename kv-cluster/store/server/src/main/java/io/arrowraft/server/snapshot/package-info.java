/**
 * Raft snapshots of regions. A snapshot is read from one engine snapshot ({@code FrozenRegion}),
 * sent as chunks followed by a checksum seal ({@code OutgoingSnapshot}), staged in the receiver's
 * data engine ({@code IncomingSnapshot}) and installed from there ({@code SnapshotInstaller}). The
 * entry point is {@code SnapshotTransfers}, which also defines the interfaces to the replica.
 *
 * <ol>
 *   <li>Bounds, epoch, applied index and data all come from one engine snapshot (correctness rule
 *       23).
 *   <li>A snapshot is installed only after all its chunks are staged and their checksum matches. A
 *       corrupt snapshot is dropped and requested again (rule 55).
 *   <li>The {@code APPLYING} state is durable before any data changes: it is written in the batch
 *       that removes the replica's old data. The staged chunks are kept until the batch that writes
 *       {@code NORMAL} (rules 19 and 20).
 *   <li>{@code SnapshotRanges} ensures that two overlapping snapshots are never fully staged at the
 *       same time, and that a snapshot overlaps another region of this store only if that region
 *       has been merged into the snapshot's region. Such a covered replica becomes a tombstone in
 *       the {@code APPLYING} batch.
 * </ol>
 *
 * <p>Crash recovery: in the table, "log" is the Raft log engine and everything else is in the data
 * engine. The data engine is synced first, once with {@code APPLYING} and again with {@code
 * NORMAL}. {@code SnapshotCrashTest} covers every row by simulating a power failure after each
 * write, including the writes of the subsequent startup.
 *
 * <table>
 * <caption>Recovery at startup</caption>
 * <tr><th>Time of crash</th><th>State found</th><th>Recovery action</th></tr>
 * <tr><td>while receiving chunks</td><td>chunks; region state unchanged</td>
 * <td>delete the chunks</td></tr>
 * <tr><td>after {@code APPLYING} and the chunks are synced</td>
 * <td>{@code APPLYING}; partial data</td>
 * <td>clear the range and refill it from the chunks</td></tr>
 * <tr><td>as above, and the snapshot covers other replicas</td>
 * <td>{@code APPLYING}; tombstones of the covered replicas, whose logs still exist</td>
 * <td>as above, and remove those logs</td></tr>
 * <tr><td>as above, and the chunks are unreadable</td><td>{@code APPLYING}</td>
 * <td>mark the replica as corrupt, so that it is replaced</td></tr>
 * <tr><td>after {@code NORMAL} is synced, before the log is reset</td>
 * <td>{@code NORMAL} with an applied index outside the log</td>
 * <td>reset the log to the applied index, keeping term and vote</td></tr>
 * <tr><td>after the log is reset</td><td>data and log are consistent</td>
 * <td>none</td></tr>
 * </table>
 *
 * <p>Threading: {@code SnapshotTransfers} is confined to a region loop and {@code SnapshotRanges}
 * to the control loop. A snapshot source is used by one worker task at a time. Staging and
 * installation run on the region's apply loop.
 */
package io.arrowraft.server.snapshot;
