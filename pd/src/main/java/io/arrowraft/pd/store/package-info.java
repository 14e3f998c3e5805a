/**
 * The current status of the cluster's stores, combining their replicated records with their latest
 * heartbeats.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A store that has sent no heartbeat to the current leader is treated as last seen when the
 *       leadership began, so that a new leader does not consider all stores down.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.store;
