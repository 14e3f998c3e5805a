/**
 * Online schema changes. A job moves a schema through the states defined by F1 (Rae et al.,
 * "Online, Asynchronous Schema Change in F1", VLDB 2013).
 *
 * <ol>
 *   <li>A job is a record stored in the cluster. Each step is one transaction that reads and writes
 *       both the job record and the schema. If two clients run the same job, only one of them can
 *       commit a given step, and any client can resume an abandoned job from its recorded state.
 *   <li>The ownership lease in the record only avoids duplicate work. Correctness does not depend
 *       on it.
 *   <li>Each step first waits for the fence of the previous step: the placement driver's time must
 *       be past the end of every lease that is still held on the earlier schema, and all earlier
 *       locks in the table's key range must be resolved. After that, no transaction can commit with
 *       the schema from before that step.
 *   <li>An index is backfilled from several ranges of rows (parts) in parallel. Each batch is a
 *       transaction that locks the rows it reads and updates its part's progress record. If a row
 *       changes concurrently, the batch fails and is retried. When the job leaves the backfill
 *       phase, it deletes all progress records, which makes any in-flight batch fail.
 *   <li>The step that drops a table or index also records its key range for reclamation. Once the
 *       GC safe point has passed the end of the last lease that an earlier writer can hold, the
 *       range is destroyed directly at the stores, bypassing transactions. This is safe because
 *       reads below the safe point are rejected and no transaction can acquire a lock in the range.
 *       The record tracks progress, so any client can resume the deletion. Keys that belong to a
 *       current table schema are never destroyed.
 *   <li>A job that fails or is cancelled rolls back through the same states in reverse. Readers see
 *       none of its actions until all of them have succeeded.
 * </ol>
 *
 * <p>Reading order: {@code TableRecords} (the only writer of table records), {@code SchemaChange},
 * {@code Job}, {@code JobStep} (a pure function that computes the next step), {@code JobRunner},
 * {@code JobWork}, {@code ParallelBackfill}, {@code SchemaChanges}.
 *
 * <p>Threading: {@code SchemaChanges} and {@code SchemaJob} are thread-safe.
 */
package io.arrowraft.catalog.change;
