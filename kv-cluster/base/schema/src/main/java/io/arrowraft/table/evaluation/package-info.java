/**
 * Evaluates the expressions that a schema stores. {@link io.arrowraft.table.evaluation.RowRules} is
 * the entry point, and every writer of a table uses it.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An expression returns the same value as in Spark SQL in ANSI mode, and fails where Spark
 *       fails. There are two exceptions: Spark rounds a negated decimal to 34 digits, and before
 *       Java 19 it can give a double more decimal digits than necessary. Where Spark versions
 *       differ, the newest one applies.
 *   <li>The time and random numbers come only from a {@link
 *       io.arrowraft.table.evaluation.WriteContext}. No default locale or time zone is used. The
 *       rules of a named time zone come from the writer's JDK.
 *   <li>Evaluation is bounded: regular expressions have a step limit, and strings a length limit.
 * </ol>
 *
 * <p>Threading: compiled expressions are immutable and thread-safe.
 */
package io.arrowraft.table.evaluation;
