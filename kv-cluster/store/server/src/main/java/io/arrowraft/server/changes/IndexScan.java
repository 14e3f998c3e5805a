package io.arrowraft.server.changes;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A skip scan of the commit index for one key range and interval. It costs one step for each entry
 * in the range, and up to two seeks for each bucket in which the table was written.
 */
final class IndexScan {
  /** Beyond this number of steps, scanning a region is about as fast as seeking its keys. */
  static final int STEPS_MAX = 32_768;

  private final EngineIterator entries;
  private final KeyRange range;
  private final long after;
  private final long upTo;
  private final SortedSet<Bytes> keys = new TreeSet<>();
  private int steps;

  private IndexScan(EngineIterator entries, KeyRange range, long after, long upTo) {
    this.entries = entries;
    this.range = range;
    this.after = after;
    this.upTo = upTo;
  }

  /**
   * Returns the encoded keys in a range that have an entry in {@code (after, upTo]}, or empty if
   * there are too many.
   */
  static Optional<SortedSet<Bytes>> run(
      EngineReader engine, KeyRange range, long after, long upTo) {
    try (EngineIterator entries = engine.iterator(ColumnFamily.COMMITS, IterateOptions.all())) {
      IndexScan scan = new IndexScan(entries, range, after, upTo);
      KeyRange tables = range.within(IndexKeys.TABLES);
      if (!tables.equals(range)) {
        scan.groups(IndexKeys.OTHER_GROUP, IndexKeys.OTHER_GROUP);
      }
      if (!tables.isEmpty()) {
        scan.groups(
            IndexKeys.group(tables.start().unsafeArray()),
            IndexKeys.group(tables.end().unsafeArray()));
      }
      return scan.steps > STEPS_MAX ? Optional.empty() : Optional.of(scan.keys);
    }
  }

  private void groups(byte[] first, byte[] last) {
    byte[] start = range.start().unsafeArray();
    long firstBucket = IndexKeys.bucketOf(after);
    long lastBucket = IndexKeys.bucketOf(upTo);
    boolean more = entries.seek(IndexKeys.entry(first, firstBucket, start));
    while (more && ++steps <= STEPS_MAX) {
      byte[] entry = entries.key();
      byte[] group = IndexKeys.group(entry);
      if (Arrays.compareUnsigned(group, last) > 0) {
        return;
      } else if (IndexKeys.isMarker(entry) || IndexKeys.bucket(entry) < firstBucket) {
        more = entries.seek(IndexKeys.entry(group, firstBucket, start));
      } else if (IndexKeys.bucket(entry) > lastBucket) {
        more = entries.seek(IndexKeys.end(group));
      } else {
        more = visit(group, IndexKeys.bucket(entry), IndexKeys.recordKey(entry));
      }
    }
  }

  private boolean visit(byte[] group, long bucket, byte[] recordKey) {
    byte[] start = range.start().unsafeArray();
    if (!range.contains(recordKey)) {
      boolean precedes = Arrays.compareUnsigned(recordKey, start) < 0;
      return entries.seek(IndexKeys.entry(group, precedes ? bucket : bucket + 1, start));
    }
    long commitTs = MvccKeys.timestamp(recordKey);
    if (Timestamps.isAfter(commitTs, after) && !Timestamps.isAfter(commitTs, upTo)) {
      keys.add(Bytes.wrap(MvccKeys.withoutTimestamp(recordKey)));
    }
    return entries.next();
  }
}
