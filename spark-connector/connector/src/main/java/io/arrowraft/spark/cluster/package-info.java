/**
 * The driver's interface to a cluster, and the read timestamps and service safe points of queries.
 * The clients themselves are in {@link io.arrowraft.spark.planner.cluster.connection
 * cluster.connection}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvCluster} lists the operations that planning needs. {@code ConnectedCluster}
 *       implements it with a client; tests use a fake.
 *   <li>{@code ScanHost} is what scans need from the process that runs them, usually Spark. The SQL
 *       server can add the {@code UncommittedRows} of a transaction.
 *   <li>{@code QueryTimestamp} is the read timestamp of a query. {@code RunningQueries} and {@code
 *       IdlePlans} protect it from garbage collection.
 *   <li>{@code ClusterCatalog} runs DDL operations, and starts imports ({@code StagedRows}, {@code
 *       ImportWriter}).
 *   <li>{@code RowSizes} estimates sizes from region statistics.
 * </ol>
 *
 * <p>Invariant: the GC safe point does not pass the timestamp of a running query.
 *
 * <p>Threading: cluster objects are thread-safe. An import is confined to the thread of its
 * statement or task. Calls block, with a timeout.
 */
package io.arrowraft.spark.cluster;
