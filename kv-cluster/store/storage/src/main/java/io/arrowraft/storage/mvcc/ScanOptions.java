package io.arrowraft.storage.mvcc;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Options for a scan.
 *
 * @param view determines which versions are visible
 * @param reverse whether to scan from the end of the range to its start
 * @param keyOnly whether to skip reading values and return them empty
 * @param valueOnly whether to skip decoding keys and return them empty
 * @param fillCache whether the scan fills the block cache
 * @param locksMax maximum number of blocking locks per result, so that a client can resolve them in
 *     one batch
 * @param sampleStep returns only the first of every {@code sampleStep} visible rows; 1 for all rows
 * @param cancelled polled periodically; if true, the scan stops with {@link ScanResult.Cancelled}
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

  /** Returns options for a non-cancellable forward scan of keys and values. */
  public static ScanOptions forward(ReadView view) {
    return new ScanOptions(view, false, false, false, true, LOCKS_MAX_DEFAULT, 1, () -> false);
  }

  /** Returns options for a non-cancellable reverse scan of keys and values. */
  public static ScanOptions backward(ReadView view) {
    return new ScanOptions(view, true, false, false, true, LOCKS_MAX_DEFAULT, 1, () -> false);
  }
}
