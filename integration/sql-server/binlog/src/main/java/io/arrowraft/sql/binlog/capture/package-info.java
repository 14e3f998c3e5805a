/**
 * Writes the committed changes of the logged databases as MySQL's binlog events.
 *
 * <p>Reading order: {@code BinlogWriter} repeats a {@code CaptureRound}, which merges the versions
 * of the {@code LoggedCatalog} ({@code CatalogEvents}, {@code AlterStatements}) with the sorted
 * {@code RowChanges} ({@code RowFormat}). {@code BinlogAppender} stores the events under the {@code
 * WriterLease}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>EventEncoder become visible in the transaction that advances the checkpoint. That
 *       transaction also writes the lease, so it fails in a server that has lost the lease.
 *   <li>Transactions are ordered by commit timestamp and then by start timestamp. A change of the
 *       catalog follows the rows that have its commit timestamp.
 *   <li>A row is encoded with the schema that precedes it in the log, whichever schema its writer
 *       used.
 *   <li>A change that the log omits has a gap, which is a GTID that no dump passes unless its
 *       consumer has skipped it.
 * </ol>
 *
 * <p>Threading: the writer has one thread.
 */
@NullMarked
package io.arrowraft.sql.binlog.capture;

import org.jspecify.annotations.NullMarked;
