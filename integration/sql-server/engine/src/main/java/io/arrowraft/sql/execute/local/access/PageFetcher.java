package io.arrowraft.sql.execute.local.access;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.rows.PairReader;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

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
  private final PairReader reader;
  private final List<Bytes> points;
  private final Deque<ScanRange> ranges = new ArrayDeque<>();
  private final boolean descending;
  private final boolean ordered;

  /** May be null. */
  private Consumer<Bytes> absent;

  private int pointsRead;
  private int pageRows;
  private int concurrency = CONCURRENT_RANGES_MAX;

  /**
   * @param ordered whether the pairs of different ranges must be in key order
   */
  PageFetcher(
      QueryRun run,
      PairReader reader,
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

  /** Sets the action for each point that is looked up and does not exist. */
  void onAbsent(Consumer<Bytes> action) {
    absent = action;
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
    List<KeyValue> page = run.fetch(reader.get(keys));
    if (absent != null) {
      Set<Bytes> found = page.stream().map(KeyValue::key).collect(Collectors.toSet());
      keys.stream().filter(key -> !found.contains(key)).forEach(absent);
    }
    return inOrder(page, descending);
  }

  /** Puts pairs that are sorted by key into the order of a scan. */
  static List<KeyValue> inOrder(List<KeyValue> ascending, boolean descending) {
    if (!descending) {
      return ascending;
    }
    List<KeyValue> pairs = new ArrayList<>(ascending);
    Collections.reverse(pairs);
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
    int used = 0;
    for (int i = 0; i < count; i++) {
      ScanRange range = started.get(i);
      if (ordered && !unfinished.isEmpty()) {
        unfinished.add(range);
        continue;
      }
      ScanPage page = run.context().await(scans.get(i));
      pairs.addAll(page.pairs());
      page.continuation().ifPresent(key -> unfinished.add(range.continuedAt(key)));
      used++;
    }
    for (int i = unfinished.size() - 1; i >= 0; i--) {
      ranges.addFirst(unfinished.get(i));
    }
    // Pages after an unfinished range were discarded, so fewer ranges are started next time.
    boolean blocked = ordered && !unfinished.isEmpty();
    concurrency = blocked ? used : Math.min(CONCURRENT_RANGES_MAX, 2 * concurrency);
    return pairs;
  }
}
