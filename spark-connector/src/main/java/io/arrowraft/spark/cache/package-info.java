/**
 * Data that Spark has cached of a cluster. Spark plans it when it is declared and after each write,
 * fills it later and in parts, and expects that a plan can be run at any time; but a timestamp can
 * be read only as long as its versions are kept.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All parts of a cache are of one timestamp.
 *   <li>A cache that can no longer be completed is begun anew by the next query ({@link
 *       io.arrowraft.spark.cache.ExpiredCacheRule}).
 *   <li>A statement that has committed does not fail for a cache ({@link
 *       io.arrowraft.spark.cache.RecacheStrategy}).
 * </ol>
 *
 * <p>Threading: all runs on the thread of a query, and keeps nothing of it.
 */
package io.arrowraft.spark.cache;
