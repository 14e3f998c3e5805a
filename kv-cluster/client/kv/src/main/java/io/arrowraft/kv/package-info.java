/**
 * The asynchronous key-value client, on which the table layer is built. It knows nothing about
 * tables. It is not a supported API, and may change in any release.
 *
 * <p>The entry point is {@link io.arrowraft.kv.KvClient}. The APIs are in {@code raw}, {@code txn},
 * {@code bulk} and {@code coprocessor}. They are built on {@code region} (routing and retries) and
 * {@code retry} (backoff and deadlines).
 *
 * <ol>
 *   <li>All operations are asynchronous. Use {@link io.arrowraft.kv.KvClient#await} to block; it
 *       always has a timeout.
 *   <li>All state is confined to the client's event loop. Only {@code GrpcClients} creates threads
 *       and sockets.
 *   <li>Every failure is an {@link io.arrowraft.client.error.ArrowraftException}.
 * </ol>
 *
 * <p>Threading: the client is thread-safe. Futures complete on the client's event loop, so their
 * callbacks must not block.
 */
package io.arrowraft.kv;
