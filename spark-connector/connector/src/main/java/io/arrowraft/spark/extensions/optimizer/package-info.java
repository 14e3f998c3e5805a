/**
 * Rules that run at the end of Spark's optimizer, when scans are built and have a read timestamp.
 * They move work to the stores that the DataSource V2 pushdown interfaces cannot express.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code PushDownRule} pushes down the remaining filters, aggregates and top-N operators.
 *       {@code CatalystExpressions} translates their expressions, and {@code SplitAggregate}
 *       divides an aggregate between the stores and Spark. {@code FieldPruning} drops the struct
 *       fields that only a pushed filter needed.
 *   <li>{@code VariantExtractionRule} replaces the variants that scans return with the parts that
 *       Spark needs.
 *   <li>{@code MergeSubqueriesRule} lets scalar subqueries over the same rows share a scan. {@code
 *       EagerAggregationRule} pushes partial aggregates below joins.
 *   <li>{@code JoinKeysRule} filters one side of a join by the keys of the other, using {@code
 *       KeyLineage} and {@code KeyTransfer}. {@code NestedPruningRule} keeps such filters from
 *       growing the plan exponentially.
 *   <li>{@code HavingPushDown} lets the stores omit complete groups. {@code AlignedRangesRule}
 *       removes the shuffle from joins and aggregations on a prefix of the primary key.
 *   <li>{@code ChunkHeaderAggregateRule} computes {@code count}, {@code min} and {@code max} from
 *       column chunk headers, without a Spark job.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No query result depends on these rules.
 *   <li>Each rule reaches a fixed point, because Spark repeats it until the plan stops changing.
 *   <li>The copies of a subplan whose exchange Spark reuses stay equal ({@code SharedSubplans}).
 * </ol>
 *
 * <p>Threading: rules run on the thread that plans a query and keep no per-query state.
 */
package io.arrowraft.spark.extensions.optimizer;
