package io.arrowraft.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Tracks pending linearizable reads. A read first waits for the leader to confirm its read index,
 * and then for the state machine to apply that index. Each read has an attempt number that is
 * unique across restarts; otherwise a response to a request from before a restart could confirm a
 * stale index.
 */
final class PendingReads {
  private static final class Read {
    private final long startTick;
    private final Consumer<ReadOutcome> done;
    private boolean confirmed;
    private long confirmedIndex;

    Read(long startTick, Consumer<ReadOutcome> done) {
      this.startTick = startTick;
      this.done = done;
    }
  }

  private final LinkedHashMap<Long, Read> reads = new LinkedHashMap<>();
  private final TreeMap<Long, LinkedHashSet<Long>> confirmedAt = new TreeMap<>();
  private long lastAttempt;

  /**
   * Creates a tracker.
   *
   * @param firstAttempt a random number, so that attempt numbers do not collide with those used
   *     before a restart
   */
  PendingReads(long firstAttempt) {
    lastAttempt = firstAttempt;
  }

  int size() {
    return reads.size();
  }

  /**
   * Registers a read and returns the context for its read index request.
   *
   * @param payload payload for the leader's state machine; empty if none
   */
  byte[] add(long tick, byte[] payload, Consumer<ReadOutcome> done) {
    reads.put(++lastAttempt, new Read(tick, done));
    return context(lastAttempt, payload);
  }

  private static byte[] context(long attempt, byte[] payload) {
    return ByteBuffer.allocate(Long.BYTES + payload.length).putLong(attempt).put(payload).array();
  }

  /** Returns the payload that follows the attempt number in a request or response context. */
  static byte[] payloadOf(byte[] context) {
    return context.length <= Long.BYTES
        ? new byte[0]
        : Arrays.copyOfRange(context, Long.BYTES, context.length);
  }

  /** Returns a context with the same attempt number and a different payload. */
  static byte[] withPayload(byte[] context, byte[] payload) {
    return context(attempt(context), payload);
  }

  void fail(byte[] context, ReadOutcome outcome) {
    Read read = reads.remove(attempt(context));
    if (read != null) {
      read.done.accept(outcome);
    }
  }

  void confirmed(byte[] context, long index, long applied) {
    if (context.length < Long.BYTES) {
      return;
    }
    long attempt = attempt(context);
    Read read = reads.get(attempt);
    if (read == null || read.confirmed) {
      return;
    }
    if (context.length > Long.BYTES) {
      reads.remove(attempt);
      read.done.accept(new ReadOutcome.Blocked(payloadOf(context)));
      return;
    }
    if (index <= applied) {
      reads.remove(attempt);
      read.done.accept(new ReadOutcome.Ready(index));
    } else {
      read.confirmed = true;
      read.confirmedIndex = index;
      confirmedAt.computeIfAbsent(index, each -> new LinkedHashSet<>()).add(attempt);
    }
  }

  void applied(long applied) {
    while (!confirmedAt.isEmpty() && confirmedAt.firstKey() <= applied) {
      var first = confirmedAt.pollFirstEntry();
      for (long attempt : first.getValue()) {
        Read read = reads.remove(attempt);
        if (read != null) {
          read.done.accept(new ReadOutcome.Ready(first.getKey()));
        }
      }
    }
  }

  /**
   * Fails all unconfirmed reads. Called when the leader that would have confirmed them has changed.
   */
  void failUnconfirmed(ReadOutcome outcome) {
    List<Read> failed = new ArrayList<>();
    for (Iterator<Read> all = reads.values().iterator(); all.hasNext(); ) {
      Read read = all.next();
      if (!read.confirmed) {
        all.remove();
        failed.add(read);
      }
    }
    failed.forEach(read -> read.done.accept(outcome));
  }

  void expire(long oldestTick) {
    if (reads.isEmpty()) {
      return;
    }
    List<Read> expired = new ArrayList<>();
    for (Iterator<Map.Entry<Long, Read>> all = reads.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Read> next = all.next();
      Read read = next.getValue();
      if (read.startTick >= oldestTick) {
        break;
      }
      all.remove();
      if (read.confirmed) {
        // Remove the read from the map of confirmed reads, so that the map does not grow while the
        // state machine is stalled.
        removeConfirmed(read.confirmedIndex, next.getKey());
      }
      expired.add(read);
    }
    expired.forEach(read -> read.done.accept(new ReadOutcome.TimedOut()));
  }

  private void removeConfirmed(long index, long attempt) {
    LinkedHashSet<Long> attempts = confirmedAt.get(index);
    attempts.remove(attempt);
    if (attempts.isEmpty()) {
      confirmedAt.remove(index);
    }
  }

  /** Returns the number of reads that are waiting for the state machine. For tests. */
  int waitingForApply() {
    return confirmedAt.values().stream().mapToInt(LinkedHashSet::size).sum();
  }

  void failAll(ReadOutcome outcome) {
    List<Read> all = new ArrayList<>(reads.values());
    reads.clear();
    confirmedAt.clear();
    all.forEach(read -> read.done.accept(outcome));
  }

  private static long attempt(byte[] context) {
    return ByteBuffer.wrap(context).getLong();
  }
}
