package io.arrowraft.coprocessor.read;

import java.time.Duration;

/**
 * Cumulative statistics of a reader. Work that is repeated after a failed attempt is counted each
 * time.
 *
 * @param rowsScanned number of rows scanned, as reported by the stores
 * @param bytesScanned size of the stored values of the scanned rows, excluding keys
 * @param rowsReturned number of rows in the batches received
 * @param batches number of batches received
 * @param bytesReturned encoded size of the batches received
 * @param regions number of regions read to completion
 * @param retries number of retries, caused by moved regions, locks or unreachable stores
 * @param waited time that {@link TableReader#next()} spent waiting for stores
 * @param rowsFromChunks number of scanned rows that were read from column chunks
 * @param lacksChunks whether any rows were read from row storage for lack of column chunks
 * @param replicaRegions number of regions that were served by a learner or follower
 * @param freshness the longest time that a replica needed, after a request arrived, to catch up
 *     with all earlier commits
 * @param storeTime time that store workers spent executing the plan
 */
public record ReadStatistics(
    long rowsScanned,
    long bytesScanned,
    long rowsReturned,
    long batches,
    long bytesReturned,
    long regions,
    long retries,
    Duration waited,
    long rowsFromChunks,
    boolean lacksChunks,
    long replicaRegions,
    Duration freshness,
    Duration storeTime) {
  public static final ReadStatistics NONE = new ReadStatistics(0, 0, 0, 0, 0, 0, 0, Duration.ZERO);

  /** Creates statistics with no chunk reads, replica reads or store timings. */
  public ReadStatistics(
      long rowsScanned,
      long bytesScanned,
      long rowsReturned,
      long batches,
      long bytesReturned,
      long regions,
      long retries,
      Duration waited) {
    this(
        rowsScanned,
        bytesScanned,
        rowsReturned,
        batches,
        bytesReturned,
        regions,
        retries,
        waited,
        0,
        false,
        0,
        Duration.ZERO,
        Duration.ZERO);
  }

  public ReadStatistics plus(ReadStatistics other) {
    return new ReadStatistics(
        rowsScanned + other.rowsScanned,
        bytesScanned + other.bytesScanned,
        rowsReturned + other.rowsReturned,
        batches + other.batches,
        bytesReturned + other.bytesReturned,
        regions + other.regions,
        retries + other.retries,
        waited.plus(other.waited),
        rowsFromChunks + other.rowsFromChunks,
        lacksChunks || other.lacksChunks,
        replicaRegions + other.replicaRegions,
        freshness.compareTo(other.freshness) >= 0 ? freshness : other.freshness,
        storeTime.plus(other.storeTime));
  }
}
