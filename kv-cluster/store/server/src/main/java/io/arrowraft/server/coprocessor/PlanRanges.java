package io.arrowraft.server.coprocessor;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.server.txn.RegionBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The key ranges of a request: unencoded, in ascending order and non-overlapping.
 *
 * @param ranges ranges with an inclusive start and an exclusive end; the last may have an empty
 *     end, meaning the end of the region
 */
record PlanRanges(List<KeyRange> ranges) {

  PlanRanges {
    ranges = List.copyOf(ranges);
  }

  /**
   * Parses the ranges of a request. Returns empty if there are none, or if they overlap or are out
   * of order.
   */
  static Optional<PlanRanges> of(List<io.arrowraft.proto.coprocessor.KeyRange> wanted) {
    List<KeyRange> ranges = new ArrayList<>(wanted.size());
    Bytes last = Bytes.EMPTY;
    for (int i = 0; i < wanted.size(); i++) {
      Bytes start = Bytes.wrap(wanted.get(i).getStart().toByteArray());
      Bytes end = Bytes.wrap(wanted.get(i).getEnd().toByteArray());
      boolean open = end.isEmpty();
      if (start.compareTo(last) < 0
          || (open && i + 1 < wanted.size())
          || (!open && start.compareTo(end) > 0)) {
        return Optional.empty();
      }
      ranges.add(new KeyRange(start, end));
      last = end;
    }
    return ranges.isEmpty() ? Optional.empty() : Optional.of(new PlanRanges(ranges));
  }

  /** Rejects ranges that are not within the region. */
  void requireInside(RegionBounds bounds) {
    for (KeyRange range : ranges) {
      if (range.start().equals(range.end()) && !range.end().isEmpty()) {
        continue;
      }
      bounds.requireContains(Memcomparable.encode(range.start()));
      if (!range.end().isEmpty()) {
        bounds.requireContainsAsEnd(Memcomparable.encode(range.end()));
      }
    }
  }

  /**
   * Returns whether a single range covers the whole region, as it does for most regions in a scan
   * of a large table.
   */
  boolean cover(KeyRange region) {
    return ranges.size() == 1 && Memcomparable.encode(ranges.get(0)).within(region).equals(region);
  }

  /**
   * Returns the range completed by a scan that resumes at {@code resume}: the keys below it for an
   * ascending scan, or the keys at and above it for a descending scan.
   */
  io.arrowraft.proto.coprocessor.KeyRange coveredUntil(Bytes resume, boolean descending) {
    return descending
        ? covered(resume, ranges.get(ranges.size() - 1).end())
        : covered(ranges.get(0).start(), resume);
  }

  /** Returns the range that spans all requested ranges. */
  KeyRange span() {
    return new KeyRange(ranges.get(0).start(), ranges.get(ranges.size() - 1).end());
  }

  /** Returns the {@link #span} as a message. */
  io.arrowraft.proto.coprocessor.KeyRange coveredWhole() {
    return covered(ranges.get(0).start(), ranges.get(ranges.size() - 1).end());
  }

  private static io.arrowraft.proto.coprocessor.KeyRange covered(Bytes start, Bytes end) {
    return io.arrowraft.proto.coprocessor.KeyRange.newBuilder()
        .setStart(wrap(start))
        .setEnd(wrap(end))
        .build();
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
