/**
 * Rebuilds a lost placement driver from the stores, and keeps the stores prepared for that
 * (decision record 0045, correctness rule 65).
 *
 * <ol>
 *   <li>Each rebuild starts a new <em>generation</em>. It is durable on the stores before the new
 *       state exists, and each generation allocates ids from its own range.
 *   <li>The timestamp limit never exceeds a <em>ceiling</em> that a store has persisted. A new
 *       generation starts above the ceilings of all stores.
 *   <li>After an interruption, a leader issues timestamps only when a store has confirmed its
 *       generation. A member that learns of a later generation retires permanently.
 *   <li>Every store keeps a recent copy of the settings, the store list and the safe points.
 * </ol>
 *
 * <p>Reading order: {@code AllocationGate} and {@code StateCopyCache} run in a healthy cluster;
 * {@code ClusterSurvey} and {@code RebuildPlan} run in the recovery tool.
 *
 * <p>Threading: the first two are confined to the placement driver's event loop. The others are
 * immutable.
 */
package io.arrowraft.pd.rebuild;
