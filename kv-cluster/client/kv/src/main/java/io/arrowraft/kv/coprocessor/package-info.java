/**
 * Client side of coprocessor requests: maps key ranges to regions, opens one stream per region, and
 * recovers from interruptions. Plans and results are opaque bytes in this package.
 *
 * <ol>
 *   <li>Ranges use unencoded keys. Each {@link io.arrowraft.kv.coprocessor.RegionRanges} holds
 *       ascending ranges within one region.
 *   <li>A stream is a single attempt on a single region. It never retries automatically, because
 *       the receiver has already consumed part of the result. The receiver tracks its progress and
 *       requests the remainder.
 *   <li>{@link io.arrowraft.kv.coprocessor.CoprocessorCalls#recover} decides whether and how to
 *       retry: a region error refreshes the routes, a lock is resolved or its minimum commit
 *       timestamp is pushed, and a request to an unreachable store is retried on another store.
 *   <li>A receiver gets only as many responses as it has requested.
 * </ol>
 *
 * <p>Threading: methods may be called from any thread. Receivers are called on the transport's
 * threads.
 */
package io.arrowraft.kv.coprocessor;
