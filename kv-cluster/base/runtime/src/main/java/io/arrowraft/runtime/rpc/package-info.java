/**
 * A transport-independent interface for calls and streams between nodes. The gRPC adapters
 * implement it in production, and the simulator implements it with delay, loss and reordering.
 *
 * <ol>
 *   <li>Every call has an explicit timeout, and always completes with a response or an {@link
 *       io.arrowraft.runtime.rpc.RpcException}.
 *   <li>Messages are immutable and are serialized by a codec. The simulator uses the same codecs,
 *       so a message that cannot be serialized fails there too.
 *   <li>A stream delivers only as many messages as its receiver has requested.
 *   <li>A node sends its cluster ID with each call. Internal services, whose names begin with
 *       {@code arrowraft.}, reject calls with a different or missing cluster ID ({@link
 *       io.arrowraft.runtime.rpc.ClusterIdentity}). Exceptions are listed where the service is
 *       bound.
 *   <li>Each method requires a minimum role ({@link io.arrowraft.runtime.security.RoleTable}).
 *   <li>A protocol feature is required only once every node supports it. The placement driver
 *       tracks the lowest {@link io.arrowraft.runtime.rpc.ProtocolVersion} in the cluster, which
 *       never decreases.
 * </ol>
 *
 * <p>Threading: callbacks may run on any thread and must not block. Components switch to their own
 * loop.
 */
package io.arrowraft.runtime.rpc;
