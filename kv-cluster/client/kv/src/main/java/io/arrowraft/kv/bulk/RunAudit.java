package io.arrowraft.kv.bulk;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks the MVCC versions in one subrange of a {@link StagedRange} when the range is sealed. A run
 * is a sorted set of pairs from one writer, and only accepted runs belong to the import. A key that
 * occurs in two accepted runs is reported as a duplicate. If a key's newest version comes from a
 * run that was not accepted, the key is reset to its accepted value or deleted. Processes one page
 * at a time on the client's event loop.
 */
final class RunAudit {
  private final RunLog log;
  private final Set<Long> accepted;

  /** Pending repairs for the current page: the correct value of each key, or empty to delete it. */
  private final Map<Bytes, Optional<Bytes>> repairs = new TreeMap<>();

  /** The key that was last found in an accepted run. */
  private Bytes lastAccepted;

  /**
   * Key of the previous version. The versions of a key arrive newest first and may span two pages.
   */
  private Bytes last;

  RunAudit(RunLog log, Set<Long> accepted) {
    this.log = log;
    this.accepted = accepted;
  }

  static InvalidRequestException duplicateKey(Bytes key) {
    return new InvalidRequestException(
        ErrorCode.KEY_EXISTS, "The import contains duplicate key " + key, key);
  }

  /**
   * Returns the sorted, disjoint ranges that need an audit: the ranges of runs that were not
   * accepted, and the overlaps between accepted runs. For example, runs a-f and d-k yield d-f.
   * Input that was written in key order yields no ranges.
   *
   * @param mayRepeat tests whether a run that starts with the given key may share keys with another
   *     run
   */
  static List<KeyRange> rangesToAudit(
      List<RunLog.Entry> entries, Set<Long> accepted, Predicate<Bytes> mayRepeat) {
    List<KeyRange> rangesToAudit = new ArrayList<>();
    Map<Long, List<KeyRange>> byRun = new TreeMap<>();
    for (RunLog.Entry entry : entries) {
      KeyRange keys = new KeyRange(entry.first(), entry.last().next());
      if (!accepted.contains(entry.run())) {
        rangesToAudit.add(keys);
      } else if (mayRepeat.test(entry.first())) {
        byRun.computeIfAbsent(entry.run(), run -> new ArrayList<>()).add(keys);
      }
    }
    Bytes reached = Bytes.EMPTY;
    for (KeyRange keys : inOrder(byRun.values().stream().flatMap(run -> union(run).stream()))) {
      boolean inside = keys.end().compareTo(reached) <= 0;
      if (keys.start().compareTo(reached) < 0) {
        rangesToAudit.add(inside ? keys : new KeyRange(keys.start(), reached));
      }
      reached = inside ? reached : keys.end();
    }
    return union(rangesToAudit);
  }

  private static List<KeyRange> inOrder(Stream<KeyRange> ranges) {
    return ranges.sorted(Comparator.comparing(KeyRange::start)).toList();
  }

  private static List<KeyRange> union(List<KeyRange> ranges) {
    Deque<KeyRange> union = new ArrayDeque<>();
    for (KeyRange next : inOrder(ranges.stream())) {
      if (union.isEmpty() || union.getLast().end().compareTo(next.start()) < 0) {
        union.add(next);
      } else if (union.getLast().end().compareTo(next.end()) < 0) {
        union.add(new KeyRange(union.removeLast().start(), next.end()));
      }
    }
    return List.copyOf(union);
  }

  CompletableFuture<Void> run(ChangeRange range) {
    return log.transactions()
        .changes(range)
        .thenCompose(
            page -> {
              page.changes().forEach(this::checkVersion);
              return repair()
                  .thenCompose(
                      repaired ->
                          page.rest()
                              .map(this::run)
                              .orElseGet(() -> CompletableFuture.completedFuture(null)));
            });
  }

  private void checkVersion(CommittedChange version) {
    boolean newest = !version.key().equals(last);
    last = version.key();
    if (accepted.contains(version.start().value())) {
      if (last.equals(lastAccepted)) {
        throw duplicateKey(last);
      }
      lastAccepted = last;
      if (!newest) {
        repairs.put(last, version.value());
      }
    } else if (newest) {
      repairs.put(last, Optional.empty());
    }
  }

  private CompletableFuture<Void> repair() {
    if (repairs.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return log.write(
            transaction ->
                repairs.forEach(
                    (key, value) ->
                        value.ifPresentOrElse(
                            kept -> transaction.put(key, kept), () -> transaction.delete(key))))
        .thenRun(repairs::clear);
  }
}
