/**
 * Tasks that read the changes of a table. Stores derive the changes from their MVCC versions. Each
 * change becomes one Spark row, or two for an update.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code ChangeTask} describes what a task reads.
 *   <li>{@code TikvChangeReader} fetches {@code ChangePages} from a {@code ChangeSource}.
 *   <li>{@code ChangeRows} converts the changes to Spark rows.
 *   <li>{@code InsertedRows} keeps only the inserts, for a table stream.
 * </ol>
 *
 * <p>Invariant: objects sent to executors contain only bytes, numbers and names.
 *
 * <p>Threading: a reader is confined to its task's thread.
 */
package io.arrowraft.spark.changelog.reader;
