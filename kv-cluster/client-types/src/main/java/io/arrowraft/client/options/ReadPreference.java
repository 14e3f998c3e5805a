package io.arrowraft.client.options;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Selects which replicas serve reads. All replicas return the same result: a non-leader replica
 * first queries the leader for the log index that it must have applied and for conflicting
 * transactions. If a replica rejects a read, the client retries it on the leader.
 *
 * @param replica the replica to try first
 * @param labels the client's location, expressed as store labels such as {@code zone=a}; used by
 *     {@link Replica#NEAREST}
 */
public record ReadPreference(Replica replica, Map<String, String> labels) {
  /** The kinds of replica. */
  public enum Replica {
    /** Always the leader. The read does not depend on any other store. */
    LEADER,
    /** Non-leader replicas, in round-robin order. */
    FOLLOWER,
    /** The replica whose store shares the most labels with the client. The leader wins a tie. */
    NEAREST
  }

  /** Validates the components. */
  public ReadPreference {
    Objects.requireNonNull(replica, "replica");
    labels = new TreeMap<>(labels);
  }

  @Override
  public Map<String, String> labels() {
    return new TreeMap<>(labels);
  }

  /** Returns the preference for reading from leaders, which is the default. */
  public static ReadPreference leader() {
    return new ReadPreference(Replica.LEADER, Map.of());
  }

  /** Returns the preference for spreading reads over the non-leader replicas. */
  public static ReadPreference followers() {
    return new ReadPreference(Replica.FOLLOWER, Map.of());
  }

  /** Returns the preference for the replica whose store best matches the client's labels. */
  public static ReadPreference nearest(Map<String, String> labels) {
    return new ReadPreference(Replica.NEAREST, labels);
  }
}
