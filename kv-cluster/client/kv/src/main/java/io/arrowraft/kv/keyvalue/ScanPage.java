package io.arrowraft.kv.keyvalue;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * One page of scan results.
 *
 * @param pairs the pairs, in scan order
 * @param continuation the key at which to resume if the limit was reached: the start of the
 *     remaining range, or its end for a descending scan. Empty once the range is exhausted
 */
public record ScanPage(List<KeyValue> pairs, Optional<Bytes> continuation) {
  /** The result of scanning a range that contains no keys. */
  public static final ScanPage EMPTY = new ScanPage(List.of(), Optional.empty());

  public ScanPage {
    pairs = List.copyOf(pairs);
  }
}
