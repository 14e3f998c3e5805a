package io.arrowraft.spark.changelog;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.spark.changelog.TableHistory.Span;
import io.arrowraft.spark.changelog.reader.ChangePages;
import io.arrowraft.spark.changelog.reader.ChangeTask;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.connector.read.streaming.ReadLimit;

/**
 * Finds where a micro-batch must end to stay within {@code maxRowsPerTrigger} and {@code
 * maxBytesPerTrigger}. The stores keep no counts by commit, so the driver reads the rows to count
 * them. Confined to the stream's thread.
 */
final class BatchLimits {
  /** Size of a micro-batch of existing rows if the options set no size. */
  private static final long SNAPSHOT_BYTES = 4L << 30;

  /** From this size on, existing rows are divided by whole regions, without reading them. */
  private static final long ESTIMATED_BYTES_MIN = 256L << 20;

  private static final long UNKNOWN_REGION_BYTES = 64L << 20;

  /** Maximum number of commits whose sizes are kept for later micro-batches. */
  private static final int COMMITS_MAX = 100_000;

  private record Size(long rows, long bytes) {
    static final Size NONE = new Size(0, 0);

    /** Exceeds every limit, without overflowing when it is added to others. */
    static final Size IMPORT = new Size(1L << 50, 1L << 50);

    static Size of(CommittedChange change) {
      return new Size(
          1, (long) change.key().length() + change.value().map(Bytes::length).orElse(0));
    }

    Size plus(Size other) {
      return new Size(rows + other.rows, bytes + other.bytes);
    }
  }

  private final ChangePlan plan;
  private final ChangelogOptions options;

  /** The size of each unread commit up to {@link #countedUpTo}. */
  private final NavigableMap<Long, Size> commits = new TreeMap<>();

  private long countedUpTo;

  BatchLimits(ChangePlan plan) {
    this.plan = plan;
    this.options = plan.options();
  }

  /** Returns the limit to declare to Spark, which replaces it only under {@code Trigger.Once}. */
  ReadLimit readLimit() {
    if (options.rowsMax().isPresent()) {
      return ReadLimit.maxRows(options.rowsMax().getAsLong());
    }
    return plan.insertsOnly() || isLimited()
        ? ReadLimit.maxBytes(options.bytesMax().orElse(SNAPSHOT_BYTES))
        : ReadLimit.allAvailable();
  }

  private boolean isLimited() {
    return options.rowsMax().isPresent() || options.bytesMax().isPresent();
  }

  private boolean exceeds(Size size) {
    return size.rows() > options.rowsMax().orElse(Long.MAX_VALUE)
        || size.bytes() > options.bytesMax().orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the first key that does not fit into a micro-batch of existing rows, or empty if all
   * fit. A change stream is not divided by key, because Spark would drop rows with earlier commit
   * times as late.
   */
  Optional<Bytes> endOfRows(KeyRange unread, long timestamp) {
    if (!plan.insertsOnly()) {
      return Optional.empty();
    }
    long bytesMax = options.bytesMax().orElse(SNAPSHOT_BYTES);
    if (options.rowsMax().isEmpty() && bytesMax >= ESTIMATED_BYTES_MIN) {
      return endOfRegions(unread, bytesMax);
    }
    Size total = Size.NONE;
    ChangePages pages = open(unread, 0, timestamp, ChangeTask.Kind.STATE);
    for (var page = pages.next(); page.isPresent(); page = pages.next()) {
      for (CommittedChange row : page.get()) {
        if (row.value().isPresent()) {
          total = total.plus(Size.of(row));
          if (total.rows() > 1 && exceeds(total)) {
            return Optional.of(row.key());
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Bytes> endOfRegions(KeyRange unread, long bytesMax) {
    long total = 0;
    for (RegionSlice region : plan.cluster().regions(List.of(unread))) {
      long bytes = region.estimatedBytes() > 0 ? region.estimatedBytes() : UNKNOWN_REGION_BYTES;
      if (total > 0 && total + bytes > bytesMax) {
        return Optional.of(region.ranges().get(0).start());
      }
      total += bytes;
    }
    return Optional.empty();
  }

  /**
   * Returns the end of a micro-batch of the changes in {@code (after, upTo]}, which includes at
   * least one commit.
   *
   * @param after must not decrease from call to call
   */
  long endOfChanges(TableHistory.Route route, long after, long upTo) {
    if (!isLimited()) {
      return upTo;
    }
    commits.headMap(after, true).clear();
    countedUpTo = Math.max(countedUpTo, after);
    if (firstExcess().isEmpty() && countedUpTo < upTo) {
      count(route, upTo);
    }
    long end = firstExcess().map(commit -> commit - 1).orElse(countedUpTo);
    if (!plan.insertsOnly() && end < upTo) {
      // See BatchClock for why a change stream does not divide a millisecond.
      end = Timestamps.lastOf(Timestamps.physicalMillis(commits.floorKey(end)));
    }
    return Math.min(end, upTo);
  }

  private Optional<Long> firstExcess() {
    Size total = Size.NONE;
    for (Map.Entry<Long, Size> commit : commits.entrySet()) {
      boolean isFirst = total.rows() == 0;
      total = total.plus(commit.getValue());
      if (!isFirst && exceeds(total)) {
        return Optional.of(commit.getKey());
      }
    }
    return Optional.empty();
  }

  private void count(TableHistory.Route route, long upTo) {
    long after = countedUpTo;
    long end = upTo;
    for (Span span : route.spans()) {
      if (span.upTo() <= after) {
        continue;
      }
      if (span.kind() == ChangeTask.Kind.FIRST_ROWS) {
        end = add(span.upTo(), Size.IMPORT, end);
        continue;
      }
      ChangePages pages =
          open(
              TableKeys.tableRange(span.tableId()),
              Math.max(after, span.after()),
              span.upTo(),
              span.kind());
      for (var page = pages.next(); page.isPresent(); page = pages.next()) {
        for (CommittedChange change : page.get()) {
          end = add(change.commit().value(), Size.of(change), end);
        }
      }
    }
    countedUpTo = end;
  }

  /** Counts a change, and returns the timestamp up to which the kept counts are complete. */
  private long add(long commit, Size size, long end) {
    if (commit <= end) {
      commits.merge(commit, size, Size::plus);
    }
    return commits.size() > COMMITS_MAX ? commits.pollLastEntry().getKey() - 1 : end;
  }

  private ChangePages open(KeyRange keys, long after, long upTo, ChangeTask.Kind kind) {
    return plan.cluster().history().changes().open(ChangeTask.of(List.of(keys), after, upTo, kind));
  }
}
