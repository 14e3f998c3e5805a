package io.arrowraft.storage.mvcc;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Settings of a scan.
 *
 * @param view what may be seen
 * @param reverse from the end of the range to its start
 * @param keyOnly leave the values empty and save reading them
 * @param valueOnly leave the keys empty and save decoding them
 * @param fillCache whether the scan may displace blocks in the cache
 * @param locksMax how many blocking locks to report at once, so that a client resolves them
 *     together
 * @param sampleStep take the first of every so many visible rows; 1 for all of them
 * @param cancelled asked every so often; a scan that is no longer wanted stops with a result
 */
@RecordBuilder
public record ScanOptions(
    ReadView view,
    boolean reverse,
    boolean keyOnly,
    boolean valueOnly,
    boolean fillCache,
    int locksMax,
    int sampleStep,
    BooleanSupplier cancelled)
    implements ScanOptionsBuilder.With {
  private static final int LOCKS_MAX_DEFAULT = 64;

  public ScanOptions {
    Objects.requireNonNull(view, "view");
    Objects.requireNonNull(cancelled, "cancelled");
    if (locksMax < 1) {
      throw new IllegalArgumentException("locksMax must be positive, was " + locksMax);
    }
    if (sampleStep < 1) {
      throw new IllegalArgumentException("sampleStep must be positive, was " + sampleStep);
    }
  }

  /** A forward scan with values that nothing cancels. */
  public static ScanOptions forward(ReadView view) {
    return new ScanOptions(view, false, false, false, true, LOCKS_MAX_DEFAULT, 1, () -> false);
  }

  /** A reverse scan with values that nothing cancels. */
  public static ScanOptions backward(ReadView view) {
    return new ScanOptions(view, true, false, false, true, LOCKS_MAX_DEFAULT, 1, () -> false);
  }
}
