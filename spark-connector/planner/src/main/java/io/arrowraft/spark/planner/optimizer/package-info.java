/**
 * Rules that run after Catalyst has built the scans. They move work to the stores that the
 * DataSource V2 pushdown interfaces cannot express.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code PushDownRule} pushes down the remaining filters, aggregates and top-N operators.
 *       {@code CatalystExpressions} translates their expressions, and {@code SplitAggregate}
 *       divides an aggregate between the stores and the host.
 *   <li>{@code ExpandedPartials} and {@code SeparateGroupingSets} push {@code GroupingSets} down.
 *       {@code UnionAggregation} and {@code EagerAggregation} push an aggregation through unions
 *       and joins.
 *   <li>{@code HavingPushDown} lets the stores omit complete groups, and {@code FieldPruning} drops
 *       the struct fields that only a pushed filter needed.
 *   <li>{@code VariantExtractionRule} replaces the variants that scans return with the parts that
 *       the query needs.
 *   <li>{@code KeyLineage} traces a join key to the columns of scans that it can filter.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No query result depends on these rules.
 *   <li>Each rule reaches a fixed point, because it is repeated until the plan stops changing.
 * </ol>
 *
 * <p>Threading: rules run on the thread that plans a query and keep no per-query state.
 */
@NullMarked
package io.arrowraft.spark.planner.optimizer;

import org.jspecify.annotations.NullMarked;
