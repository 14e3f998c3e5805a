/**
 * The HTTP endpoints on a store's status address: {@code /metrics} for Prometheus, {@code /status},
 * {@code /config}, which uses TiKV's setting names, and {@code /regions}.
 *
 * <ol>
 *   <li>The HTTP server starts before the store serves requests and stops after it. Requests for
 *       information that is not available yet receive 503.
 *   <li>Requests run on a dedicated pool and receive 503 when it is full, so they cannot slow down
 *       data requests.
 *   <li>A settings change is validated as a whole before any of it takes effect, and is persisted
 *       before it is acknowledged.
 *   <li>No metric has a region or a key as a label.
 * </ol>
 *
 * <p>Threading: all classes may be called from any thread.
 */
package io.arrowraft.server.status;
