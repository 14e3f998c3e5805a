package io.arrowraft.sql.session.activity;

import io.arrowraft.catalog.activity.StatementSummaries;
import io.arrowraft.proto.pd.StatementSummary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The statistics of one server's statements, since its start and for the last minute. Times are
 * milliseconds since the epoch.
 */
final class StatementStatistics {
  private static final long INTERVAL_MILLIS = 10_000;

  /** The recent period consists of the current interval and this many earlier ones. */
  private static final int RECENT_INTERVALS = 6;

  private record Key(String user, String database, long digest) {}

  private final int entriesMax;
  private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
  private final Entry overflow = new Entry(new Key("", "", 0), "(other statements)");

  /** The last interval in which idle entries were evicted. */
  private volatile long evictedIn = -1;

  StatementStatistics(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  /** Returns the time at which the recent period begins. */
  static long recentSince(long now) {
    return (now / INTERVAL_MILLIS - RECENT_INTERVALS) * INTERVAL_MILLIS;
  }

  /** Counts an execution, and returns its normalized text. */
  String record(StatementTrace trace, long now) {
    Key key = new Key(trace.user, trace.database, trace.digest.hash());
    Entry entry = entries.get(key);
    if (entry == null) {
      boolean full = entries.size() >= entriesMax && evictedIn == now / INTERVAL_MILLIS;
      String text = trace.digest.text();
      (full ? overflow : admit(key, text, now)).intervalAt(now).add(trace, now);
      return text;
    }
    entry.intervalAt(now).add(trace, now);
    return entry.identity.getText();
  }

  /**
   * If the table is full, moves up to a quarter of it into the overflow entry, but only entries
   * without recent executions. A statement that becomes a problem today thus gets its own entry.
   */
  private synchronized Entry admit(Key key, String text, long now) {
    if (entries.size() >= entriesMax && evictedIn != now / INTERVAL_MILLIS) {
      evictedIn = now / INTERVAL_MILLIS;
      entries.entrySet().stream()
          .filter(each -> each.getValue().isIdle(now))
          .map(each -> Map.entry(each.getKey(), each.getValue().summary(false, now)))
          .sorted(Comparator.comparingLong(each -> each.getValue().getLastSeenMs()))
          .limit(entriesMax / 4 + 1)
          .forEach(
              each -> {
                entries.remove(each.getKey());
                overflow.addEarlier(each.getValue());
              });
    }
    return entries.size() < entriesMax
        ? entries.computeIfAbsent(key, absent -> new Entry(key, text))
        : entries.getOrDefault(key, overflow);
  }

  /** Returns the entries that have executions in a period, by descending total time. */
  synchronized List<StatementSummary> summaries(boolean recent, long now) {
    List<Entry> all = new ArrayList<>(entries.values());
    all.add(overflow);
    return all.stream()
        .map(entry -> entry.summary(recent, now))
        .filter(summary -> summary.getLatencyBucketsCount() > 0)
        .sorted(Comparator.comparingLong(StatementSummary::getTotalUs).reversed())
        .toList();
  }

  /** The executions of one statement: in recent intervals, and before them. */
  private static final class Entry {
    final StatementSummary identity;
    private volatile Interval current;

    // Guarded by this.
    private final Deque<Interval> intervals = new ArrayDeque<>(1);
    private StatementSummary earlier;

    Entry(Key key, String text) {
      identity =
          StatementSummary.newBuilder()
              .setUser(key.user())
              .setDatabase(key.database())
              .setDigest(key.digest())
              .setText(text)
              .build();
      earlier = identity;
    }

    boolean isIdle(long now) {
      Interval last = current;
      return last != null && last.start < recentSince(now);
    }

    Interval intervalAt(long now) {
      Interval last = current;
      return last != null && last.accepts(now) ? last : advance(now);
    }

    private synchronized Interval advance(long now) {
      if (current == null || !current.accepts(now)) {
        while (!intervals.isEmpty()
            && (intervals.size() > RECENT_INTERVALS || intervals.peek().start < recentSince(now))) {
          addEarlier(intervals.remove().summary());
        }
        current = new Interval(now - now % INTERVAL_MILLIS);
        intervals.add(current);
      }
      return current;
    }

    synchronized void addEarlier(StatementSummary summary) {
      earlier = StatementSummaries.merge(earlier, summary);
    }

    synchronized StatementSummary summary(boolean recent, long now) {
      return intervals.stream()
          .filter(interval -> !recent || interval.start >= recentSince(now))
          .map(Interval::summary)
          .reduce(recent ? identity : earlier, StatementSummaries::merge);
    }
  }

  /** The counters of one statement in one interval. */
  private static final class Interval {
    private static final int MICROS = StatementSummaries.BUCKETS;
    private static final int LOCK_MICROS = MICROS + 1;
    private static final int ERRORS = MICROS + 2;
    private static final int RETRIES = MICROS + 3;
    private static final int SENT = MICROS + 4;
    private static final int AFFECTED = MICROS + 5;
    private static final int READ = MICROS + 6;
    private static final int LAST_SEEN = MICROS + 7;

    private record Slowest(long micros, String route, String plan) {}

    final long start;
    private final AtomicLongArray counters = new AtomicLongArray(LAST_SEEN + 1);
    private final AtomicReference<Slowest> slowest = new AtomicReference<>(new Slowest(0, "", ""));

    Interval(long start) {
      this.start = start;
    }

    /** A thread may have read the clock just before another one began this interval. */
    boolean accepts(long now) {
      return Math.abs(now - start) < INTERVAL_MILLIS;
    }

    void add(StatementTrace trace, long now) {
      if (trace.micros > slowest.get().micros()) {
        slowest.accumulateAndGet(
            new Slowest(trace.micros, trace.route, trace.plan()),
            (old, candidate) -> candidate.micros() > old.micros() ? candidate : old);
      }
      add(MICROS, trace.micros);
      add(LOCK_MICROS, trace.lockMicros());
      add(ERRORS, trace.error == null ? 0 : 1);
      add(RETRIES, trace.retries);
      add(SENT, trace.rowsSent);
      add(AFFECTED, trace.rowsAffected);
      add(READ, trace.rowsRead);
      counters.lazySet(LAST_SEEN, now);
      add(StatementSummaries.bucketOf(trace.micros), 1);
    }

    private void add(int counter, long amount) {
      if (amount != 0) {
        counters.addAndGet(counter, amount);
      }
    }

    StatementSummary summary() {
      StatementSummary.Builder summary = StatementSummary.newBuilder();
      int used = StatementSummaries.BUCKETS;
      while (used > 0 && counters.get(used - 1) == 0) {
        used--;
      }
      for (int bucket = 0; bucket < used; bucket++) {
        summary.addLatencyBuckets(counters.get(bucket));
      }
      Slowest max = slowest.get();
      return summary
          .setTotalUs(counters.get(MICROS))
          .setLockUs(counters.get(LOCK_MICROS))
          .setErrors(counters.get(ERRORS))
          .setRetries(counters.get(RETRIES))
          .setRowsSent(counters.get(SENT))
          .setRowsAffected(counters.get(AFFECTED))
          .setRowsRead(counters.get(READ))
          .setLastSeenMs(counters.get(LAST_SEEN))
          .setMaxUs(max.micros())
          .setRoute(max.route())
          .setPlan(max.plan())
          .build();
    }
  }
}
