package io.arrowraft.raft;

import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Distributes Raft groups over event loops. Each loop has one tick timer and one bounded mailbox,
 * regardless of its number of groups. A group's ID determines its loop.
 */
public final class MultiRaft {
  /**
   * Handles messages for groups that do not exist on this node, either by dropping them or by
   * creating and adding a replica. Runs on the group's loop.
   */
  @FunctionalInterface
  public interface UnknownGroupHandler {
    void receive(RaftEnvelope envelope);
  }

  /**
   * Tick interval and mailbox limits.
   *
   * @param mailboxMax maximum number of tasks and messages queued for one loop
   * @param batchMax maximum number of tasks and messages processed before yielding to other work on
   *     the loop
   * @param mailboxBytesMax maximum total size of the messages queued for one loop; further messages
   *     are dropped, and their senders retransmit them
   */
  public record Config(Duration tickInterval, int mailboxMax, int batchMax, long mailboxBytesMax) {
    private static final long MAILBOX_BYTES_MAX = 128L << 20;

    public Config {
      if (tickInterval.isZero()
          || tickInterval.isNegative()
          || mailboxMax < 1
          || batchMax < 1
          || mailboxBytesMax < 1) {
        throw new IllegalArgumentException(
            "The tick interval and mailbox limits must be positive: "
                + Durations.format(tickInterval)
                + ", "
                + mailboxMax
                + ", "
                + batchMax
                + ", "
                + mailboxBytesMax);
      }
    }

    public Config(Duration tickInterval, int mailboxMax, int batchMax) {
      this(tickInterval, mailboxMax, batchMax, MAILBOX_BYTES_MAX);
    }

    public static Config defaults(Duration tickInterval) {
      return new Config(tickInterval, 65_536, 256);
    }
  }

  private final List<RaftLoop> loops;

  public MultiRaft(Config config, List<EventLoop> loops, UnknownGroupHandler unknownGroups) {
    if (loops.isEmpty()) {
      throw new IllegalArgumentException("At least one event loop is required");
    }
    List<RaftLoop> created = new ArrayList<>();
    for (EventLoop loop : loops) {
      created.add(new RaftLoop(config, loop, unknownGroups));
    }
    this.loops = List.copyOf(created);
  }

  /** Starts the tick timers. */
  public void start() {
    loops.forEach(RaftLoop::start);
  }

  /**
   * Stops the tick timers and rejects further tasks and messages. Groups must be closed by their
   * owners.
   */
  public void close() {
    loops.forEach(RaftLoop::close);
  }

  /** Returns the loop that owns the group. */
  public EventLoop loopOf(long groupId) {
    return of(groupId).eventLoop();
  }

  /**
   * Queues a task on the group's loop. May be called from any thread. Returns {@code false} if the
   * mailbox is full, in which case the caller should back off.
   */
  public boolean post(long groupId, Runnable task) {
    return of(groupId).offer(task);
  }

  /**
   * Queues a message for its group, or drops it if the mailbox is full. May be called from any
   * thread.
   */
  public boolean receive(RaftEnvelope envelope) {
    return of(envelope.groupId()).offer(envelope);
  }

  /** Notifies a group that its messages to a peer are being lost. May be called from any thread. */
  public void unreachable(long groupId, long peer) {
    RaftLoop loop = of(groupId);
    // The report is dropped if the mailbox is full; the next lost message triggers another report.
    loop.offer(() -> loop.find(groupId).ifPresent(member -> member.reportUnreachable(peer)));
  }

  /**
   * Notifies hibernating groups that a store is unresponsive or has restarted. May be called from
   * any thread.
   */
  public void suspect(long store) {
    loops.forEach(loop -> loop.eventLoop().execute(() -> loop.suspect(store)));
  }

  /**
   * Stops ticking a group that is hibernating, or resumes ticking it. Must be called on the group's
   * loop.
   */
  public void setHibernating(long groupId, boolean hibernating) {
    of(groupId).setHibernating(groupId, hibernating);
  }

  /** Adds a group. Must be called on the group's loop. */
  public void add(long groupId, GroupMember member) {
    of(groupId).add(groupId, member);
  }

  /** Removes a group. Must be called on the group's loop. */
  public void remove(long groupId) {
    of(groupId).remove(groupId);
  }

  /** Returns the group if it exists on this node. Must be called on the group's loop. */
  public Optional<GroupMember> find(long groupId) {
    return of(groupId).find(groupId);
  }

  /**
   * Hashes a group ID to one of {@code slots} slots. IDs are allocated in strides (a region, then
   * its peers), so a plain modulo would leave most slots empty.
   */
  public static int slotOf(long groupId, int slots) {
    return (int) Long.remainderUnsigned((groupId * 0x9E3779B97F4A7C15L) >>> 32, slots);
  }

  private RaftLoop of(long groupId) {
    return loops.get(slotOf(groupId, loops.size()));
  }
}
