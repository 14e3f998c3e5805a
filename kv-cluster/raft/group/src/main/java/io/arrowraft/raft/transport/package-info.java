/**
 * Interfaces for communication between the replicas of a group: {@code PeerTransport} for sending,
 * {@code RaftReceiver} for receiving, and the source and sink of a snapshot stream. The {@code
 * grpc} package implements them over the network.
 *
 * <ol>
 *   <li>Messages may be lost. Messages that overflow a queue are dropped and reported to {@code
 *       UnreachablePeerListener}.
 * </ol>
 *
 * <p>Threading: a transport to other stores is thread-safe.
 */
package io.arrowraft.raft.transport;
