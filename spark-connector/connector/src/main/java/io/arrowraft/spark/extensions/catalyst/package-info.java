/**
 * Utilities that the connector's rules and strategies use to manipulate Catalyst plans from Java.
 * {@code Trees} traverses and copies nodes; {@code DynamicPruningFilters} finds and removes dynamic
 * pruning filters.
 *
 * <p>Threading: no class keeps per-query state.
 */
package io.arrowraft.spark.extensions.catalyst;
