/**
 * Request batching over one stream per store. Requests that a client sends to the same store at
 * about the same time are combined into one message, and so are the store's responses.
 *
 * <ol>
 *   <li>The batching layer sits between the callers and the transport and implements the
 *       transport's interface. A batched call has the same outcome as a unary call and keeps its
 *       own deadline.
 *   <li>A request is never delayed to fill a batch. It is sent in the next iteration of the event
 *       loop, together with any other queued requests, as soon as the stream is writable.
 *   <li>If a stream breaks, unsent requests fail as unreached and can be retried on another store;
 *       the outcome of sent requests is unknown. If a store closes the stream gracefully, it has
 *       not executed any request that it has not responded to.
 *   <li>Unary calls are used for large requests, for methods with large responses, for stores that
 *       do not support batching, and for errors that need a gRPC status.
 * </ol>
 *
 * <p>Reading order: {@code BatchedRpcClient}, {@code BatchLane}, {@code BatchStream}.
 *
 * <p>Threading: {@code BatchedRpcClient} is thread-safe. All other classes are confined to the
 * client's event loop.
 */
package io.arrowraft.kv.batch;
