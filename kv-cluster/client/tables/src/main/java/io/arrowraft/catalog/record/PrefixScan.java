package io.arrowraft.catalog.record;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.TransactionalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads all catalog keys that have a prefix, with one request for each page. */
public final class PrefixScan {
  private static final int PAGE = 1000;

  private PrefixScan() {}

  public static CompletableFuture<List<KeyValue>> pairs(TransactionalReader reader, Bytes prefix) {
    return scan(
        reader, ScanRange.of(prefix, MetaKeys.endOf(prefix)), pair -> pair, new ArrayList<>());
  }

  /** Adds the decoded pairs of a range to {@code found}, and returns it. */
  public static <T> CompletableFuture<List<T>> scan(
      TransactionalReader reader, ScanRange range, Function<KeyValue, T> decode, List<T> found) {
    return reader
        .scan(range, PAGE)
        .thenCompose(
            page -> {
              page.pairs().forEach(pair -> found.add(decode.apply(pair)));
              return page.continuation()
                  .map(next -> scan(reader, range.continuedAt(next), decode, found))
                  .orElseGet(() -> CompletableFuture.completedFuture(found));
            });
  }
}
