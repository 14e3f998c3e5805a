package io.arrowraft.storage.rocks;

import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.MemoryUsage;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Statistics;

/** An {@link Engine} backed by one RocksDB instance. */
public final class RocksEngine implements Engine {
  /** Subdirectory for sorted files awaiting ingestion. */
  private static final String STAGED = "staged";

  private final Path directory;
  private final RocksMemory memory;
  private final Duration closeDeadline;
  private final long tableBytes;
  private final RocksConfiguration configuration;

  /** Tracks corrupt SST files so that they can be discarded. Null if the data is not replicated. */
  private final CorruptSstTracker unreadable;

  /**
   * Records how much of this instance is known to be durable. Null for an instance outside a node's
   * data directory.
   */
  private final HighWaterMark highWater;

  /** Null unless the high-water mark is being recorded. */
  volatile ManifestFollower manifestFollower;

  private final RocksDB db;
  private final ColumnFamilyHandle[] handles = new ColumnFamilyHandle[ColumnFamily.values().length];
  private final List<ColumnFamily> families;
  private final ReadOptions latest = new ReadOptions();
  private final ReaderGate gate;

  private final RocksSortedFiles sortedFiles;
  private final RocksWriter writer;
  private final MovableBound.Pool bounds = new MovableBound.Pool();
  private final LatestSnapshot snapshots = new LatestSnapshot();

  private RocksEngine(
      Path directory,
      List<ColumnFamily> families,
      RocksOptions options,
      RocksMemory memory,
      HighWaterMark highWater,
      boolean readOnly)
      throws RocksDBException {
    this.highWater = highWater;
    this.directory = directory;
    this.memory = memory;
    this.families = families;
    this.closeDeadline = options.closeDeadline();
    this.tableBytes = options.tableBytes();
    this.configuration = new RocksConfiguration(families, options, memory);
    this.unreadable = options.replicated() ? new CorruptSstTracker(directory) : null;
    if (unreadable != null) {
      configuration.watch(unreadable);
    }
    configuration.listen(snapshots);
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    try {
      this.db =
          readOnly
              ? RocksOpener.openReadOnly(directory, configuration, opened)
              : RocksOpener.open(directory, configuration, highWater, opened);
    } catch (RocksDBException | RuntimeException e) {
      configuration.close();
      latest.close();
      throw e;
    }
    for (int i = 0; i < families.size(); i++) {
      handles[families.get(i).ordinal()] = opened.get(i);
    }
    this.gate = new ReaderGate("the engine in " + directory, this::release);
    this.sortedFiles = new RocksSortedFiles(directory.resolve(STAGED), gate, configuration);
    this.writer =
        new RocksWriter(this, directory, gate, sortedFiles, options.manualWalFlush(), highWater);
  }

  /**
   * Opens or creates an instance without a high-water mark. Stores and PD members use {@link
   * DataDirectory#openEngine}, which also detects lost files.
   *
   * @param families the families of the instance, {@link ColumnFamily#DEFAULT} among them; an
   *     existing instance is opened with those it was created with
   * @throws EngineException of kind IN_USE when another process has the directory open
   */
  public static RocksEngine open(
      Path directory, List<ColumnFamily> families, RocksOptions options, RocksMemory memory) {
    return open(directory, families, options, memory, null);
  }

  static RocksEngine open(
      Path directory,
      List<ColumnFamily> families,
      RocksOptions options,
      RocksMemory memory,
      HighWaterMark highWater) {
    if (!families.contains(ColumnFamily.DEFAULT)) {
      throw new IllegalArgumentException(
          "The column families must include DEFAULT, but were " + families);
    }
    memory.enter();
    try {
      LocalFiles.createPrivateDirectories(directory);
      RocksSortedFiles.clean(directory.resolve(STAGED));
      return new RocksEngine(directory, List.copyOf(families), options, memory, highWater, false);
    } catch (EngineException e) {
      memory.leave();
      throw e;
    } catch (RocksDBException e) {
      memory.leave();
      throw openFailure(directory, e);
    } catch (IOException e) {
      memory.leave();
      throw new EngineException(
          EngineException.Kind.IO, "Failed to create directory " + directory, e);
    }
  }

  /** Opens an existing instance without changing its files. Writes fail. */
  static RocksEngine openReadOnly(Path directory, List<ColumnFamily> families, RocksMemory memory) {
    memory.enter();
    try {
      return new RocksEngine(
          directory, List.copyOf(families), RocksOptions.dataDefaults(), memory, null, true);
    } catch (RocksDBException e) {
      memory.leave();
      throw openFailure(directory, e);
    }
  }

  /**
   * Translates a failure to open. RocksDB has no status code for a held lock, so this looks for the
   * lock file's path in the message.
   */
  private static EngineException openFailure(Path directory, RocksDBException cause) {
    String message = String.valueOf(cause.getMessage());
    if (message.contains(directory.resolve("LOCK").toString())) {
      return new EngineException(
          EngineException.Kind.IN_USE,
          "Data directory "
              + directory
              + " is in use by another process. Stop that process or choose another directory.",
          cause);
    }
    return RocksErrors.translate("opening the engine in " + directory, cause);
  }

  @Override
  public byte[] get(ColumnFamily family, byte[] key) {
    gate.enter();
    try {
      return read(family, latest, key);
    } finally {
      gate.leave();
    }
  }

  @Override
  public int get(ColumnFamily family, ByteBuffer key, ByteBuffer value) {
    gate.enter();
    try {
      return read(family, latest, key, value);
    } finally {
      gate.leave();
    }
  }

  @Override
  public EngineIterator iterator(ColumnFamily family, IterateOptions options) {
    gate.enter();
    try {
      NativeIterator opened = new NativeIterator(this, family, null, options, ReadBudget.UNLIMITED);
      return new RocksIteratorAdapter(
          opened,
          ReadBudget.UNLIMITED,
          () -> {
            opened.close();
            gate.leave();
          });
    } catch (RuntimeException e) {
      gate.leave();
      throw e;
    }
  }

  @Override
  public EngineSnapshot snapshot() {
    gate.enter();
    try {
      return new RocksSnapshot(this, snapshots.acquire(this), ReadBudget.UNLIMITED);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void write(WriteBatch batch, boolean sync) {
    writer.write(batch, sync);
    snapshots.drop();
  }

  @Override
  public void sync() {
    writer.sync();
  }

  @Override
  public void ingest(List<SortedFiles.Name> files) {
    try {
      writer.ingest(files);
    } finally {
      snapshots.drop();
    }
  }

  @Override
  public SortedFiles sortedFiles() {
    return sortedFiles;
  }

  @Override
  public void discardCorruptData(Consumer<CorruptDataException.CorruptRange> onDiscard) {
    if (unreadable == null) {
      return;
    }
    gate.enter();
    try {
      unreadable.discard(db, families.stream().map(this::handle).toList(), onDiscard);
    } finally {
      snapshots.drop();
      gate.leave();
    }
  }

  @Override
  public EnginePressure pressure() {
    gate.enter();
    try {
      int level0Files = 0;
      long fullBuffers = 0;
      long pendingBytes = 0;
      for (ColumnFamily family : families) {
        ColumnFamilyHandle handle = handle(family);
        int divisor = family == ColumnFamily.LOCK ? RocksConfiguration.LOCK_BUFFER_DIVISOR : 1;
        level0Files =
            Math.max(
                level0Files,
                Integer.parseInt(db.getProperty(handle, "rocksdb.num-files-at-level0")) / divisor);
        fullBuffers =
            Math.max(
                fullBuffers,
                db.getLongProperty(handle, "rocksdb.num-immutable-mem-table") / divisor);
        pendingBytes =
            Math.max(
                pendingBytes,
                db.getLongProperty(handle, "rocksdb.estimate-pending-compaction-bytes"));
      }
      return new EnginePressure(
          level0Files,
          (int) fullBuffers,
          pendingBytes,
          db.getLongProperty("rocksdb.is-write-stopped") != 0);
    } catch (RocksDBException e) {
      throw RocksErrors.translate("reading the properties of " + directory, e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public long approximateSize(ColumnFamily family, byte[] start, byte[] end) {
    byte[] limit = end.length == 0 ? RocksBatchEncoder.BEYOND_ALL_KEYS : end;
    if (Arrays.compareUnsigned(start, limit) >= 0) {
      return 0;
    }
    gate.enter();
    try (Slice from = new Slice(start);
        Slice to = new Slice(limit)) {
      return db.getApproximateSizes(
              handle(family),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    } finally {
      gate.leave();
    }
  }

  @Override
  public MemoryUsage memoryUsage() {
    gate.enter();
    try {
      long writeBuffers = 0;
      long tableReaders = 0;
      for (ColumnFamily family : families) {
        writeBuffers += db.getLongProperty(handle(family), "rocksdb.cur-size-all-mem-tables");
        tableReaders += db.getLongProperty(handle(family), "rocksdb.estimate-table-readers-mem");
      }
      return new MemoryUsage(memory.cacheUsage(), writeBuffers, tableReaders);
    } catch (RocksDBException e) {
      throw RocksErrors.translate("reading the properties of " + directory, e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void close() {
    snapshots.end();
    gate.close();
    try {
      long open = gate.awaitReleased(closeDeadline);
      if (open > 0) {
        throw new EngineException(
            EngineException.Kind.BUSY,
            open
                + " readers of "
                + directory
                + " are still open after "
                + Durations.format(closeDeadline)
                + ". The engine will be released when the last one closes.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EngineException(
          EngineException.Kind.BUSY, "Interrupted while closing " + directory, e);
    }
  }

  /**
   * Registers the instance's metrics.
   *
   * @param name distinguishes the instances of a process
   */
  public void measure(String name, MeterRegistry meters) {
    writer.measure(name, meters);
    new RocksMeters(this, configuration.statistics(), families, name, meters).register();
  }

  /** Reads a metric from the native instance. Returns NaN if it is closed or the read fails. */
  double observe(RocksMeters.NativeMetricReader reader) {
    try {
      gate.enter();
    } catch (EngineException closed) {
      return Double.NaN;
    }
    try {
      return reader.read();
    } catch (RocksDBException | EngineException unknown) {
      return Double.NaN;
    } finally {
      gate.leave();
    }
  }

  long cacheUsage() {
    return memory.cacheUsage();
  }

  /** Returns the bytes written to the lock column family since the instance was opened. */
  long lockBytesWritten() {
    return writer.lockBytesWritten();
  }

  /** Runs a full compaction of a column family and blocks until it completes. */
  void compact(ColumnFamily family, CompactRangeOptions options) throws RocksDBException {
    gate.enter();
    try {
      db.compactRange(handle(family), null, null, options);
    } finally {
      gate.leave();
    }
  }

  long tableBytes() {
    return tableBytes;
  }

  boolean hasSuspectFiles() {
    return unreadable != null && unreadable.hasSuspectFiles();
  }

  MovableBound.Pool bounds() {
    return bounds;
  }

  Statistics statistics() {
    return configuration.statistics();
  }

  RocksDB db() {
    return db;
  }

  /**
   * Verifies that RocksDB has recovered all synced writes, and starts recording the high-water
   * mark.
   */
  void startMarking() throws IOException {
    highWater.requireReachedBy(db.getLatestSequenceNumber());
    highWater.start();
    manifestFollower = new ManifestFollower(directory, highWater);
    manifestFollower.start();
    writer.anchor();
  }

  boolean hasData() {
    for (ColumnFamily family : families) {
      try (EngineIterator records = iterator(family, IterateOptions.all())) {
        if (records.seekToFirst()) {
          return true;
        }
      }
    }
    return false;
  }

  boolean has(ColumnFamily family) {
    return families.contains(family);
  }

  ColumnFamilyHandle handle(ColumnFamily family) {
    ColumnFamilyHandle handle = handles[family.ordinal()];
    if (handle == null) {
      throw new IllegalArgumentException(
          "The engine in "
              + directory
              + " has no column family "
              + family
              + "; it has "
              + families);
    }
    return handle;
  }

  /**
   * Reads a value. The caller must have entered the {@code ReaderGate}, which keeps the native
   * handle open.
   */
  byte[] read(ColumnFamily family, ReadOptions options, byte[] key) {
    // RocksJava's get throws and catches a C++ exception for a missing key, which costs more than
    // the lookup itself, and most keys have no lock.
    if (family == ColumnFamily.LOCK && !db.keyMayExist(handle(family), options, key, null)) {
      return null;
    }
    try {
      return db.get(handle(family), options, key);
    } catch (RocksDBException e) {
      throw RocksErrors.translate("reading from " + directory, keyRead(family, key), e);
    }
  }

  /**
   * Reads a value into a buffer. The caller must have entered the {@code ReaderGate}, which keeps
   * the native handle open.
   */
  int read(ColumnFamily family, ReadOptions options, ByteBuffer key, ByteBuffer value) {
    int keyPosition = key.position();
    int start = value.position();
    int limit = value.limit();
    if (!key.isDirect()) {
      return readIntoArray(family, options, key, value);
    }
    try {
      int size = db.get(handle(family), options, key, value);
      key.position(keyPosition);
      return size == RocksDB.NOT_FOUND
          ? -1
          : RocksIteratorAdapter.advanceAfterCopy(value, start, limit, size);
    } catch (RocksDBException e) {
      byte[] wanted = new byte[key.limit() - keyPosition];
      key.get(keyPosition, wanted);
      throw RocksErrors.translate("reading from " + directory, keyRead(family, wanted), e);
    }
  }

  private int readIntoArray(
      ColumnFamily family, ReadOptions options, ByteBuffer key, ByteBuffer value) {
    byte[] wanted = new byte[key.remaining()];
    key.get(key.position(), wanted);
    byte[] found = read(family, options, wanted);
    if (found == null) {
      return -1;
    }
    if (found.length <= value.remaining()) {
      value.put(found);
    }
    return found.length;
  }

  private static CorruptDataException.CorruptRange keyRead(ColumnFamily family, byte[] key) {
    return new CorruptDataException.CorruptRange(family, key, Arrays.copyOf(key, key.length + 1));
  }

  /** Registers a snapshot as a user of the native handle. */
  void enter() {
    gate.enter();
  }

  /** Unregisters a released snapshot as a user of the native handle. */
  void leave() {
    gate.leave();
  }

  private void release() {
    if (highWater != null && writer.failure() == null) {
      RocksOpener.flushIfWalIsMissing(directory, db, families.stream().map(this::handle).toList());
    }
    if (manifestFollower != null) {
      manifestFollower.close();
    }
    for (ColumnFamilyHandle handle : handles) {
      if (handle != null) {
        handle.close();
      }
    }
    try {
      db.closeE();
    } catch (RocksDBException e) {
      EngineException known = writer.failure();
      if (known == null) {
        throw RocksErrors.translate("closing the engine in " + directory, e);
      }
      known.addSuppressed(e); // usually caused by the earlier failure
    } finally {
      bounds.close();
      writer.close();
      latest.close();
      configuration.close();
      memory.leave();
      if (highWater != null) {
        highWater.close();
      }
    }
  }
}
