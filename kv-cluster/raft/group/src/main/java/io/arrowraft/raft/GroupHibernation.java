package io.arrowraft.raft;

import io.arrowraft.raft.core.RaftNode;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Decides when a group hibernates and tracks how long it has been hibernating. Confined to the
 * group's loop.
 */
final class GroupHibernation {
  private final RaftNode node;
  private final TimeSource time;
  private final long tickNanos;
  private final int idleTicksMax;
  private final Consumer<Boolean> listener;
  private long committedSeen;
  private int idleTicks;
  private boolean hibernating;
  private long sinceNanos;

  /**
   * Creates the hibernation tracker of one group.
   *
   * @param listener notified whenever hibernation starts or ends
   */
  GroupHibernation(
      RaftNode node, TimeSource time, RaftGroupConfig config, Consumer<Boolean> listener) {
    this.node = node;
    this.time = time;
    this.tickNanos = config.tickInterval().toNanos();
    this.idleTicksMax = config.hibernateAfterTicks();
    this.listener = listener;
  }

  /**
   * Counts idle ticks and starts hibernation once the threshold is reached.
   *
   * @param busy whether a request arrived since the last tick or is still in progress
   * @return true if the group started hibernating, in which case the tick is skipped
   */
  boolean onTick(boolean busy) {
    if (idleTicksMax == 0) {
      return false;
    }
    long committed = node.committed();
    if (busy || committed != committedSeen) {
      committedSeen = committed;
      idleTicks = 0;
      return false;
    }
    idleTicks++;
    return idleTicks >= idleTicksMax && node.hibernate();
  }

  /**
   * Checks whether the node has entered or left hibernation, and notifies the listener if so.
   *
   * @param busy whether work that depends on ticks is in progress, in which case the node is woken
   */
  void observe(boolean busy) {
    if (busy && node.isHibernating()) {
      node.wake();
    }
    if (node.isHibernating() == hibernating) {
      return;
    }
    hibernating = node.isHibernating();
    sinceNanos = time.nanos();
    idleTicks = 0;
    listener.accept(hibernating);
  }

  /** Wakes the group if it is hibernating, and notifies the other replicas immediately. */
  void wakeOthers(Outbox outbox) {
    if (node.isHibernating()) {
      node.wake();
      // A hibernating group has nothing to persist or apply, so this Ready does not touch the log.
      node.ready().messages().forEach(outbox::send);
    }
  }

  /**
   * Handles a store that is suspected to have failed. A hibernating follower wakes if the store
   * hosts its leader. A hibernating leader wakes if the store hosts any of its peers.
   */
  void suspect(long store, GroupRole role, StateMachine<?> owner) {
    if (owner.storeOf(node.leaderId()) == store) {
      node.leaderLost(ticksHibernated());
    } else if (role.isLeader()
        && node.membership().peers().stream().anyMatch(peer -> owner.storeOf(peer) == store)) {
      // Wake the leader, because only a leader that is awake reports down peers to the placement
      // driver.
      node.wake();
    }
  }

  /** Returns how long the group has been hibernating, or zero if it is awake. */
  Duration hibernatedFor() {
    return hibernating
        ? Duration.ofNanos(tickNanos).multipliedBy(ticksHibernated())
        : Duration.ZERO;
  }

  /**
   * Returns a lower bound on the number of tick intervals since hibernation began. The elapsed
   * count is reduced by 1 because the next tick may come immediately.
   */
  private long ticksHibernated() {
    return Math.max(0, (time.nanos() - sinceNanos) / tickNanos - 1);
  }
}
