/**
 * {@code ANALYZE TABLE}, as a statement and as a procedure: queries of Spark's that gather a
 * table's statistics.
 *
 * <p>Invariant: all queries of one analysis read at one timestamp, and the driver holds a sample of
 * bounded size.
 *
 * <p>Threading: on the thread that runs the statement.
 */
package io.arrowraft.spark.analyze;
