/**
 * The connector's Catalyst rules and planner strategies. They are registered in two places. {@code
 * TikvSessionExtensions} injects analyzer, normalization and early optimizer rules when a session
 * starts. {@code FinalRules} adds the remaining rules when a catalog is first used, because Spark
 * has no extension point at the end of its optimizer.
 *
 * <p>The subpackages contain the optimization of Spark jobs ({@link
 * io.arrowraft.spark.extensions.optimizer extensions.optimizer}), support for cached tables ({@link
 * io.arrowraft.spark.extensions.cache extensions.cache}), workarounds for Spark bugs ({@link
 * io.arrowraft.spark.extensions.workarounds extensions.workarounds}) and the analysis of writes
 * ({@link io.arrowraft.spark.extensions.write extensions.write}).
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code ReadTimestampRule} assigns the read timestamp of a query. {@code LateSessionRule}
 *       replaces it in a session that started without extensions, and {@code LateSessionCheck}
 *       rejects what such a session cannot run correctly.
 *   <li>{@code TargetReadsRule} lets a write detect concurrent writes to the rows that it has read.
 *   <li>{@code StreamStartRule}, {@code StreamResumeCheck} and {@code ChangeSequenceRule} support
 *       streaming queries.
 *   <li>{@code AnalyzeStrategy} plans {@code ANALYZE TABLE}, and {@code RandomSplitRule} makes
 *       {@code randomSplit} independent of region boundaries.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The read timestamp is assigned before any rule reads from the cluster.
 *   <li>A write never reads its target from Spark's cache.
 *   <li>{@code TargetReadsRule} runs before any rule that replaces a scan by its result.
 * </ol>
 *
 * <p>Threading: rules run on the thread that plans a query and keep no per-query state.
 */
package io.arrowraft.spark.extensions;
