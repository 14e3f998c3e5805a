package io.arrowraft.raft;

import io.arrowraft.raft.transport.RaftEnvelope;

/**
 * The interface through which an event loop delivers ticks and messages to a Raft group.
 * Implemented by {@link RaftGroup}, or by a wrapper that inspects messages before forwarding them
 * to the group.
 */
public interface GroupMember {
  void tick();

  void receive(RaftEnvelope envelope);

  void reportUnreachable(long peer);

  /**
   * Notifies a hibernating group that a store is unresponsive or has restarted. Groups that never
   * hibernate can ignore it.
   */
  default void suspect(long store) {}
}
