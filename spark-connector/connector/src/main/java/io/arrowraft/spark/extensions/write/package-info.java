/**
 * Analyzer rules for the write options that affect how a query's columns are matched to a table:
 * {@code mergeSchema}, {@code overwriteSchema} and {@code upsert}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code DeferTargetRule} hides the target behind a {@code PendingTarget}, which keeps Spark
 *       from matching the columns.
 *   <li>{@code PlanTargetRule} gives the target the columns that the write will have.
 *   <li>{@code RestoreTargetRule} removes the stand-in.
 *   <li>{@code MergeStarRules} lets the source of a {@code MERGE} omit generated columns.
 *   <li>{@code RowCounts} adds a result to row-level operations.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No rule alters a table. A merged schema is a preview until the write runs.
 *   <li>Spark itself resolves the written columns, with its usual casts, defaults and errors.
 * </ol>
 *
 * <p>Threading: the rules have no mutable state.
 */
package io.arrowraft.spark.extensions.write;
