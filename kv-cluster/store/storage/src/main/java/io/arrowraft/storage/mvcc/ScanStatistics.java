package io.arrowraft.storage.mvcc;

/**
 * Statistics on the work done by a read.
 *
 * @param processedKeys number of keys returned
 * @param scannedVersions number of write records examined
 * @param seeks number of iterator seeks
 * @param valueBytes total size of the returned values
 * @param locksSeen number of locks examined
 */
public record ScanStatistics(
    long processedKeys, long scannedVersions, long seeks, long valueBytes, long locksSeen) {
  public static final ScanStatistics NONE = new ScanStatistics(0, 0, 0, 0, 0);

  public ScanStatistics plus(ScanStatistics other) {
    return new ScanStatistics(
        processedKeys + other.processedKeys,
        scannedVersions + other.scannedVersions,
        seeks + other.seeks,
        valueBytes + other.valueBytes,
        locksSeen + other.locksSeen);
  }
}
