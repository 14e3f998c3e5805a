package io.arrowraft.storage.rocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a RocksDB instance after verifying its write-ahead log. The order matters: opening for
 * writes discards the log, after which a missing file can no longer be put back.
 */
final class RocksOpening {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOpening.class);

  private RocksOpening() {}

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
        // The writes that the log lacks may have been flushed to table files.
        highWater.requireReachedBy(recoverableSequence(directory, configuration));
      }
      configuration.listen(new FlushListener(directory, highWater));
    }
    return RocksDB.open(
        configuration.database(), directory.toString(), configuration.descriptors(), handles);
  }

  private static long recoverableSequence(Path directory, RocksConfiguration configuration)
      throws RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (RocksDB db =
        RocksDB.openReadOnly(
            configuration.database(), directory.toString(), configuration.descriptors(), handles)) {
      handles.forEach(ColumnFamilyHandle::close);
      return db.getLatestSequenceNumber();
    }
  }

  /** After a flush, only the manifest refers to the data of the WAL files that RocksDB deletes. */
  private static final class FlushListener extends AbstractEventListener {
    private final Path directory;
    private final HighWaterMark highWater;

    FlushListener(Path directory, HighWaterMark highWater) {
      super(EnabledEventCallback.ON_FLUSH_COMPLETED);
      this.directory = directory;
      this.highWater = highWater;
    }

    @Override
    public void onFlushCompleted(RocksDB db, FlushJobInfo job) {
      try {
        highWater.advanceManifest();
      } catch (IOException | RuntimeException failure) {
        // RocksDB ignores exceptions of listeners. The previous mark remains valid.
        LOG.atError()
            .addKeyValue("directory", directory)
            .setCause(failure)
            .log("cannot record the manifest in the high-water mark");
      }
    }
  }
}
