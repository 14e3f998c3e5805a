package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Stores the versions of all keys, indexed by key and by revision.
 *
 * <p>For example, after {@code put a}, {@code put b}, {@code put a}, {@code delete b}:
 *
 * <pre>
 * a: 2, 4          2: a
 * b: 3, 5 deleted  3: b
 *                  4: a
 *                  5: b deleted
 * </pre>
 *
 * Compacting to 4 drops {@code a@2} and keeps {@code b@3}, which is visible at revision 4.
 * Compacting to 6 would drop all versions of {@code b}.
 */
final class History {
  static final long NEWEST = Long.MAX_VALUE;

  private final TreeMap<ByteString, List<Version>> keys =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final TreeMap<Long, List<Version>> revisions = new TreeMap<>();
  private long bytes;
  private long liveBytes;

  /** Adds a version. While the state is being loaded, versions may arrive in any order. */
  void add(Version version) {
    List<Version> ofKey = keys.computeIfAbsent(version.key(), key -> new ArrayList<>(1));
    liveBytes -= liveBytes(ofKey);
    insert(ofKey, version, Comparator.comparingLong(Version::revision));
    liveBytes += liveBytes(ofKey);
    bytes += version.bytes();
    insert(
        revisions.computeIfAbsent(version.revision(), revision -> new ArrayList<>(1)),
        version,
        Comparator.comparingInt(Version::order));
  }

  private static void insert(List<Version> versions, Version added, Comparator<Version> order) {
    int at = versions.size();
    while (at > 0 && order.compare(versions.get(at - 1), added) > 0) {
      at--;
    }
    versions.add(at, added);
  }

  private static long liveBytes(List<Version> versions) {
    Version newest = versions.isEmpty() ? null : versions.get(versions.size() - 1);
    return newest == null || newest.deleted() ? 0 : newest.bytes();
  }

  /** Returns the version of the key visible at {@code revision}, or null if there is none. */
  Version at(ByteString key, long revision) {
    List<Version> versions = keys.get(key);
    return versions == null ? null : live(versions, revision);
  }

  private static Version live(List<Version> versions, long revision) {
    int newest = newestUpTo(versions, revision);
    return newest < 0 || versions.get(newest).deleted() ? null : versions.get(newest);
  }

  private static int newestUpTo(List<Version> versions, long revision) {
    int at = versions.size() - 1;
    if (at < 0 || versions.get(at).revision() <= revision) {
      return at;
    }
    int low = -1;
    while (at - low > 1) {
      int middle = (low + at) >>> 1;
      if (versions.get(middle).revision() <= revision) {
        low = middle;
      } else {
        at = middle;
      }
    }
    return low;
  }

  /**
   * Passes the versions in a span that are visible at {@code revision} to the consumer, in key
   * order.
   */
  void scan(Span span, long revision, Consumer<Version> found) {
    for (List<Version> versions : within(span).values()) {
      Version version = live(versions, revision);
      if (version != null) {
        found.accept(version);
      }
    }
  }

  private NavigableMap<ByteString, List<Version>> within(Span span) {
    if (span.end() == null) {
      return keys.tailMap(span.start(), true);
    }
    return span.isEmpty()
        ? Collections.emptyNavigableMap()
        : keys.subMap(span.start(), true, span.end(), false);
  }

  /**
   * Finds the first revision at or after {@code revision} that has changes, and returns those
   * changes. Returns an empty list if there is no such revision.
   */
  List<Version> changesFrom(long revision) {
    var next = revisions.ceilingEntry(revision);
    return next == null ? List.of() : Collections.unmodifiableList(next.getValue());
  }

  /** Drops the versions that no read or watch at or after {@code revision} can observe. */
  void compact(long revision, Consumer<Version> dropped) {
    var old = revisions.headMap(revision, true).values().iterator();
    while (old.hasNext()) {
      List<Version> versions = old.next();
      versions.removeIf(
          version -> {
            boolean drops = isSuperseded(version, revision);
            if (drops) {
              remove(version);
              dropped.accept(version);
            }
            return drops;
          });
      if (versions.isEmpty()) {
        old.remove();
      }
    }
  }

  private boolean isSuperseded(Version version, long revision) {
    List<Version> versions = keys.get(version.key());
    boolean newest = versions.get(newestUpTo(versions, revision)).revision() == version.revision();
    // Keep a deletion at exactly the compaction revision: a watch that starts there must receive
    // it.
    return !newest || (version.deleted() && version.revision() < revision);
  }

  private void remove(Version version) {
    List<Version> versions = keys.get(version.key());
    versions.remove(version);
    bytes -= version.bytes();
    if (versions.isEmpty()) {
      keys.remove(version.key());
    }
  }

  /** Visits every version in revision order. */
  void forEach(Consumer<Version> action) {
    revisions.values().forEach(versions -> versions.forEach(action));
  }

  /** Returns the approximate size of all versions, in bytes. */
  long bytes() {
    return bytes;
  }

  /** Returns the approximate size of the latest versions, in bytes. */
  long liveBytes() {
    return liveBytes;
  }

  /** Returns the number of distinct revisions retained. */
  int revisions() {
    return revisions.size();
  }
}
