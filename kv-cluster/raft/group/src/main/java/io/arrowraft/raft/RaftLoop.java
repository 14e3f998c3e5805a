package io.arrowraft.raft;

import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.runtime.Mailbox;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Ticks the groups of one event loop and delivers their messages. */
final class RaftLoop {
  private final EventLoop loop;
  private final Duration tickInterval;
  private final MultiRaft.UnknownGroupHandler unknownGroups;
  private final Mailbox<Runnable> mailbox;
  private final long mailboxBytesMax;
  private final AtomicLong messageBytes = new AtomicLong();
  private final TreeMap<Long, GroupMember> members = new TreeMap<>();

  /** The groups that are not hibernating and therefore need ticks. */
  private final TreeMap<Long, GroupMember> awake = new TreeMap<>();

  private Timer timer;
  private volatile boolean closed;

  RaftLoop(MultiRaft.Config config, EventLoop loop, MultiRaft.UnknownGroupHandler unknownGroups) {
    this.loop = loop;
    this.unknownGroups = unknownGroups;
    tickInterval = config.tickInterval();
    mailboxBytesMax = config.mailboxBytesMax();
    mailbox = new Mailbox<>(loop, config.mailboxMax(), config.batchMax(), this::runAll);
  }

  EventLoop eventLoop() {
    return loop;
  }

  void start() {
    loop.execute(this::scheduleTick);
  }

  void close() {
    closed = true;
    loop.execute(
        () -> {
          if (timer != null) {
            timer.cancel();
          }
        });
  }

  boolean offer(Runnable task) {
    return !closed && mailbox.offer(task);
  }

  /** Queues a message. Returns false if the mailbox has reached its count or size limit. */
  boolean offer(RaftEnvelope envelope) {
    long bytes = envelope.byteSize();
    long queuedBytes = messageBytes.addAndGet(bytes);
    boolean taken =
        (queuedBytes <= mailboxBytesMax || queuedBytes == bytes)
            && offer(
                () -> {
                  messageBytes.addAndGet(-bytes);
                  receive(envelope);
                });
    if (!taken) {
      messageBytes.addAndGet(-bytes);
    }
    return taken;
  }

  private void runAll(List<Runnable> tasks) {
    for (Runnable task : tasks) {
      if (!closed) {
        runIsolated(task);
      }
    }
  }

  /**
   * Runs a task so that its failure does not affect the rest of the batch. The failure is rethrown
   * in a separate task.
   */
  private void runIsolated(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | StackOverflowError failure) {
      loop.execute(
          () -> {
            throw failure;
          });
    }
  }

  private void scheduleTick() {
    if (!closed) {
      timer = loop.schedule(tickInterval, this::tickAll);
    }
  }

  private void tickAll() {
    // Use a fixed delay and never catch up on missed ticks. Ticks closer together than the interval
    // would shorten the period for which followers withhold votes, making leases unsafe.
    try {
      for (GroupMember member : new ArrayList<>(awake.values())) {
        member.tick();
      }
    } finally {
      scheduleTick();
    }
  }

  void receive(RaftEnvelope envelope) {
    GroupMember member = members.get(envelope.groupId());
    if (member != null) {
      member.receive(envelope);
    } else {
      unknownGroups.receive(envelope);
    }
  }

  void add(long groupId, GroupMember member) {
    loop.requireInLoop();
    GroupMember other = members.putIfAbsent(groupId, member);
    Invariant.check(other == null, "the group is already registered", "group", groupId);
    awake.put(groupId, member);
  }

  void setHibernating(long groupId, boolean hibernating) {
    loop.requireInLoop();
    GroupMember member = members.get(groupId);
    if (hibernating) {
      awake.remove(groupId);
    } else if (member != null) {
      awake.put(groupId, member);
    }
  }

  void suspect(long store) {
    for (Map.Entry<Long, GroupMember> each : new ArrayList<>(members.entrySet())) {
      if (!awake.containsKey(each.getKey())) {
        each.getValue().suspect(store);
      }
    }
  }

  void remove(long groupId) {
    loop.requireInLoop();
    members.remove(groupId);
    awake.remove(groupId);
  }

  Optional<GroupMember> find(long groupId) {
    loop.requireInLoop();
    return Optional.ofNullable(members.get(groupId));
  }
}
