/**
 * The cluster clients of a JVM, and the services that use them directly.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code SharedClients} creates and caches the clients.
 *   <li>{@code ClusterStatistics} provides row counts and table statistics; {@code
 *       CachingClusterStatistics} implements it, and {@code BackgroundAnalysis} keeps the
 *       statistics current. {@code RangeSizes} looks up regions and their sizes.
 * </ol>
 *
 * <p>Invariant: a client is never serialized. An object that is sent to executors contains the
 * location of its cluster and obtains a client there.
 *
 * <p>Threading: all threads of a JVM share one client per cluster.
 */
@NullMarked
package io.arrowraft.spark.planner.cluster.connection;

import org.jspecify.annotations.NullMarked;
