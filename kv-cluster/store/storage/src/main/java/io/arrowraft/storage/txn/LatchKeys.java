package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Sorts and deduplicates latch keys. Acquiring latches in key order prevents deadlocks. */
final class LatchKeys {
  private LatchKeys() {}

  static List<Bytes> of(Collection<Bytes> keys) {
    return List.copyOf(new TreeSet<>(keys));
  }
}
