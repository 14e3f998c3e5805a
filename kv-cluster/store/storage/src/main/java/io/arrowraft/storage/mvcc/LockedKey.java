package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/** A lock and its user key, which together let a client resolve the lock. */
public record LockedKey(Bytes key, Lock lock) {
  public LockedKey {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(lock, "lock");
  }
}
