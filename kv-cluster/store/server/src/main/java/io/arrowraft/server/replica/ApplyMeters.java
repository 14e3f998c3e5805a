package io.arrowraft.server.replica;

import io.arrowraft.raft.CommittedEntry;
import io.arrowraft.server.region.RequestTimes;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Apply metrics: how long committed entries wait for an apply loop, and how long they take to
 * apply.
 */
public final class ApplyMeters {
  private final Timer waits;
  private final Timer batches;
  private final AtomicLong pending = new AtomicLong();

  ApplyMeters(MeterRegistry meters) {
    waits =
        Timer.builder("arrowraft_apply_wait_seconds")
            .description(
                "Time that committed Raft entries wait before an apply thread starts on them")
            .register(meters);
    batches =
        Timer.builder("arrowraft_apply_batch_seconds")
            .description("Time to apply one batch of a region's committed Raft entries")
            .register(meters);
    Gauge.builder("arrowraft_apply_pending_entries", pending, AtomicLong::get)
        .description("Raft entries that are committed but not yet applied on this store")
        .register(meters);
  }

  /** Records that committed entries were queued for the apply loop. */
  public void queued(List<CommittedEntry<Proposal>> committed) {
    pending.addAndGet(committed.size());
    mark(committed, RequestTimes.Stage.COMMITTED);
  }

  /** Records how long queued entries waited before the apply loop started on them. */
  public void dequeued(long waitedNanos) {
    waits.record(waitedNanos, TimeUnit.NANOSECONDS);
  }

  /** Records that a run of entries was applied. */
  public void applied(List<CommittedEntry<Proposal>> entries, long tookNanos) {
    batches.record(tookNanos, TimeUnit.NANOSECONDS);
    pending.addAndGet(-entries.size());
    mark(entries, RequestTimes.Stage.APPLIED);
  }

  /** Returns the number of entries that are committed but not yet applied on this store. */
  public long pending() {
    return pending.get();
  }

  private static void mark(List<CommittedEntry<Proposal>> entries, RequestTimes.Stage stage) {
    for (CommittedEntry<Proposal> entry : entries) {
      if (entry.proposal().isPresent()) {
        entry.proposal().get().times().mark(stage);
      }
    }
  }
}
