/**
 * Workarounds for the bugs and limitations of Catalyst that affect both a Spark application and the
 * SQL server. {@code MistranslationRule} and {@code FilterOrderRule} must run before Spark's
 * pushdown. {@code ConstraintDdlRule} and {@code SparkCreateStatement} complete Spark's DDL.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A rule changes only plans that use the tables of a cluster.
 *   <li>The connector's {@code SparkBugsTest} reproduces each bug and fails when Spark has fixed
 *       it.
 * </ol>
 *
 * <p>Threading: rules run on the thread that plans a query and keep no per-query state.
 */
@NullMarked
package io.arrowraft.spark.planner.workarounds;

import org.jspecify.annotations.NullMarked;
