package io.arrowraft.kv.fake;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The lock, the versions and the rollback records of one key in {@link NaiveMvcc}. */
final class Cell {
  /**
   * A lock and its pending value.
   *
   * @param generation generation of the flush that wrote the lock; 0 for a prewrite
   */
  record Lock(LockInfo info, ByteString value, long generation) {
    Lock(LockInfo info, ByteString value) {
      this(info, value, 0);
    }
  }

  record Flushed(long generation, Op op, ByteString value) {}

  record Version(long startTs, Op op, ByteString value) {}

  Lock lock;

  /** The latest flush of each writer under the current lock. */
  final TreeMap<Long, Flushed> flushes = new TreeMap<>();

  final TreeMap<Long, Version> versions = new TreeMap<>();
  final Set<Long> rolledBack = new HashSet<>();

  Optional<Long> commitOf(long startTs) {
    return versions.entrySet().stream()
        .filter(entry -> entry.getValue().startTs == startTs)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  Optional<ByteString> visible(long ts) {
    for (Version version : versions.headMap(ts, true).descendingMap().values()) {
      if (version.op == Op.Put || version.op == Op.Insert) {
        return Optional.of(version.value);
      }
      if (version.op == Op.Del) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }
}
