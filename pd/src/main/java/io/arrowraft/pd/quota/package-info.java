/**
 * Quotas on the objects that clients can create in the replicated state.
 *
 * <ol>
 *   <li>Every command that a request causes passes through {@link io.arrowraft.pd.quota.QuotaLog}.
 *       Commands that are proposed but not yet applied count, so concurrent requests cannot exceed
 *       a quota together.
 *   <li>Quotas are checked before a command is proposed, never when it is applied. Members whose
 *       configuration files differ therefore still reach the same state.
 *   <li>A command that adds nothing always passes, so objects can be renewed and removed, and a
 *       quota can be raised, while a quota is exceeded.
 * </ol>
 *
 * <p>Runs on the placement driver's loop.
 */
package io.arrowraft.pd.quota;
