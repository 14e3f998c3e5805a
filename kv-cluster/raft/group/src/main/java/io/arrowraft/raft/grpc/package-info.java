/**
 * Transports Raft messages between stores over the RPC interface of {@code runtime}, which is gRPC
 * in production and the simulated network in the simulator.
 *
 * <ol>
 *   <li>All groups share one stream per direction and pair of stores. Queued messages are sent as
 *       one batch.
 *   <li>Sending never blocks. Messages that overflow the queue, or are queued when a stream breaks,
 *       are dropped, and the affected groups are notified.
 *   <li>A store rejects a stream addressed to another store ID, because network addresses can be
 *       reused but IDs cannot.
 *   <li>A snapshot message is delivered only after all its contents have arrived with valid
 *       checksums.
 * </ol>
 *
 * <p>Threading: {@link io.arrowraft.raft.grpc.RpcPeerTransport} has a dedicated loop and may be
 * called from any thread. The service runs on the transport's threads and calls the receiver, which
 * must not block.
 */
package io.arrowraft.raft.grpc;
