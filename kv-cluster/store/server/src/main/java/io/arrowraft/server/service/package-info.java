/**
 * Implements TiKV's client protocol on the RPC port. It parses requests, dispatches them to {@code
 * txn}, {@code raw}, {@code coprocessor} and {@code region}, and builds the responses.
 *
 * <p>The entry point is {@link io.arrowraft.server.service.StoreServices}, which wires the
 * components together. {@code TikvService} maps each method to the class that handles it.
 *
 * <ol>
 *   <li>A request is validated in this order: its content (API version, sizes, and timestamps that
 *       the placement driver could have issued); its region (leadership and then epoch, checked by
 *       {@link io.arrowraft.server.region.RegionStore}); and whether its keys are within the
 *       region.
 *   <li>{@code RequestResponder} is the only place that converts failures to the protocol: a region
 *       error, a key error, an error string, or a gRPC status if no response field fits. Clients
 *       never need to parse a message to handle an error.
 *   <li>A read advances the maximum read timestamp and checks the memory locks before it takes its
 *       snapshot.
 *   <li>A response is never truncated because of its size. The request is rejected with an error
 *       that states the limit. For a scan, the region is split instead, so that the retry succeeds
 *       ({@code LargeScans}).
 *   <li>Resolution of a transaction's locks continues after the caller disconnects, and a retry
 *       waits for the same operation ({@code RegionLockResolver}).
 *   <li>Handlers run on the transport's threads and never block.
 * </ol>
 *
 * <p>Threading: all classes may be called from any thread.
 */
package io.arrowraft.server.service;
