package io.arrowraft.kv.txn;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.retry.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Scans a snapshot and overlays the transaction's buffered writes on the result. */
final class MergedScan {
  private final LockResolvingReader reads;
  private final TreeMap<Bytes, Mutation> own;
  private final int limit;
  private final Backoff backoff;
  private final List<KeyValue> merged = new ArrayList<>();

  /**
   * Creates a scan.
   *
   * @param own the buffered writes within the scan range
   */
  MergedScan(
      LockResolvingReader reads, SortedMap<Bytes, Mutation> own, int limit, Backoff backoff) {
    this.reads = reads;
    this.own = new TreeMap<>(own);
    this.limit = limit;
    this.backoff = backoff;
  }

  CompletableFuture<ScanPage> from(ScanRange range) {
    return reads
        .scan(range, limit - merged.size(), backoff)
        .thenCompose(
            page -> {
              Optional<Bytes> cut = merge(range, page);
              if (cut.isPresent()) {
                return CompletableFuture.completedFuture(new ScanPage(merged, cut));
              }
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(new ScanPage(merged, Optional.empty()))
                  : merged.size() >= limit
                      ? CompletableFuture.completedFuture(new ScanPage(merged, page.continuation()))
                      : from(range.continuedAt(page.continuation().get()));
            });
  }

  /**
   * Merges a page with the buffered writes in its key range. Returns the continuation key if the
   * limit was reached.
   */
  private Optional<Bytes> merge(ScanRange range, ScanPage page) {
    if (own.isEmpty()) {
      merged.addAll(page.pairs());
      return Optional.empty();
    }
    TreeMap<Bytes, Bytes> rows = new TreeMap<>();
    page.pairs().forEach(pair -> rows.put(pair.key(), pair.value()));
    for (Mutation mutation : over(range, page).values()) {
      if (mutation.storesValue()) {
        rows.put(mutation.key(), range.keysOnly() ? Bytes.EMPTY : mutation.value());
      } else if (mutation.decidesReads()) {
        rows.remove(mutation.key());
      }
    }
    for (var row : (range.descending() ? rows.descendingMap() : rows).entrySet()) {
      if (merged.size() >= limit) {
        // An ascending scan resumes at this row; a descending scan resumes below the last row
        // returned.
        return Optional.of(range.descending() ? merged.get(merged.size() - 1).key() : row.getKey());
      }
      merged.add(new KeyValue(row.getKey(), row.getValue()));
    }
    return Optional.empty();
  }

  /** Returns the buffered writes in the part of the range that the page covers. */
  private NavigableMap<Bytes, Mutation> over(ScanRange range, ScanPage page) {
    if (range.descending()) {
      NavigableMap<Bytes, Mutation> below =
          range.end().isEmpty() ? own : own.headMap(range.end(), false);
      return page.continuation().map(left -> below.tailMap(left, true)).orElse(below);
    }
    NavigableMap<Bytes, Mutation> above = own.tailMap(range.start(), true);
    return page.continuation().map(left -> above.headMap(left, false)).orElse(above);
  }
}
