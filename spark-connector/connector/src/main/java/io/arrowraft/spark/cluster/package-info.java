/**
 * The driver's interface to a cluster, and the service safe points of a Spark application's
 * queries.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvCluster} adds the catalog, writes and history to the planner's {@code
 *       ReadableCluster}. {@code ConnectedCluster} implements it with a client; tests use a fake.
 *   <li>{@code SparkScanHost} runs the planner's scans in Spark. {@code RunningQueries} and {@code
 *       IdlePlans} protect their timestamps from garbage collection.
 *   <li>{@code ClusterCatalog} runs DDL operations, and starts imports ({@code StagedRows}, {@code
 *       ImportWriter}).
 *   <li>{@code KeyValueSource} reads raw and transactional key-value pairs.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The GC safe point does not pass the timestamp of a running query.
 * </ol>
 *
 * <p>Threading: cluster objects are thread-safe. An import is confined to the thread of its
 * statement or task. Calls block, with a timeout.
 */
package io.arrowraft.spark.cluster;
