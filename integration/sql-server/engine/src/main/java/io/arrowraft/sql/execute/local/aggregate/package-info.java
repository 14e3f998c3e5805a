/**
 * Grouped aggregation and window functions. Both evaluate Catalyst's aggregate functions through an
 * {@code Accumulator}, so their results are Spark's.
 *
 * <ol>
 *   <li>An aggregation buffers one state per group, and returns groups in the order of their first
 *       rows.
 *   <li>A window operator requires sorted input, and buffers one partition at a time.
 * </ol>
 *
 * <p>Reading order: {@code Accumulator}, {@code GroupByOperator}, {@code WindowOperator}, {@code
 * WindowColumn}, {@code FrameBound}.
 *
 * <p>Threading: confined to the statement's thread.
 */
package io.arrowraft.sql.execute.local.aggregate;
