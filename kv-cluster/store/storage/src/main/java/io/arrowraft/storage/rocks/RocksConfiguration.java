package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;

/** Owns the native option objects of one RocksDB instance. Closed after the instance. */
final class RocksConfiguration implements AutoCloseable {
  private static final long INFO_LOG_BYTES = 8L * 1024 * 1024;
  private static final int INFO_LOG_FILES = 2;

  // RocksDB's write stall thresholds. Stalls block all writers, including Raft and apply, so they
  // are a last resort: the store rejects new writes much earlier (see the server's FlowLimits).
  private static final int LEVEL0_SLOWDOWN = 40;
  private static final int LEVEL0_STOP = 64;
  private static final int WRITE_BUFFERS_MAX = 6;

  /**
   * Memtables of the lock column family are smaller than other memtables by this factor, and
   * proportionally more of them are allowed. Locks are short-lived, and every scan must skip their
   * tombstones until the memtable is flushed.
   */
  static final int LOCK_BUFFER_DIVISOR = 32;

  /**
   * Number of level-0 files that triggers a compaction of the lock column family. Compacting each
   * flushed file immediately drops its tombstones.
   */
  private static final int LOCK_LEVEL0_TRIGGER = 1;

  /**
   * Size of the lock column family's base level, in memtables; each SST file is the size of one
   * memtable. Without this limit, each flush would rewrite all locks of a large transaction.
   */
  private static final int LOCK_BASE_LEVEL_BUFFERS = 2;

  /**
   * Size of the sliding window, in records, for counting tombstones in lock SST files. A file is
   * compacted if half the records in a window are tombstones.
   */
  private static final long LOCK_DELETIONS_WINDOW = 1_024;

  private final List<AbstractNativeReference> owned = new ArrayList<>();
  private final List<AbstractEventListener> listeners = new ArrayList<>();
  private final Statistics statistics;
  private final DBOptions database;
  private final List<ColumnFamily> families;
  private final List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();

  RocksConfiguration(List<ColumnFamily> families, RocksOptions options, RocksMemory memory) {
    this.families = families;
    // Only the counters are exported, and each histogram would read the clock.
    statistics = own(new Statistics(EnumSet.allOf(HistogramType.class)));
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    database =
        own(
            verifyingOptions()
                .setStatistics(statistics)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setWriteBufferManager(memory.writeBuffers())
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setManualWalFlush(options.manualWalFlush())
                // A crash can leave a torn WAL tail. WalAudit has already checked for lost synced
                // data.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setBytesPerSync(1024 * 1024)
                .setMaxTotalWalSize(4 * options.writeBufferBytes())
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOG_FILES));
    BlockBasedTableConfig table = tableConfig(options, memory);
    for (ColumnFamily family : families) {
      ColumnFamilyOptions familyOptions =
          own(
              new ColumnFamilyOptions()
                  .setTableFormatConfig(table)
                  .setWriteBufferSize(options.writeBufferBytes())
                  .setMaxWriteBufferNumber(WRITE_BUFFERS_MAX)
                  .setLevel0SlowdownWritesTrigger(LEVEL0_SLOWDOWN)
                  .setLevel0StopWritesTrigger(LEVEL0_STOP)
                  .setTargetFileSizeBase(options.tableBytes())
                  .setLevelCompactionDynamicLevelBytes(true)
                  .setCompressionType(
                      options.compress()
                          ? CompressionType.LZ4_COMPRESSION
                          : CompressionType.NO_COMPRESSION));
      if (family == ColumnFamily.LOCK) {
        familyOptions = tuneForLocks(familyOptions, options.writeBufferBytes());
      } else if (options.compress()) {
        // The last level holds most of the data and is rewritten least often. RocksDB also uses
        // this setting for files that are written for ingestion.
        familyOptions.setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION);
      }
      descriptors.add(
          new ColumnFamilyDescriptor(
              family.familyName().getBytes(StandardCharsets.US_ASCII), familyOptions));
    }
  }

  /**
   * Returns database options that enable WAL and database id verification. They are set through
   * properties because RocksJava has no setters for them.
   */
  private static DBOptions verifyingOptions() {
    Properties options = new Properties();
    // Detects the loss or truncation of a closed WAL file. HighWaterMark covers the open one.
    options.setProperty("track_and_verify_wals_in_manifest", "true");
    options.setProperty("write_dbid_to_manifest", "true");
    return Objects.requireNonNull(
        DBOptions.getDBOptionsFromProps(options), "RocksDB rejected the options");
  }

  private ColumnFamilyOptions tuneForLocks(ColumnFamilyOptions locks, long writeBufferBytes) {
    long bufferBytes = writeBufferBytes / LOCK_BUFFER_DIVISOR;
    locks
        .setWriteBufferSize(bufferBytes)
        .setTargetFileSizeBase(bufferBytes)
        .setMaxBytesForLevelBase(LOCK_BASE_LEVEL_BUFFERS * bufferBytes)
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setMaxWriteBufferNumber(WRITE_BUFFERS_MAX * LOCK_BUFFER_DIVISOR)
        .setLevel0FileNumCompactionTrigger(LOCK_LEVEL0_TRIGGER)
        .setLevel0SlowdownWritesTrigger(LEVEL0_SLOWDOWN * LOCK_BUFFER_DIVISOR)
        .setLevel0StopWritesTrigger(LEVEL0_STOP * LOCK_BUFFER_DIVISOR);
    // The compact-on-deletion collector handles tombstone-heavy files that move down a level
    // without being compacted. RocksJava can set it only through a full Options object.
    try (DBOptions any = new DBOptions();
        Options whole = new Options(any, locks)) {
      whole.setTablePropertiesCollectorFactory(
          List.of(
              own(
                  TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                      LOCK_DELETIONS_WINDOW, LOCK_DELETIONS_WINDOW / 2, 0.5))));
      return own(new ColumnFamilyOptions(whole));
    }
  }

  private BlockBasedTableConfig tableConfig(RocksOptions options, RocksMemory memory) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setFormatVersion(options.formatVersion())
            .setBlockCache(memory.cache())
            .setBlockSize(options.blockBytes())
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    if (options.bloomBitsPerKey() > 0) {
      table.setFilterPolicy(own(new BloomFilter(options.bloomBitsPerKey(), false)));
    }
    return table;
  }

  /**
   * Registers {@code tables} for compaction events, and disables automatic compactions if corrupt
   * files are suspected.
   */
  void watch(CorruptSstTracker tables) {
    listen(tables);
    boolean disabled = tables.hasSuspectFiles();
    descriptors.forEach(family -> family.getOptions().setDisableAutoCompactions(disabled));
  }

  /** Adds a listener, which is released with this configuration. */
  void listen(AbstractEventListener listener) {
    listeners.add(own(listener));
    database.setListeners(listeners);
  }

  /** Returns the instance's statistics, which are released with this configuration. */
  Statistics statistics() {
    return statistics;
  }

  DBOptions database() {
    return database;
  }

  List<ColumnFamilyDescriptor> descriptors() {
    return descriptors;
  }

  ColumnFamilyOptions optionsOf(ColumnFamily family) {
    int at = families.indexOf(family);
    if (at < 0) {
      throw new IllegalArgumentException(
          "Unknown column family " + family + "; the engine has " + families);
    }
    return descriptors.get(at).getOptions();
  }

  @Override
  public void close() {
    for (int i = owned.size() - 1; i >= 0; i--) {
      owned.get(i).close();
    }
  }

  private <T extends AbstractNativeReference> T own(T reference) {
    owned.add(reference);
    return reference;
  }
}
