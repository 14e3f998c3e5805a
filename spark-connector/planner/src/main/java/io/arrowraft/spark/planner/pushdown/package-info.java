/**
 * Translates Spark's connector expressions, predicates and aggregations into coprocessor plans. An
 * operation that cannot be translated raises {@code NotPushableException}, whose message appears in
 * {@code EXPLAIN}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvExpressions} translates an expression, with {@code FunctionCallTranslator},
 *       {@code Casts} and {@code OverflowAnalysis}.
 *   <li>{@code TikvFilters}, {@code TikvAggregates}, {@code TikvOrder} and {@code TikvSample}
 *       translate the operators.
 *   <li>{@code TikvKeyRanges} derives key ranges from filters, with {@code ValueRanges}.
 *   <li>{@code ScanPlan} assembles the plan that the stores run. {@code NestedColumns} supplies the
 *       paths of the struct fields that it reads.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A translated expression returns exactly Spark's result under the session's ANSI mode, time
 *       zone and decimal settings. Spark evaluates all other expressions.
 *   <li>A pushed filter cannot fail on any row, so the stores may evaluate filters in any order.
 *       The exception is a cast of a variant below an aggregation or top-N. It runs last, and only
 *       if Spark evaluates no filter.
 *   <li>A partial aggregate has the type that Spark's final aggregate reads, so no cast can lose
 *       data.
 *   <li>Aggregates are pushed down partially, never completely, because a group may span regions.
 * </ol>
 *
 * <p>Threading: immutable values and pure functions.
 */
@NullMarked
package io.arrowraft.spark.planner.pushdown;

import org.jspecify.annotations.NullMarked;
