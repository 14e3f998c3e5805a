/**
 * Cost-based selection of a scan's access path: table scan, covering index scan, or index scan with
 * row lookups.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code AccessPlanner} chooses an {@code AccessPath}, using the row counts of {@code
 *       ScanEstimates}.
 *   <li>{@code IndexAccess} and {@code IndexPlans} convert the scan to a scan of the chosen index.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every path evaluates the scan's entire plan, so the choice does not affect the result.
 *   <li>An index is read only if it is public in the schema at the read timestamp.
 *   <li>A scan for a few values of a unique key is estimated without a request to the cluster.
 * </ol>
 *
 * <p>Threading: paths are immutable and estimates are thread-safe.
 */
@NullMarked
package io.arrowraft.spark.planner.access;

import org.jspecify.annotations.NullMarked;
