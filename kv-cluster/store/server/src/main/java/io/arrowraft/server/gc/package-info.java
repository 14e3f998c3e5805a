/**
 * Garbage collection (GC) on a store: resolves the locks of old transactions and removes versions
 * that can no longer be read.
 *
 * <p>{@link io.arrowraft.server.gc.GcWorker} periodically polls the placement driver for three
 * timestamps: the <em>target</em> up to which locks must be resolved, the <em>safe point</em> below
 * which no reads occur, and the <em>collectable</em> timestamp up to which versions may be removed.
 * Each region's leader does the work for that region.
 *
 * <ol>
 *   <li>A region is reported as resolved up to T after three steps, in order: {@code max_ts} is
 *       raised to T; no memory lock at or below T remains; and every lock at or below T in a
 *       subsequently confirmed snapshot is resolved. From then on, no transaction can commit in the
 *       region at or below T: an async commit timestamp is greater than {@code max_ts} (rule 40),
 *       and a regular commit gets its timestamp after its last prewrite. The report therefore stays
 *       valid across leader changes.
 *   <li>A lock is resolved according to the status of its transaction. The status comes from the
 *       primary via {@code CheckTxnStatus}, as it does for a client, or from the secondaries for
 *       async commit (rule 39). A live transaction is not aborted until it is older than the
 *       placement driver's {@code gc-max-wait-time}; until then, it holds the report just below its
 *       start timestamp.
 *   <li>Pessimistic locks of finished transactions are removed without writing a record (rule 44).
 *   <li>Versions are removed by Raft commands that list each record, so all replicas stay identical
 *       (rule 25). Each command carries the safe point. A store that applies the command keeps that
 *       safe point from then on, including across restarts and even if it has not received it from
 *       the placement driver. The same applies to a store that receives a snapshot.
 *   <li>A transaction that started at or below the safe point cannot acquire new locks, because its
 *       rollback records and the records it would conflict with may have been removed.
 *   <li>A region is collected when its potential garbage reaches a tenth of its versions. The
 *       garbage count is maintained at apply time, replicated, and corrected by the last command of
 *       a GC pass.
 *   <li>GC never waits for long or runs at full speed. Calls have deadlines and failures back off.
 *       Removal pauses for as long as it has worked, and also while the engine is overloaded.
 * </ol>
 *
 * <p>Threading: the state of {@code GcWorker} is confined to the {@code gc} event loop. Snapshots
 * are read on the {@code gc-read} pool. See decision record 0007.
 */
package io.arrowraft.server.gc;
