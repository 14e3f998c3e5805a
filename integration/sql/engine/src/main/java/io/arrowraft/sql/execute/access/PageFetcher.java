package io.arrowraft.sql.execute.access;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.internal.keyvalue.ScanPage;
import io.arrowraft.client.internal.keyvalue.ScanRange;
import io.arrowraft.client.internal.txn.PessimisticTransaction;
import io.arrowraft.client.internal.txn.TransactionalReader;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.sql.execute.runtime.QueryRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Fetches the pairs of a {@link KeySet} in pages that grow from small to large. A page takes one
 * round trip, in which several ranges are scanned concurrently.
 */
final class PageFetcher {
  static final int PAGE_ROWS_MAX = 4096;

  private static final long PAGE_BYTES_MAX = 4 << 20;
  private static final int GROWTH = 4;
  private static final int CONCURRENT_RANGES_MAX = 128;
  private static final int ROWS_PER_RANGE_MIN = 16;

  private final QueryRun run;
  private final TransactionalReader reader;
  private final List<Bytes> points;
  private final Deque<ScanRange> ranges = new ArrayDeque<>();
  private final boolean descending;
  private final boolean ordered;

  /** The transaction whose writes may hide entries that belong in the result; otherwise null. */
  private PessimisticTransaction hiding;

  private Function<KeyValue, Bytes> rowKeyOfEntry;

  private int pointsRead;
  private int pageRows;
  private int concurrency = CONCURRENT_RANGES_MAX;

  /**
   * @param ordered whether the pairs of different ranges must be in key order
   */
  PageFetcher(
      QueryRun run,
      TransactionalReader reader,
      KeySet keys,
      boolean descending,
      boolean ordered,
      int firstPageRows) {
    this.run = run;
    this.reader = reader;
    this.points = keys.points();
    this.descending = descending;
    this.ordered = ordered;
    this.pageRows = firstPageRows;
    for (KeyRange range : keys.ranges()) {
      ScanRange scan = new ScanRange(range.start(), range.end(), descending, false);
      if (descending) {
        ranges.addFirst(scan);
      } else {
        ranges.addLast(scan);
      }
    }
  }

  /**
   * Also returns the entries of a unique index that are in the snapshot but that the transaction
   * has overwritten. A transaction writes the latest version of an entry, which may belong to
   * another row than the version in its snapshot. Its queries still see that row.
   */
  void includeOverwritten(PessimisticTransaction transaction, Function<KeyValue, Bytes> rowKey) {
    hiding = transaction;
    rowKeyOfEntry = rowKey;
  }

  /** Returns the next page, which may be empty, or null after the last one. */
  List<KeyValue> next() {
    if (pointsRead < points.size()) {
      return nextPoints();
    }
    return ranges.isEmpty() ? null : nextRanges();
  }

  /** Chooses the size of the next page from the rows that the last one led to. */
  void grow(int rows, long bytes) {
    long fitting = bytes == 0 ? PAGE_ROWS_MAX : Math.max(1, PAGE_BYTES_MAX * rows / bytes);
    pageRows = (int) Math.min(Math.min(PAGE_ROWS_MAX, fitting), (long) pageRows * GROWTH);
  }

  private List<KeyValue> nextPoints() {
    int count = Math.min(pageRows, points.size() - pointsRead);
    int from = descending ? points.size() - pointsRead - count : pointsRead;
    pointsRead += count;
    List<Bytes> keys = points.subList(from, from + count);
    List<KeyValue> page = get(keys);
    return hiding == null
        ? page
        : withOverwritten(page, keys.stream().map(key -> ScanRange.of(key, key.next())).toList());
  }

  private List<KeyValue> get(List<Bytes> keys) {
    if (keys.size() == 1) {
      Bytes key = keys.get(0);
      Optional<Bytes> value = run.fetch(reader.get(key));
      return value.isPresent() ? List.of(new KeyValue(key, value.get())) : List.of();
    }
    return pairs(run.fetch(reader.batchGet(keys)), descending);
  }

  private List<KeyValue> withOverwritten(List<KeyValue> page, List<ScanRange> covered) {
    // A row that the transaction has written has its current entry in the page.
    List<KeyValue> overwritten =
        pairs(run.fetch(hiding.overwritten(covered)), false).stream()
            .filter(entry -> !hiding.hasWritten(rowKeyOfEntry.apply(entry)))
            .toList();
    if (overwritten.isEmpty()) {
      return page;
    }
    Comparator<KeyValue> ascending = Comparator.comparing(KeyValue::key);
    return Stream.concat(page.stream(), overwritten.stream())
        .sorted(descending ? ascending.reversed() : ascending)
        .toList();
  }

  /** Returns the part of a range that a page has covered. */
  private static ScanRange covered(ScanRange range, ScanPage page) {
    return page.continuation()
        .map(
            key ->
                range.descending()
                    ? ScanRange.of(key, range.end())
                    : ScanRange.of(range.start(), key))
        .orElse(range);
  }

  /** Lists values that are sorted by key. */
  static List<KeyValue> pairs(Map<Bytes, Bytes> values, boolean descending) {
    List<KeyValue> pairs = new ArrayList<>(values.size());
    values.forEach((key, value) -> pairs.add(new KeyValue(key, value)));
    if (descending) {
      Collections.reverse(pairs);
    }
    return pairs;
  }

  private List<KeyValue> nextRanges() {
    int count = Math.min(ranges.size(), Math.min(concurrency, pageRows));
    int limit = Math.max(pageRows / count, Math.min(pageRows, ROWS_PER_RANGE_MIN));
    List<ScanRange> started = new ArrayList<>(count);
    List<CompletableFuture<ScanPage>> scans = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      started.add(ranges.removeFirst());
      scans.add(reader.scan(started.get(i), limit));
    }
    run.fetch(CompletableFuture.allOf(scans.toArray(CompletableFuture<?>[]::new)));
    List<KeyValue> pairs = new ArrayList<>();
    List<ScanRange> unfinished = new ArrayList<>();
    List<ScanRange> covered = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ScanRange range = started.get(i);
      if (ordered && !unfinished.isEmpty()) {
        unfinished.add(range);
        continue;
      }
      ScanPage page = run.context().await(scans.get(i));
      pairs.addAll(page.pairs());
      page.continuation().ifPresent(key -> unfinished.add(range.continuedAt(key)));
      covered.add(covered(range, page));
    }
    for (int i = unfinished.size() - 1; i >= 0; i--) {
      ranges.addFirst(unfinished.get(i));
    }
    // Pages after an unfinished range were discarded, so fewer ranges are started next time.
    boolean blocked = ordered && !unfinished.isEmpty();
    concurrency = blocked ? covered.size() : Math.min(CONCURRENT_RANGES_MAX, 2 * concurrency);
    return hiding == null ? pairs : withOverwritten(pairs, covered);
  }
}
