/**
 * Support for Spark's cache of cluster data. Spark plans a cache when it is declared and after each
 * write, then materializes it lazily, partition by partition. It assumes that a plan can run at any
 * time, but a timestamp is readable only until its versions are garbage collected.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code CacheExpiry} detects caches that can no longer be completed, and {@code
 *       ExpiredCacheRule} refreshes them.
 *   <li>{@code RecacheStrategy} and {@code Recache} refresh caches after a write.
 *   <li>{@code Uncache} removes the caches that Spark does not invalidate itself.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All partitions of a cache are read at the same timestamp.
 *   <li>The next query rebuilds a cache that can no longer be completed.
 *   <li>A failed cache refresh does not fail a committed statement.
 * </ol>
 *
 * <p>Threading: everything runs on the query's thread and keeps no per-query state.
 */
package io.arrowraft.spark.extensions.cache;
