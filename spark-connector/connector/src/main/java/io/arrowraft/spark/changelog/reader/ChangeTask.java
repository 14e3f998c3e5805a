package io.arrowraft.spark.changelog.reader;

import io.arrowraft.keys.KeyRange;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the input of one change task. It is sent to executors, so it contains only bytes and
 * numbers.
 *
 * @param ranges alternating start and end keys of the key ranges
 * @param after start of the commit timestamp interval, exclusive
 * @param upTo end of the commit timestamp interval, inclusive
 */
public record ChangeTask(List<byte[]> ranges, long after, long upTo, Kind kind)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The kind of read. */
  public enum Kind {
    CHANGES,
    /**
     * All rows that exist at {@code upTo}, each reported as an insert at its last commit timestamp.
     */
    STATE,
    /**
     * Like {@code STATE}, but every row is reported as an insert at {@code upTo}, the timestamp at
     * which the table was created with these rows.
     */
    FIRST_ROWS
  }

  public static ChangeTask of(List<KeyRange> ranges, long after, long upTo, Kind kind) {
    List<byte[]> bounds = new ArrayList<>();
    for (KeyRange range : ranges) {
      bounds.add(range.start().toByteArray());
      bounds.add(range.end().toByteArray());
    }
    return new ChangeTask(bounds, after, upTo, kind);
  }

  public List<KeyRange> keyRanges() {
    List<KeyRange> result = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i += 2) {
      result.add(KeyRange.of(ranges.get(i), ranges.get(i + 1)));
    }
    return result;
  }
}
