package io.arrowraft.raft.transport;

/**
 * Callback through which a transport reports that a group's messages to a peer are being lost.
 * Called from any thread.
 */
@FunctionalInterface
public interface UnreachablePeerListener {
  void unreachable(long groupId, long peer);
}
