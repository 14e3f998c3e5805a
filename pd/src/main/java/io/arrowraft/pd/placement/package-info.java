/**
 * Placement rules, which determine the stores and roles of a region's replicas.
 *
 * <p>A {@link io.arrowraft.pd.placement.Rule} requires a number of replicas with one role for a key
 * range. The replicas must be on stores whose labels satisfy the rule's constraints, and are spread
 * across the values of its location labels. {@link io.arrowraft.pd.placement.PlacementRules}
 * determines which rules apply to a region, and where regions must be split at rule boundaries. A
 * {@link io.arrowraft.pd.placement.RegionFit} is the best assignment of a region's current peers to
 * the rules; its unmet requirements are the remaining scheduling work.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>For every key, the rules require at least one voter and at most one leader.
 *   <li>All classes are immutable values, and a fit depends only on its arguments.
 * </ol>
 */
package io.arrowraft.pd.placement;
