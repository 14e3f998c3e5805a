package io.arrowraft.kv.bulk;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionSplits;
import io.arrowraft.kv.txn.Transactions;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A key range that multiple processes import into while it has no readers. Each process writes
 * <em>runs</em>: sorted pairs whose versions share a timestamp that is unique to the run. Finally,
 * one process seals the range with the set of accepted runs. The range then contains exactly these
 * runs, regardless of what abandoned writers have sent or send later. See decision record 0023 for
 * the rationale.
 *
 * <p>Thread-safe.
 */
public final class StagedRange {
  private static final int MAX_CONCURRENT_AUDITS = 8;

  private final RegionCalls calls;
  private final Transactions transactions;
  private final RunLog log;

  StagedRange(RegionCalls calls, RunLog log) {
    this.calls = calls;
    this.transactions = log.transactions();
    this.log = log;
  }

  /**
   * Opens the range for writers.
   *
   * @param description stored at the log's prefix until the range is sealed or abandoned; not empty
   */
  public CompletableFuture<Void> open(Bytes description) {
    return log.open(description);
  }

  /** Creates a writer. May be called in any process. */
  public RunWriter writer() {
    return new RunWriter(calls, log);
  }

  /**
   * Stops the writers of a range that will not be sealed. Returns true if no writer has sent any
   * data.
   */
  public CompletableFuture<Boolean> abandon() {
    return log.close().thenApply(List::isEmpty);
  }

  /**
   * Seals the range so that it contains the pairs of the accepted runs and no others. May be called
   * only once.
   *
   * @param begun a timestamp from before the range was opened; the GC safe point must not have
   *     passed it
   * @param mayRepeat tests whether a run that starts with the given key may share keys with another
   *     run
   * @return a future that fails with {@link ErrorCode#KEY_EXISTS} if two accepted runs contain the
   *     same key
   */
  public CompletableFuture<Void> seal(
      Timestamp begun, Set<Long> accepted, Predicate<Bytes> mayRepeat) {
    return log.close()
        .thenCompose(
            entries ->
                invalidateFiles(entries, accepted)
                    .thenCompose(voided -> log.remove(entries))
                    .thenCompose(
                        removed -> byRegion(RunAudit.rangesToAudit(entries, accepted, mayRepeat))))
        .thenCompose(
            parts ->
                transactions
                    .timestamp()
                    .thenCompose(
                        now ->
                            CompletableFuture.allOf(
                                Stream.generate(() -> audit(parts, begun, now, accepted))
                                    .limit(MAX_CONCURRENT_AUDITS)
                                    .toArray(CompletableFuture<?>[]::new))));
  }

  /**
   * Invalidates the files of runs that were not accepted by splitting their regions. A file is
   * valid for only one region epoch, so after the split it has either been ingested or never can
   * be.
   */
  private CompletableFuture<Void> invalidateFiles(List<RunLog.Entry> entries, Set<Long> accepted) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (RunLog.Entry entry : entries) {
      if (entry.ingested() && !accepted.contains(entry.run())) {
        // No pair has this key, so it was not a region boundary when the file was created.
        List<Bytes> inside = List.of(entry.first().next());
        done =
            done.thenCompose(
                before -> new RegionSplits(calls).split(KeySpace.TRANSACTIONAL, inside));
      }
    }
    return done;
  }

  private CompletableFuture<Queue<KeyRange>> byRegion(List<KeyRange> ranges) {
    Queue<KeyRange> parts = new ConcurrentLinkedQueue<>();
    if (ranges.isEmpty()) {
      return CompletableFuture.completedFuture(parts);
    }
    return transactions
        .regionStarts(ranges.get(0).start(), ranges.get(ranges.size() - 1).end())
        .thenApply(
            found -> {
              TreeSet<Bytes> starts = new TreeSet<>(found);
              for (KeyRange range : ranges) {
                Bytes from = range.start();
                for (Bytes start : starts.subSet(from, false, range.end(), false)) {
                  parts.add(new KeyRange(from, start));
                  from = start;
                }
                parts.add(new KeyRange(from, range.end()));
              }
              return parts;
            });
  }

  private CompletableFuture<Void> audit(
      Queue<KeyRange> parts, Timestamp begun, Timestamp now, Set<Long> accepted) {
    KeyRange part = parts.poll();
    if (part == null) {
      return CompletableFuture.completedFuture(null);
    }
    return new RunAudit(log, accepted)
        .run(ChangeRange.of(part.start(), part.end(), begun, now))
        .whenComplete(
            (sound, failure) -> {
              if (failure != null) {
                parts.clear();
              }
            })
        .thenCompose(sound -> audit(parts, begun, now, accepted));
  }
}
