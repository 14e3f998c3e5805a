/**
 * Request, response and handler types for the HTTP API for operators, independent of sockets.
 * {@code io.arrowraft.rpc.grpc} contains the server.
 *
 * <ol>
 *   <li>A handler never blocks the calling thread.
 *   <li>Every response has a status code that scripts can rely on, and every error message explains
 *       what to do.
 *   <li>Requests and responses are fully buffered in memory. The server limits the size of
 *       requests, and handlers limit the size of their responses.
 * </ol>
 *
 * <p>Threading: handlers may be called from any thread and may complete their responses on any
 * thread.
 */
package io.arrowraft.rpc.http;
