package io.arrowraft.client.options;

/**
 * Selects which replicas serve reads. All replicas return the same result: a non-leader replica
 * first queries the leader for the log index that it must have applied and for conflicting
 * transactions. If a replica rejects a read, the client retries it on the leader.
 */
public enum ReadPreference {
  /** Always the leader. The read does not depend on any other store. */
  LEADER,
  /** Non-leader replicas, in round-robin order. */
  FOLLOWER,
  /** A replica in the client's zone, preferably the leader. Without one, the leader. */
  NEAREST
}
