/**
 * Builds and executes operators, which change the peers, leader or boundaries of a region.
 *
 * <p>An {@link io.arrowraft.pd.operator.Operator} is a short list of {@link
 * io.arrowraft.pd.operator.Step steps} for one region. An {@link
 * io.arrowraft.pd.operator.OperatorBuilder} derives it from the current and the desired peers. The
 * {@link io.arrowraft.pd.operator.OperatorController} runs operators: it sends the current step's
 * command to the region leader in the heartbeat response, and resends it until a heartbeat shows
 * that the step is complete.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>At most one operator runs per region. Only an operator of higher priority can replace it.
 *   <li>A new peer is added before the peer it replaces is removed. It starts as a learner and is
 *       promoted only when the leader reports that it has caught up.
 *   <li>The promotions and demotions of an operator are applied in one joint consensus step, so an
 *       odd number of voters never becomes even in between.
 *   <li>The leader is never removed or demoted; leadership is transferred first.
 *   <li>Every operator terminates by success, timeout, cancellation or replacement. It is cancelled
 *       immediately if a step becomes impossible.
 *   <li>The two operators of a merge start and finish together.
 *   <li>Losing all operators is harmless, because schedulers decide from the current state of the
 *       regions.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop. All classes except {@link
 * io.arrowraft.pd.operator.OperatorController} and {@link io.arrowraft.pd.operator.StoreLimiter}
 * are value types.
 */
package io.arrowraft.pd.operator;
