package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * Exposes RocksDB statistics and properties as metrics. Values are read on demand and are NaN once
 * the instance is closed. The registry references a measured object only weakly, so the meters are
 * bound to the engine, which is strongly referenced elsewhere.
 */
final class RocksMeters {
  private static final int LEVELS = 7;
  private static final double MICROS_PER_SECOND = 1e6;

  private final RocksEngine engine;
  private final Statistics statistics;
  private final List<ColumnFamily> families;
  private final String name;
  private final MeterRegistry meters;

  /**
   * Creates the metrics of one instance.
   *
   * @param name distinguishes the instances of a process
   */
  RocksMeters(
      RocksEngine engine,
      Statistics statistics,
      List<ColumnFamily> families,
      String name,
      MeterRegistry meters) {
    this.engine = engine;
    this.statistics = statistics;
    this.families = families;
    this.name = name;
    this.meters = meters;
  }

  void register() {
    cache();
    log();
    compaction();
    stalls();
    for (int level = 0; level < LEVELS; level++) {
      String property = "rocksdb.num-files-at-level" + level;
      Gauge.builder("arrowraft_engine_level_files", engine, open -> sumStringProperty(property))
          .description("Number of SST files at each level")
          .tag("engine", name)
          .tag("level", Integer.toString(level))
          .register(meters);
    }
  }

  private void cache() {
    counter("block_cache_hits", "Number of block cache hits", TickerType.BLOCK_CACHE_HIT);
    counter("block_cache_misses", "Number of block cache misses", TickerType.BLOCK_CACHE_MISS);
    counter(
        "bloom_useful",
        "Number of SST file reads avoided by Bloom filters",
        TickerType.BLOOM_FILTER_USEFUL);
    counter("read_bytes", "Bytes of values returned by point reads", TickerType.BYTES_READ);
    gauge(
        "block_cache_bytes",
        "Memory used by the block cache, which all engines of the process share",
        self -> self.cached());
    gauge(
        "block_cache_capacity_bytes",
        "Capacity of the block cache, which all engines of the process share",
        self -> self.instanceProperty("rocksdb.block-cache-capacity"));
    property(
        "table_readers_bytes",
        "Estimated memory used by SST file readers outside the block cache",
        "rocksdb.estimate-table-readers-mem");
  }

  private void log() {
    counter("written_bytes", "Bytes written in write batches", TickerType.BYTES_WRITTEN);
    counter("wal_syncs", "Number of write-ahead log syncs", TickerType.WAL_FILE_SYNCED);
    counter("wal_bytes", "Bytes written to the write-ahead log", TickerType.WAL_FILE_BYTES);
  }

  private void compaction() {
    counter("flushed_bytes", "Bytes written by memtable flushes", TickerType.FLUSH_WRITE_BYTES);
    counter("compaction_read_bytes", "Bytes read by compactions", TickerType.COMPACT_READ_BYTES);
    counter(
        "compaction_written_bytes", "Bytes written by compactions", TickerType.COMPACT_WRITE_BYTES);
    property(
        "memtable_bytes",
        "Size of the active and unflushed memtables",
        "rocksdb.cur-size-all-mem-tables");
    property(
        "immutable_memtables",
        "Number of immutable memtables waiting to be flushed",
        "rocksdb.num-immutable-mem-table");
    property(
        "pending_compaction_bytes",
        "Estimated bytes that pending compactions must rewrite",
        "rocksdb.estimate-pending-compaction-bytes");
    property("table_files_bytes", "Total size of all SST files", "rocksdb.total-sst-files-size");
    gauge(
        "running_compactions",
        "Number of running compactions",
        self -> self.instanceProperty("rocksdb.num-running-compactions"));
    gauge(
        "running_flushes",
        "Number of running memtable flushes",
        self -> self.instanceProperty("rocksdb.num-running-flushes"));
  }

  private void stalls() {
    FunctionCounter.builder(
            "arrowraft_engine_stall_seconds_total",
            engine,
            open -> ticker(TickerType.STALL_MICROS) / MICROS_PER_SECOND)
        .description("Total time for which RocksDB stalled writes")
        .tag("engine", name)
        .register(meters);
    gauge(
        "write_stopped",
        "1 if RocksDB has stopped writes, otherwise 0",
        self -> self.instanceProperty("rocksdb.is-write-stopped"));
  }

  private void counter(String noun, String description, TickerType type) {
    FunctionCounter.builder("arrowraft_engine_" + noun + "_total", engine, open -> ticker(type))
        .description(description)
        .tag("engine", name)
        .register(meters);
  }

  private void property(String noun, String description, String property) {
    gauge(noun, description, self -> self.sum(property));
  }

  private void gauge(String noun, String description, ToDoubleFunction<RocksMeters> value) {
    Gauge.builder("arrowraft_engine_" + noun, engine, open -> value.applyAsDouble(this))
        .description(description)
        .tag("engine", name)
        .register(meters);
  }

  private double cached() {
    return engine.observe(() -> engine.cacheUsage());
  }

  private double ticker(TickerType type) {
    return engine.observe(() -> statistics.getTickerCount(type));
  }

  /** Reads an instance-wide property. */
  private double instanceProperty(String property) {
    return engine.observe(() -> engine.db().getLongProperty(property));
  }

  private double sum(String property) {
    return engine.observe(
        () -> {
          double sum = 0;
          for (ColumnFamily family : families) {
            sum += engine.db().getLongProperty(engine.handle(family), property);
          }
          return sum;
        });
  }

  /** Sums over all column families a property that is available only as a string. */
  private double sumStringProperty(String property) {
    return engine.observe(
        () -> {
          double sum = 0;
          for (ColumnFamily family : families) {
            sum += Long.parseLong(engine.db().getProperty(engine.handle(family), property));
          }
          return sum;
        });
  }

  /** Reads one metric value from a native instance. */
  @FunctionalInterface
  interface NativeMetricReader {
    double read() throws RocksDBException, EngineException;
  }
}
