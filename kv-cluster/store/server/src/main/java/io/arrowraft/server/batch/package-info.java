/**
 * Implements TiKV's {@code BatchCommands} RPC, which multiplexes many requests on one stream. Each
 * request is dispatched to the corresponding unary method. The entry point is {@code BatchStreams}.
 *
 * <ol>
 *   <li>Requests complete independently, and a stream keeps no state for a completed request.
 *   <li>On shutdown, the store responds to all accepted requests and then closes its streams
 *       gracefully.
 * </ol>
 *
 * <p>Threading: all classes may be called from any thread.
 */
package io.arrowraft.server.batch;
