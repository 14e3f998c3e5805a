/**
 * Schedulers that balance leaders, replicas and traffic, and those that administrators control:
 * {@code evict}, {@code grant}, {@code shuffle}, {@code scatter} and label-based scheduling.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A balancing move must reduce the difference between two stores. A move that would only
 *       reverse the imbalance is skipped.
 *   <li>For a cooldown period after a balancing move, the new peer is not moved to a third store,
 *       and the region does not return to the source store. Size balancing prefers regions that
 *       have not been moved recently; traffic balancing waits for their cooldown to end.
 *   <li>A move never makes a region's fit to the placement rules worse.
 * </ol>
 *
 * <p>Threading: values and pure functions, used on the placement driver's event loop.
 */
package io.arrowraft.pd.schedule.balance;
