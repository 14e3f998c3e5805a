package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.region.RegionCalls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Serves a transaction's reads by overlaying its buffered writes on the snapshot at one timestamp.
 */
record BufferedReads(
    RegionCalls calls,
    LockResolvingReader snapshot,
    KeyValueValidator rules,
    MutationBuffer buffer,
    String caller) {

  static BufferedReads of(Transactions transactions, long startTs, String caller) {
    RegionCalls calls = transactions.calls();
    KeyValueValidator rules = new KeyValueValidator(calls.options().limits());
    return new BufferedReads(
        calls,
        new LockResolvingReader(calls, transactions.resolver(), startTs),
        rules,
        new MutationBuffer(rules, calls.options().limits().transactionBytesMax()),
        caller);
  }

  /** Returns reads that overlay the same writes on the snapshot at another timestamp. */
  BufferedReads at(LockResolver resolver, long readTs) {
    return new BufferedReads(
        calls, new LockResolvingReader(calls, resolver, readTs), rules, buffer, caller);
  }

  CompletableFuture<Optional<Bytes>> get(Bytes key) {
    Optional<Mutation> own = buffer.bufferedWrite(rules.key(key));
    return own.isPresent()
        ? CompletableFuture.completedFuture(own.filter(Mutation::storesValue).map(Mutation::value))
        : calls.operation(backoff -> snapshot.get(key, backoff.onBehalfOf(caller)));
  }

  CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    Map<Bytes, Bytes> found = new TreeMap<>();
    return fetch(ownValues(keys, found), found);
  }

  CompletableFuture<Map<Bytes, Bytes>> overwritten(List<ScanRange> ranges) {
    List<Bytes> written =
        ranges.stream()
            .filter(range -> !range.isEmpty())
            .flatMap(range -> buffer.copyOf(range.start(), range.end()).values().stream())
            .filter(Mutation::decidesReads)
            .map(Mutation::key)
            .sorted()
            .distinct()
            .toList();
    return fetch(written, new TreeMap<>());
  }

  private CompletableFuture<Map<Bytes, Bytes>> fetch(List<Bytes> toFetch, Map<Bytes, Bytes> found) {
    return toFetch.isEmpty()
        ? CompletableFuture.completedFuture(found)
        : calls.operation(
            backoff ->
                snapshot
                    .batchGet(toFetch, found, backoff.onBehalfOf(caller))
                    .thenApply(done -> found));
  }

  /**
   * Adds the buffered values of {@code keys} to {@code found}, and returns the keys that the
   * transaction has not written, in order.
   */
  List<Bytes> ownValues(Collection<Bytes> keys, Map<Bytes, Bytes> found) {
    List<Bytes> others = new ArrayList<>();
    for (Bytes key : new TreeSet<>(keys)) {
      Optional<Mutation> own = buffer.bufferedWrite(rules.key(key));
      if (own.isEmpty()) {
        others.add(key);
      } else if (own.get().storesValue()) {
        found.put(key, own.get().value());
      }
    }
    return others;
  }

  CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    int rows = rules.scanLimit(limit);
    if (range.isEmpty()) {
      return CompletableFuture.completedFuture(ScanPage.EMPTY);
    }
    SortedMap<Bytes, Mutation> own = buffer.copyOf(range.start(), range.end());
    return calls.operation(
        backoff -> new MergedScan(snapshot, own, rows, backoff.onBehalfOf(caller)).from(range));
  }
}
