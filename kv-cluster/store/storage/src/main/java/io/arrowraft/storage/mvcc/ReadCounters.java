package io.arrowraft.storage.mvcc;

/**
 * Mutable counters for {@link ScanStatistics}. Not synchronized, because one thread owns a read.
 */
final class ReadCounters {
  long processedKeys;
  long scannedVersions;
  long seeks;
  long valueBytes;
  long locksSeen;

  ScanStatistics statistics() {
    return new ScanStatistics(processedKeys, scannedVersions, seeks, valueBytes, locksSeen);
  }
}
