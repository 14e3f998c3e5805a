package io.arrowraft.storage.rocks;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Settings of one RocksDB instance. Process-wide memory budgets are in {@link RocksMemory}.
 *
 * @param formatVersion SST format version to write; every RocksDB version that Arrowraft runs with
 *     can read 5 and 6
 * @param bloomBitsPerKey size of each SST file's Bloom filter; 0 for none
 * @param compress whether SST files are compressed: with Zstandard on the last level and for
 *     ingestion, otherwise with LZ4
 * @param blockBytes target size of an uncompressed block
 * @param writeBufferBytes size at which a column family's memtable is flushed
 * @param tableBytes target size of an SST file at the first level below level 0
 * @param backgroundJobs maximum number of concurrent flushes and compactions
 * @param manualWalFlush whether to buffer the WAL in user space until a sync, so that killing the
 *     process loses unsynced writes; for crash tests
 * @param replicated whether other nodes hold the data too, so that an SST file that compaction
 *     cannot read may be dropped (see {@link
 *     io.arrowraft.storage.engine.Engine#discardCorruptData}); otherwise compaction fails on that
 *     file repeatedly
 * @param closeDeadline how long close() waits for open readers
 */
@RecordBuilder
public record RocksOptions(
    int formatVersion,
    int bloomBitsPerKey,
    boolean compress,
    long blockBytes,
    long writeBufferBytes,
    long tableBytes,
    int backgroundJobs,
    boolean manualWalFlush,
    boolean replicated,
    Duration closeDeadline)
    implements RocksOptionsBuilder.With {

  public RocksOptions {
    if (formatVersion < 5 || formatVersion > 6) {
      throw new IllegalArgumentException("formatVersion must be 5 or 6, was " + formatVersion);
    }
    if (bloomBitsPerKey < 0 || bloomBitsPerKey > 64) {
      throw new IllegalArgumentException(
          "bloomBitsPerKey must be between 0 and 64, was " + bloomBitsPerKey);
    }
    if (blockBytes < 1024 || writeBufferBytes < 64 * 1024 || tableBytes < 64 * 1024) {
      throw new IllegalArgumentException(
          "blockBytes must be at least 1 KiB, writeBufferBytes and tableBytes at least 64 KiB; were"
              + " "
              + blockBytes
              + ", "
              + writeBufferBytes
              + " and "
              + tableBytes);
    }
    if (backgroundJobs < 1) {
      throw new IllegalArgumentException("backgroundJobs must be positive, was " + backgroundJobs);
    }
    Objects.requireNonNull(closeDeadline, "closeDeadline");
  }

  /** Returns the defaults for a store's data engine. */
  public static RocksOptions dataDefaults() {
    return new RocksOptions(
        6,
        10,
        true,
        16 * 1024,
        32L * 1024 * 1024,
        32L * 1024 * 1024,
        2,
        false,
        false,
        Duration.ofSeconds(10));
  }

  /**
   * Returns the defaults for the Raft log engine. Entries are short-lived and read sequentially, so
   * Bloom filters and compression are off.
   */
  public static RocksOptions logDefaults() {
    return new RocksOptions(
        6,
        0,
        false,
        32 * 1024,
        32L * 1024 * 1024,
        64L * 1024 * 1024,
        2,
        false,
        false,
        Duration.ofSeconds(10));
  }

  /**
   * Returns a copy for data that other nodes also hold, so that corrupt SST files may be discarded.
   */
  public RocksOptions withReplicas() {
    return new RocksOptions(
        formatVersion,
        bloomBitsPerKey,
        compress,
        blockBytes,
        writeBufferBytes,
        tableBytes,
        backgroundJobs,
        manualWalFlush,
        true,
        closeDeadline);
  }
}
