package io.arrowraft.server.split;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.KeyRanges;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Chooses the split key of a hot region from the sampled key ranges of its requests. The best key
 * balances the load between both sides and crosses the fewest ranges. Based on TiKV's load-based
 * split.
 */
final class LoadSplitPoint {
  /** Minimum number of sampled requests needed to choose a split key. */
  private static final int SAMPLES_MIN = 20;

  /** Maximum load imbalance between the two sides. Beyond it, a split brings little relief. */
  private static final double IMBALANCE_MAX = 0.5;

  /**
   * Maximum fraction of sampled ranges that may cross the split key. Each such request would become
   * two requests after the split.
   */
  private static final double CUT_MAX = 0.5;

  private LoadSplitPoint() {}

  /**
   * Chooses a split key.
   *
   * @return a key inside the region that does not divide a row; empty if no split would help, for
   *     example when one key has all the load or every scan covers the whole region
   */
  static Optional<byte[]> choose(Region region, List<KeyRange> samples) {
    if (samples.size() < SAMPLES_MIN) {
      return Optional.empty();
    }
    byte[][] starts = new byte[samples.size()][];
    byte[][] ends = new byte[samples.size()][];
    TreeSet<byte[]> candidates = new TreeSet<>(Arrays::compareUnsigned);
    int bounded = 0;
    for (int i = 0; i < starts.length; i++) {
      KeyRange span = samples.get(i);
      starts[i] = span.start().unsafeArray();
      if (!span.end().isEmpty()) {
        ends[bounded++] = span.end().unsafeArray();
      }
      byte[] row = Memcomparable.withoutSuffix(starts[i]);
      if (KeyRanges.containsInside(region, row)) {
        candidates.add(row);
      }
    }
    Arrays.sort(starts, Arrays::compareUnsigned);
    byte[][] sortedEnds = Arrays.copyOf(ends, bounded);
    Arrays.sort(sortedEnds, Arrays::compareUnsigned);
    return best(candidates, starts, sortedEnds);
  }

  private static Optional<byte[]> best(TreeSet<byte[]> candidates, byte[][] starts, byte[][] ends) {
    byte[] best = null;
    double bestScore = Double.MAX_VALUE;
    for (byte[] candidate : candidates) {
      int left = below(ends, candidate, true);
      int right = starts.length - below(starts, candidate, false);
      int cut = starts.length - left - right;
      if (left + right == 0) {
        continue;
      }
      double imbalance = Math.abs(left - right) / (double) (left + right);
      double cutShare = cut / (double) starts.length;
      if (imbalance <= IMBALANCE_MAX && cutShare <= CUT_MAX && imbalance + cutShare < bestScore) {
        bestScore = imbalance + cutShare;
        best = candidate;
      }
    }
    return Optional.ofNullable(best).map(key -> encoded(key, starts, ends));
  }

  /**
   * Returns a key with a valid memcomparable encoding that divides the samples as {@code key} does,
   * or {@code key} itself if there is none.
   */
  private static byte[] encoded(byte[] key, byte[][] starts, byte[][] ends) {
    int startsBelow = below(starts, key, false);
    int endsBelow = below(ends, key, false);
    if (startsBelow == 0 || below(ends, key, true) > endsBelow) {
      return key;
    }
    byte[] before = starts[startsBelow - 1];
    if (endsBelow > 0 && Arrays.compareUnsigned(before, ends[endsBelow - 1]) < 0) {
      before = ends[endsBelow - 1];
    }
    return Memcomparable.boundBetween(before, key);
  }

  /** Counts the sorted keys that are below {@code bound}, or equal to it if {@code orEqual}. */
  private static int below(byte[][] sorted, byte[] bound, boolean orEqual) {
    int low = 0;
    int high = sorted.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Arrays.compareUnsigned(sorted[middle], bound);
      if (order < 0 || (orEqual && order == 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
