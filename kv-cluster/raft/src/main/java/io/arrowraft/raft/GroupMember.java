package io.arrowraft.raft;

import io.arrowraft.raft.transport.RaftEnvelope;

/**
 * The interface through which a loop drives a group. Implemented by {@link RaftGroup}, or by an
 * owner that inspects messages before forwarding them.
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
