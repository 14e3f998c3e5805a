package io.arrowraft.raft;

import io.arrowraft.raft.core.Membership;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A cluster of in-memory stores that share one manual clock. */
final class RaftTestCluster {
  private final FakeLoop.Schedule schedule = new FakeLoop.Schedule();
  private final RaftTestNetwork network = new RaftTestNetwork(schedule.newLoop("wire"));
  private final TreeMap<Long, RaftTestStore> stores = new TreeMap<>();

  RaftTestCluster(int storeCount, int loops) {
    for (long id = 1; id <= storeCount; id++) {
      stores.put(id, new RaftTestStore(id, loops, schedule, network));
    }
  }

  RaftTestStore store(long id) {
    return stores.get(id);
  }

  RaftTestNetwork network() {
    return network;
  }

  void bootstrap(long groupId, long... members) {
    for (long member : members) {
      stores.get(member).bootstrap(groupId, Membership.ofVoters(members));
    }
  }

  void advance(Duration duration) {
    schedule.advance(duration);
  }

  void runQueued() {
    schedule.runQueued();
  }

  long nanos() {
    return schedule.nanos();
  }

  /** Advances the clock until the condition holds, for at most ten simulated seconds. */
  void await(String description, BooleanSupplier condition) {
    for (int i = 0; i < 2_000; i++) {
      if (condition.getAsBoolean()) {
        return;
      }
      advance(Duration.ofMillis(5));
    }
    throw new AssertionError("Timed out after ten seconds waiting for: " + description);
  }

  RaftTestStore leaderOf(long groupId) {
    await("a leader of group " + groupId, () -> findLeader(groupId).isPresent());
    return findLeader(groupId).orElseThrow();
  }

  private Optional<RaftTestStore> findLeader(long groupId) {
    long newest = 0;
    RaftTestStore found = null;
    for (RaftTestStore store : stores.values()) {
      if (store.has(groupId)) {
        GroupRole role = store.group(groupId).role();
        if (role.isLeader() && role.term() > newest) {
          newest = role.term();
          found = store;
        }
      }
    }
    return Optional.ofNullable(found);
  }
}
