/**
 * Implements Spark's write interfaces: appends, overwrites, row-level operations and streaming
 * writes. The transactions are in {@link io.arrowraft.spark.write.transaction write.transaction}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvWriteBuilder} and {@code TikvRowLevelOperation} plan a {@code TikvWrite}. {@code
 *       WriteLayout} requests the distribution and order of its rows.
 *   <li>{@code TikvBatchWrite} begins and commits the transaction on the driver, and {@code
 *       TikvDataWriter} writes the rows of one task.
 *   <li>{@code OverwriteFilter}, {@code ReplacedRows} and {@code TargetReads} implement overwrites.
 *       {@code ReplaceWhere} checks their new rows, and {@code SuppliedColumns} describes a partial
 *       upsert.
 *   <li>{@code TikvStreamingWrite} writes a micro-batch, with {@code StreamColumns} and {@code
 *       StreamUpserts}.
 *   <li>{@code ImportWrite} and {@code ImportDataWriter} load the entire contents of a table under
 *       a new table id.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>One statement or micro-batch is one transaction. Planning a batch write modifies neither
 *       rows nor the schema.
 *   <li>The rows that a statement updates, deletes or overwrites are read at the start timestamp of
 *       its transaction, so no update is lost.
 *   <li>An overwrite deletes exactly the rows for which its entire filter is true.
 *   <li>An overwrite that reads its own table fails if the rows that it replaces were modified
 *       after that read.
 *   <li>An import is atomic too: one transaction assigns the table name to the new table id.
 *   <li>A micro-batch commits together with its batch id, at most once.
 * </ol>
 *
 * <p>Threading: a write is confined to the thread of its statement or stream, and a data writer to
 * its task's thread.
 */
package io.arrowraft.spark.write;
