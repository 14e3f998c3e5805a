/**
 * Region heartbeats to the placement driver, and the operator steps that it returns. {@code
 * RegionHeartbeater} owns the stream, {@code RegionHeartbeatBuilder} builds a leader's heartbeat,
 * and {@code HeartbeatResponseHandler} executes operator steps. The store heartbeat is sent by the
 * {@code store} package, using {@code StoreStatistics}.
 *
 * <ol>
 *   <li>Only leaders send heartbeats. Every leader sends one whenever the stream is reopened
 *       (correctness rule 53).
 *   <li>An operator step that is stale or cannot run now is dropped, because the placement driver
 *       resends it for as long as it is needed. This package therefore has no durable state.
 * </ol>
 *
 * <p>Threading: the stream may be used from any thread. Heartbeats are built and operator steps are
 * executed on the region's event loop.
 */
package io.arrowraft.server.heartbeat;
