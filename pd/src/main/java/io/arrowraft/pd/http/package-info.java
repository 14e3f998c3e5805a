/**
 * Serves the placement driver's administrative HTTP API on its client port: {@code /pd/api/v1} with
 * PD-compatible paths and field names, {@code /health} and {@code /metrics}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The placement driver's event loop only reads and copies state. JSON is serialised on a
 *       separate pool, and requests are rejected with 503 when that pool is full.
 *   <li>A follower that handles a leader-only request locally rejects it with 503. Every member
 *       serves members, health, version and metrics.
 *   <li>Lists are limited in length unless the caller disables the limit. {@code count} gives the
 *       total number of items.
 *   <li>Region sizes are in MiB, as in PD. A quantity with a unit is a string.
 * </ol>
 *
 * <p>Threading: requests may arrive on any thread; see the first invariant.
 */
package io.arrowraft.pd.http;
