package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the index entries for many index keys. Complete keys of a unique index take one batch get
 * per region. The protocol has no transactional scan of several ranges, so the other keys take one
 * scan each; the scans run concurrently and share the messages of a store's batch stream.
 */
final class IndexLookups {
  private static final int CONCURRENT_SCANS = 128;

  private final TableHandle table;
  private final PairReader reader;
  private final AtomicLong bytes = new AtomicLong();

  private final Map<ScanRange, List<KeyValue>> scans = new LinkedHashMap<>();
  private final Map<Bytes, List<KeyValue>> points = new TreeMap<>();

  IndexLookups(TableHandle table, PairReader reader) {
    this.table = table;
    this.reader = reader;
  }

  /** Adds a lookup of one entry. The list is filled when {@link #run} completes. */
  List<KeyValue> add(Bytes key) {
    return points.computeIfAbsent(key, absent -> new ArrayList<>(1));
  }

  /** Adds a lookup of a range of entries. The list is filled when {@link #run} completes. */
  List<KeyValue> add(ScanRange range) {
    return scans.computeIfAbsent(range, absent -> new ArrayList<>());
  }

  /** Runs the lookups and returns all entries that they found. */
  CompletableFuture<List<KeyValue>> run() {
    CompletableFuture<List<KeyValue>> values =
        points.isEmpty()
            ? CompletableFuture.completedFuture(List.of())
            : reader.get(points.keySet());
    return scanAll().thenCombine(values, (scanned, stored) -> all(stored));
  }

  private List<KeyValue> all(List<KeyValue> stored) {
    stored.forEach(entry -> points.get(entry.key()).add(entry));
    List<KeyValue> all = new ArrayList<>();
    points.values().forEach(all::addAll);
    scans.values().forEach(all::addAll);
    return all;
  }

  private CompletableFuture<Void> scanAll() {
    List<ScanRange> ranges = List.copyOf(scans.keySet());
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < ranges.size(); from += CONCURRENT_SCANS) {
      List<ScanRange> group =
          ranges.subList(from, Math.min(ranges.size(), from + CONCURRENT_SCANS));
      done =
          done.thenCompose(
              before ->
                  CompletableFuture.allOf(
                      group.stream()
                          .map(range -> scan(range, scans.get(range)))
                          .toArray(CompletableFuture<?>[]::new)));
    }
    return done;
  }

  private CompletableFuture<Void> scan(ScanRange range, List<KeyValue> entries) {
    return reader
        .scan(range, Integer.MAX_VALUE)
        .thenCompose(
            page -> {
              entries.addAll(page.pairs());
              table.requireResultFits(
                  bytes.addAndGet(
                      page.pairs().stream()
                          .mapToLong(entry -> entry.key().length() + entry.value().length())
                          .sum()));
              return page.continuation()
                  .map(next -> scan(range.continuedAt(next), entries))
                  .orElseGet(() -> CompletableFuture.completedFuture(null));
            });
  }
}
