package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.keys.Bytes;

/** A key of a delta. It remembers its place among the chunk's keys from one overlay to the next. */
final class ChangedKey {
  private static final int UNKNOWN = Integer.MIN_VALUE;

  private final Bytes key;
  private volatile int place = UNKNOWN;

  ChangedKey(Bytes key) {
    this.key = key;
  }

  Bytes key() {
    return key;
  }

  /** As {@link PackedKeys#search}. */
  int placeIn(PackedKeys keys) {
    if (place == UNKNOWN) {
      place = keys.search(key);
    }
    return place;
  }
}
