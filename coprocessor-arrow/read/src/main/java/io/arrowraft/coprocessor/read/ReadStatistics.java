package io.arrowraft.coprocessor.read;

import java.time.Duration;

/**
 * Statistics of a reader: what it has done so far. Work that was repeated after a failed attempt
 * counts as often as it was done.
 *
 * @param rowsScanned rows that stores read, by their own count
 * @param bytesScanned stored values of those rows, without their keys
 * @param rowsReturned rows of all batches that came
 * @param batches batches that came
 * @param bytesReturned encoded size of all batches
 * @param regions regions that were read to their end
 * @param retries attempts that had to be repeated: moved regions, locks, unreachable stores
 * @param waited time that {@link TableReader#next()} spent waiting for stores
 * @param rowsFromChunks those of the rows scanned that came from column chunks
 * @param replicaRegions those of the regions that a learner or a follower answered
 * @param freshness the longest that a replica took, from a request's arrival, until it could show
 *     all that was committed before
 * @param storeTime time for which workers of the stores executed the plan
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
    long replicaRegions,
    Duration freshness,
    Duration storeTime) {
  public static final ReadStatistics NONE = new ReadStatistics(0, 0, 0, 0, 0, 0, 0, Duration.ZERO);

  /** Of leaders that read rows and tell no times. */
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
        replicaRegions + other.replicaRegions,
        freshness.compareTo(other.freshness) >= 0 ? freshness : other.freshness,
        storeTime.plus(other.storeTime));
  }
}
