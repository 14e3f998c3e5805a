package io.arrowraft.kv.bulk;

import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.SharedDefaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Options that control how an import slices, sorts and sends its pairs.
 *
 * @param inKeyOrder whether the input is in ascending key order. If true, an out-of-order pair
 *     fails the import. If false, all pairs are read and sorted before the first is sent
 * @param sliceBytes approximate size of the keys and values in a slice, the unit that is sent
 *     together
 * @param slicesInFlight maximum number of slices in flight
 * @param messageBytes approximate size of the keys and values in one message
 * @param regionBytes number of bytes after which the import splits off a new region, so that the
 *     stores do not have to split during the load
 * @param sortBytes maximum size of the keys and values sorted in memory; the rest is spilled to
 *     files
 * @param sortDirectory directory for spill files; if empty, the system's temporary directory
 * @param sliceTimeout timeout for one slice, including retries; if the cluster is overloaded, it is
 *     extended up to the client's stall timeout
 * @param resumed whether the range may contain data from an earlier run of the same import
 */
public record ImportOptions(
    boolean inKeyOrder,
    int sliceBytes,
    int slicesInFlight,
    int messageBytes,
    long regionBytes,
    int sortBytes,
    Optional<Path> sortDirectory,
    Duration sliceTimeout,
    boolean resumed) {
  public ImportOptions {
    Objects.requireNonNull(sortDirectory, "sortDirectory");
    if (slicesInFlight < 1 || messageBytes < 1 || sliceBytes < messageBytes) {
      throw new IllegalArgumentException(
          "slicesInFlight and messageBytes must be positive, and sliceBytes must be at least messageBytes: slicesInFlight="
              + slicesInFlight
              + ", sliceBytes="
              + sliceBytes
              + ", messageBytes="
              + messageBytes);
    }
    if (regionBytes < sliceBytes || sortBytes < 1) {
      throw new IllegalArgumentException(
          "regionBytes must be at least sliceBytes, and sortBytes must be positive: regionBytes="
              + regionBytes
              + ", sortBytes="
              + sortBytes);
    }
    if (sliceTimeout.isNegative() || sliceTimeout.isZero()) {
      throw new IllegalArgumentException(
          "sliceTimeout must be positive: " + Durations.format(sliceTimeout));
    }
  }

  /**
   * Returns the defaults: 16 MiB slices, two in flight, a 256 MiB sort buffer and a two-minute
   * slice timeout.
   */
  public static ImportOptions defaults() {
    return new ImportOptions(
        false,
        16 << 20,
        2,
        512 << 10,
        SharedDefaults.REGION_SPLIT_BYTES,
        256 << 20,
        Optional.empty(),
        Duration.ofMinutes(2),
        false);
  }

  /**
   * Returns a copy that resumes an import that failed or whose process died. All pairs are imported
   * again and replace the existing ones, so the input must be the same.
   */
  public ImportOptions resuming() {
    return new ImportOptions(
        inKeyOrder,
        sliceBytes,
        slicesInFlight,
        messageBytes,
        regionBytes,
        sortBytes,
        sortDirectory,
        sliceTimeout,
        true);
  }

  /** Returns a copy for input that is already in ascending key order. */
  public ImportOptions ofSortedPairs() {
    return withKeyOrder(true);
  }

  /** Returns a copy with {@code inKeyOrder} set to {@code ascending}. */
  public ImportOptions withKeyOrder(boolean ascending) {
    return new ImportOptions(
        ascending,
        sliceBytes,
        slicesInFlight,
        messageBytes,
        regionBytes,
        sortBytes,
        sortDirectory,
        sliceTimeout,
        resumed);
  }

  /** Returns a copy with the given slice size, number of slices in flight and message size. */
  public ImportOptions withSlices(int bytes, int inFlight, int message) {
    return new ImportOptions(
        inKeyOrder,
        bytes,
        inFlight,
        message,
        Math.max(regionBytes, bytes),
        sortBytes,
        sortDirectory,
        sliceTimeout,
        resumed);
  }

  /** Returns a copy with the given in-memory sort limit. */
  public ImportOptions withSortBytes(int bytes) {
    return new ImportOptions(
        inKeyOrder,
        sliceBytes,
        slicesInFlight,
        messageBytes,
        regionBytes,
        bytes,
        sortDirectory,
        sliceTimeout,
        resumed);
  }
}
