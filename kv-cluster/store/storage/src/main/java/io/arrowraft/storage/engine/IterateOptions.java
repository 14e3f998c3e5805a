package io.arrowraft.storage.engine;

import java.util.Objects;

/**
 * Bounds and options of an iterator.
 *
 * @param lower inclusive lower bound; empty for none
 * @param upper exclusive upper bound; empty for none
 * @param fillCache whether blocks that are read enter the block cache; false for long scans
 * @param narrowing whether {@link EngineIterator#seekWithin} may be called
 */
public record IterateOptions(byte[] lower, byte[] upper, boolean fillCache, boolean narrowing) {
  private static final byte[] UNBOUNDED = new byte[0];

  public IterateOptions {
    Objects.requireNonNull(lower, "lower");
    Objects.requireNonNull(upper, "upper");
  }

  /** Returns options without bounds. */
  public static IterateOptions all() {
    return range(UNBOUNDED, UNBOUNDED);
  }

  /** Returns options for the range {@code [lower, upper)}. An empty bound means unbounded. */
  public static IterateOptions range(byte[] lower, byte[] upper) {
    return new IterateOptions(lower, upper, true, false);
  }

  /** Returns a copy that does not fill the block cache. */
  public IterateOptions withoutFillingCache() {
    return new IterateOptions(lower, upper, false, narrowing);
  }

  /** Returns a copy that allows {@link EngineIterator#seekWithin}. */
  public IterateOptions withNarrowing() {
    return new IterateOptions(lower, upper, fillCache, true);
  }
}
