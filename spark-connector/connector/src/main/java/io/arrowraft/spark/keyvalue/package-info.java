/**
 * Scans of the views {@code system.raw_kv} and {@code system.txn_kv}, which return keys and values
 * as bytes. They use the client's key-value scans, with one task per region.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code KeyValueScanBuilder} derives key ranges from filters ({@code KeyPredicates}).
 *   <li>{@code KeyValueScan} plans the tasks, and {@code KeyValueReader} reads their pairs page by
 *       page.
 * </ol>
 *
 * <p>Invariant: Spark evaluates every filter, so a key range may be wider than its filter but never
 * narrower.
 *
 * <p>Threading: a builder is confined to the planning thread and a reader to its task's thread.
 */
package io.arrowraft.spark.keyvalue;
