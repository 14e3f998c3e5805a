/**
 * Statistics of tables as values: what {@code ANALYZE} finds, the bytes in which a cluster keeps
 * it, and the selectivity of filters that follows from it.
 *
 * <p>Invariant: statistics decide how a query runs, never what it answers.
 *
 * <p>Threading: everything is immutable.
 */
package io.arrowraft.spark.statistics;
