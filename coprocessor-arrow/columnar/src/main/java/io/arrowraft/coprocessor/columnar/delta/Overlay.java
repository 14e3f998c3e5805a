package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.keys.Bytes;

/** A delta at one moment, in key order. It serves reads at all timestamps. Safe for any thread. */
public final class Overlay {
  private final Delta.Entry[] entries;
  private long[] hidden;

  Overlay(Delta.Entry[] entries) {
    this.entries = entries;
  }

  Delta.Entry get(int position) {
    return entries[position];
  }

  /** How many changes lie before a key. */
  int countBefore(Bytes key) {
    int low = 0;
    int high = entries.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries[middle].key().key().compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** A bit for each row of the chunk, set if it has changed. Not to be written to. */
  synchronized long[] hidden(PackedKeys keys) {
    if (hidden == null) {
      hidden = new long[(keys.rows() + Long.SIZE - 1) / Long.SIZE];
      for (Delta.Entry entry : entries) {
        int row = entry.key().placeIn(keys);
        if (row >= 0) {
          hidden[row / Long.SIZE] |= 1L << row;
        }
      }
    }
    return hidden;
  }
}
