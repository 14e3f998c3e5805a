/**
 * Interfaces and shared inputs for scheduling decisions.
 *
 * <p>A {@link io.arrowraft.pd.schedule.Scheduler} examines a {@link
 * io.arrowraft.pd.schedule.ClusterView} and proposes operators. A {@link
 * io.arrowraft.pd.schedule.Checker} does the same for one region at a time. Schedulers are in the
 * {@code balance} package and checkers in {@code check}; {@code round} runs both.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A decision depends only on the view, which also supplies all random numbers.
 *   <li>No decision scans all regions: stores have indexes, regions are sampled at random, and
 *       patrols proceed in batches. A search that examines every store for each region stops when
 *       its budget is used up, and resumes in the next round.
 *   <li>The effects of running operators are counted as already applied, so that successive rounds
 *       do not overshoot.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.schedule;
