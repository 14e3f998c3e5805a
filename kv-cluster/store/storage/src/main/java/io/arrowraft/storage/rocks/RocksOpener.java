package io.arrowraft.storage.rocks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a RocksDB instance after verifying its write-ahead log. The order matters: opening for
 * writes discards the log, after which a missing file can no longer be put back.
 */
final class RocksOpener {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOpener.class);

  /**
   * Name of the column family that held the column chunks in directory format 1. It is dropped when
   * the instance is opened.
   */
  private static final byte[] CHUNK_FAMILY = "column".getBytes(StandardCharsets.US_ASCII);

  private RocksOpener() {}

  /**
   * Opens the instance for writes.
   *
   * @param highWater null if the instance has no mark
   * @param handles receives the handles of the configuration's column families, in order
   */
  static RocksDB open(
      Path directory,
      RocksConfiguration configuration,
      HighWaterMark highWater,
      List<ColumnFamilyHandle> handles)
      throws RocksDBException {
    long logged = Math.max(0, WalAudit.check(directory));
    if (highWater != null) {
      if (!highWater.isReachedBy(logged)) {
        // Writes that are missing from the WAL may have been flushed to SST files, so check what
        // RocksDB can recover.
        highWater.requireReachedBy(recoverableSequence(directory, configuration));
      }
    }
    if (!hasFamily(directory, CHUNK_FAMILY)) {
      return RocksDB.open(
          configuration.database(), directory.toString(), configuration.descriptors(), handles);
    }
    List<ColumnFamilyDescriptor> all = new ArrayList<>(configuration.descriptors());
    all.add(new ColumnFamilyDescriptor(CHUNK_FAMILY, all.get(0).getOptions()));
    RocksDB db = RocksDB.open(configuration.database(), directory.toString(), all, handles);
    try (ColumnFamilyHandle chunks = handles.remove(handles.size() - 1)) {
      db.dropColumnFamily(chunks);
    } catch (RocksDBException e) {
      handles.forEach(ColumnFamilyHandle::close);
      db.close();
      throw e;
    }
    return db;
  }

  /**
   * Flushes the memtables if the WAL was deleted while the instance was open. They then hold the
   * only copy of recent writes, and flushing them lets the next start succeed. Called before the
   * instance closes.
   */
  static void flushIfWalIsMissing(Path directory, RocksDB db, List<ColumnFamilyHandle> handles) {
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      if (Files.isDirectory(directory) && isWalMissing(directory, db)) {
        LOG.atWarn()
            .addKeyValue("directory", directory)
            .log("The write-ahead log has been deleted; flushing the memtables");
        db.flush(wait, handles);
      }
    } catch (IOException | RocksDBException failure) {
      LOG.atError()
          .addKeyValue("directory", directory)
          .setCause(failure)
          .log("Failed to flush the memtables; the next startup will report any data loss");
    }
  }

  private static boolean isWalMissing(Path directory, RocksDB db) throws IOException {
    try {
      // Fails if a closed WAL file that the manifest tracks is missing.
      db.getSortedWalFiles();
    } catch (RocksDBException missing) {
      return true;
    }
    return WalAudit.logs(directory).isEmpty();
  }

  private static boolean hasFamily(Path directory, byte[] family) throws RocksDBException {
    try (Options options = new Options()) {
      return Files.exists(directory.resolve("CURRENT"))
          && RocksDB.listColumnFamilies(options, directory.toString()).stream()
              .anyMatch(name -> Arrays.equals(name, family));
    }
  }

  static RocksDB openReadOnly(
      Path directory, RocksConfiguration configuration, List<ColumnFamilyHandle> handles)
      throws RocksDBException {
    return RocksDB.openReadOnly(
        configuration.database(), directory.toString(), configuration.descriptors(), handles);
  }

  private static long recoverableSequence(Path directory, RocksConfiguration configuration)
      throws RocksDBException {
    // A read-only instance cannot create the families that an earlier release did not have.
    List<ColumnFamilyDescriptor> existing = new ArrayList<>();
    for (ColumnFamilyDescriptor family : configuration.descriptors()) {
      if (existing.isEmpty() || hasFamily(directory, family.getName())) {
        existing.add(family);
      }
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (RocksDB db =
        RocksDB.openReadOnly(configuration.database(), directory.toString(), existing, handles)) {
      handles.forEach(ColumnFamilyHandle::close);
      return db.getLatestSequenceNumber();
    }
  }
}
