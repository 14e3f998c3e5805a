package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.pd.EtcdLease;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Holds the leases and the keys attached to each. */
final class Leases {
  private final TreeMap<Long, EtcdLease> leases = new TreeMap<>();
  private final TreeMap<Long, TreeSet<ByteString>> attached = new TreeMap<>();

  void put(EtcdLease lease) {
    leases.put(lease.getId(), lease);
  }

  void remove(long id) {
    leases.remove(id);
    attached.remove(id);
  }

  /** Returns the lease, or null if it does not exist. */
  EtcdLease get(long id) {
    return leases.get(id);
  }

  /** Returns all leases, ordered by id. */
  Collection<EtcdLease> all() {
    return Collections.unmodifiableCollection(leases.values());
  }

  /**
   * Updates the lease attachment of a changed key. {@code before} or {@code after} is null if the
   * key does not exist at that point.
   */
  void moved(ByteString key, Version before, Version after) {
    long from = lease(before);
    long to = lease(after);
    if (from == to) {
      return;
    }
    if (from != 0) {
      attached.computeIfPresent(
          from,
          (id, keys) -> {
            keys.remove(key);
            return keys.isEmpty() ? null : keys;
          });
    }
    if (to != 0) {
      attached
          .computeIfAbsent(to, id -> new TreeSet<>(ByteString.unsignedLexicographicalComparator()))
          .add(key);
    }
  }

  private static long lease(Version version) {
    return version == null || version.deleted() ? 0 : version.pair().getLease();
  }

  /** Returns the keys attached to a lease, in key order. */
  Set<ByteString> keys(long id) {
    TreeSet<ByteString> keys = attached.get(id);
    return keys == null ? Set.of() : Collections.unmodifiableSet(keys);
  }
}
