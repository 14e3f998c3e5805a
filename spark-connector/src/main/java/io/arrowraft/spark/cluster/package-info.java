/**
 * The connector's access to a cluster: the {@link io.arrowraft.spark.cluster.TikvCluster}
 * interface, its client-based implementation, and the read timestamps and service safe points of
 * queries.
 *
 * <p>Invariant: the GC safe point does not pass the timestamp of a running query.
 *
 * <p>Threading: all threads of a JVM share one client per cluster. Calls block, with a timeout.
 */
package io.arrowraft.spark.cluster;
