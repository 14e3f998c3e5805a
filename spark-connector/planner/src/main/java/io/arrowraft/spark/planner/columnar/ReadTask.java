package io.arrowraft.spark.planner.columnar;

import io.arrowraft.keys.KeyRange;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the input of one read task. It is sent to executors, so it contains only bytes and
 * numbers.
 *
 * @param plan the encoded plan request
 * @param ranges alternating start and end keys of the key ranges
 * @param timestamp read timestamp
 * @param ofIndex whether the ranges contain index entries
 * @param lookupPlan the encoded request that looks up rows if the plan returns handles from an
 *     index; otherwise empty
 */
public record ReadTask(
    byte[] plan, List<byte[]> ranges, long timestamp, boolean ofIndex, byte[] lookupPlan)
    implements Serializable {

  public static ReadTask of(byte[] plan, List<KeyRange> ranges, long timestamp) {
    List<byte[]> bounds = new ArrayList<>();
    for (KeyRange range : ranges) {
      bounds.add(range.start().toByteArray());
      bounds.add(range.end().toByteArray());
    }
    return new ReadTask(plan, bounds, timestamp, false, new byte[0]);
  }

  public ReadTask throughIndex(byte[] lookup) {
    return new ReadTask(plan, ranges, timestamp, true, lookup);
  }

  public List<KeyRange> keyRanges() {
    List<KeyRange> result = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i += 2) {
      result.add(KeyRange.of(ranges.get(i), ranges.get(i + 1)));
    }
    return result;
  }
}
