/**
 * The production implementation of the RPC interface over gRPC, and the HTTP server.
 *
 * <ol>
 *   <li>Callbacks run on the transport's threads, which neither this package nor a handler may
 *       block.
 *   <li>A disconnected channel reconnects within {@code RECONNECT_INTERVAL} instead of using gRPC's
 *       backoff of up to two minutes, so a restarted store is reachable in under a second.
 *   <li>No client can monopolize an I/O thread, and messages from peers do not queue behind client
 *       requests. Otherwise overload would trigger leader elections. Few client requests are
 *       buffered unread, because the server would end up processing requests that have already
 *       timed out.
 *   <li>HTTP and gRPC share a port transparently. Each HTTP connection is closed after one
 *       response.
 *   <li>Every server reports SERVING through the standard health service while it is bound.
 * </ol>
 */
package io.arrowraft.rpc.grpc;
