/**
 * Request routing: finds the region that contains a key and the replica that serves it, and
 * recovers when the cached route is stale.
 *
 * <ol>
 *   <li>Regions are looked up by region key, which is memcomparable-encoded for transactional data
 *       and unencoded for raw data. Requests carry unencoded keys.
 *   <li>A region error means that the request had no effect. Depending on the error type, the
 *       client tries another replica, backs off, or refreshes the routes ({@link
 *       io.arrowraft.kv.region.RegionOutcome.Moved}), after which the caller regroups its keys by
 *       region.
 *   <li>A lost response is recorded in the request's {@link io.arrowraft.kv.retry.Backoff}. Write
 *       operations check this before they report a failure.
 *   <li>If a store fails to respond to many consecutive requests, its circuit breaker opens ({@code
 *       StoreBreakers}), and requests to it temporarily fail as unreached.
 *   <li>The region cache has a size limit. Concurrent lookups of the same key share one request.
 * </ol>
 *
 * <p>Reading order: {@code RetryingPdCalls}, {@code Region}, {@code RegionCache}, {@code
 * RegionRequestSender}, {@code RegionCalls}.
 *
 * <p>Threading: all state is confined to the client's event loop, and all futures complete on it.
 */
package io.arrowraft.kv.region;
