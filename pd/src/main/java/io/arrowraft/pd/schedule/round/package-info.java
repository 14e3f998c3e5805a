/**
 * Runs schedulers and checkers in periodic rounds, within their operator limits.
 *
 * <p>{@link io.arrowraft.pd.schedule.round.Scheduling} is the only entry point for the rest of the
 * placement driver. It receives heartbeats, runs a round on request, and owns the operators.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The cost of a round does not grow with the number of regions. The patrol checks one batch
 *       per round, starting with regions whose heartbeat indicated a problem.
 *   <li>Repair takes priority over balancing.
 *   <li>A scheduler that found no work backs off for at most {@code IDLE_MAX}.
 *   <li>A store becomes a tombstone automatically when it has been drained, and never earlier.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.schedule.round;
