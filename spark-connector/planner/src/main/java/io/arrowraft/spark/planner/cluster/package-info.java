/**
 * Read access to a cluster, and the interface to the process in which scans run.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code ReadableCluster} lists the operations that planning and scans need. {@code
 *       ConnectedReader} implements it with a shared client, and gives tasks a {@code
 *       StoreBatchSource}.
 *   <li>{@code ScanHost} is the process that runs the scans: a Spark application or the SQL server.
 *       It protects each {@code SnapshotRead} from garbage collection, and can add the {@code
 *       UncommittedRows} of a transaction.
 *   <li>{@code QueryTimestamp} is the read timestamp that the scans of a query share.
 *   <li>{@code RowSizes} estimates sizes from region statistics.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No operation changes the rows or the schema of a table.
 * </ol>
 *
 * <p>Threading: cluster objects are thread-safe. Calls block, with a timeout.
 */
@NullMarked
package io.arrowraft.spark.planner.cluster;

import org.jspecify.annotations.NullMarked;
