package io.arrowraft.client;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Fetches the batches of one execution of a {@link Scan}. */
interface Cursor<T> {
  /**
   * Some items of a scan.
   *
   * @param continuation the key at which the next batch starts; empty at the end of the range
   */
  record Batch<T>(List<T> items, Optional<Bytes> continuation) {}

  /**
   * Returns up to {@code limit} items. A batch may be shorter even if more items follow. It has one
   * more item if it would otherwise end between two rows with the same key of a unique index.
   */
  Batch<T> fetch(boolean descending, Optional<Bytes> continuation, int limit);

  /** Returns whether all wanted items must be requested in one batch, to be consistent. */
  default boolean needsSingleBatch() {
    return false;
  }

  /** Returns whether any item follows a continuation key. */
  default boolean hasMore(boolean descending, Bytes continuation) {
    return !fetch(descending, Optional.of(continuation), 1).items().isEmpty();
  }

  /** Returns a cursor over the keys from {@code start} to {@code end}. */
  static Cursor<KeyValue> ofKeys(
      Bytes start, Bytes end, BiFunction<ScanRange, Integer, ScanPage> scan) {
    return (descending, continuation, limit) -> {
      ScanRange whole = new ScanRange(start, end, descending, false);
      ScanPage page = scan.apply(continuation.map(whole::narrowedTo).orElse(whole), limit);
      return new Batch<>(page.pairs(), page.continuation());
    };
  }
}
