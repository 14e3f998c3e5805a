package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The committed values of the keys that a pessimistic transaction most recently locked and read.
 * They cannot change while the locks are held, and the commit fails if a lock was lost, so a write
 * that follows a locking read needs no further request. Thread-safe.
 */
final class LockedValues {
  private static final long BYTES_MAX = 4L << 20;
  private static final long ENTRY_OVERHEAD_BYTES = 128;

  private final Map<Bytes, Optional<Bytes>> values = new LinkedHashMap<>();
  private long bytes;

  /** Records the value of a locked key; null if the key does not exist. */
  synchronized void put(Bytes key, Bytes value) {
    Optional<Bytes> known = Optional.ofNullable(value);
    if (values.putIfAbsent(key, known) == null) {
      bytes += sizeOf(key, known);
    }
    while (bytes > BYTES_MAX) {
      Iterator<Map.Entry<Bytes, Optional<Bytes>>> entries = values.entrySet().iterator();
      Map.Entry<Bytes, Optional<Bytes>> eldest = entries.next();
      bytes -= sizeOf(eldest.getKey(), eldest.getValue());
      entries.remove();
    }
  }

  /** Returns whether the key is known, and adds its value to {@code found} if it has one. */
  synchronized boolean readInto(Bytes key, Map<Bytes, Bytes> found) {
    if (!values.containsKey(key)) {
      return false;
    }
    values.get(key).ifPresent(value -> found.put(key, value));
    return true;
  }

  synchronized boolean isLocked(Bytes key) {
    return values.containsKey(key);
  }

  synchronized boolean isLockedAndAbsent(Bytes key) {
    return values.containsKey(key) && values.get(key).isEmpty();
  }

  private static long sizeOf(Bytes key, Optional<Bytes> value) {
    return ENTRY_OVERHEAD_BYTES + key.length() + value.map(Bytes::length).orElse(0);
  }
}
