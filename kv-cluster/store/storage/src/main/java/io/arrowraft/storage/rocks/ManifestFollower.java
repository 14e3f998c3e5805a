package io.arrowraft.storage.rocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the {@link HighWaterMark} as the manifest grows. After a flush RocksDB deletes the
 * flushed WAL files, and only the manifest refers to their data.
 *
 * <p>It polls, because RocksJava 9.8 cannot report a flush that a full WAL has caused: its enum
 * {@code FlushReason} lacks the value.
 */
final class ManifestFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManifestFollower.class);
  private static final long INTERVAL_MILLIS = 250;

  private final Path directory;
  private final HighWaterMark highWater;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "rocksdb-manifest");
            thread.setDaemon(true);
            return thread;
          });
  private boolean failing;
  private boolean closed;

  ManifestFollower(Path directory, HighWaterMark highWater) {
    this.directory = directory;
    this.highWater = highWater;
  }

  void start() {
    timer.scheduleWithFixedDelay(
        this::follow, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Records the current manifest. After a failure, the previous mark remains valid. */
  synchronized void follow() {
    if (closed) {
      return;
    }
    try {
      highWater.advanceManifest();
      failing = false;
    } catch (IOException | RuntimeException failure) {
      if (!failing) {
        LOG.atError()
            .addKeyValue("directory", directory)
            .setCause(failure)
            .log("Failed to record the manifest in the high-water mark");
      }
      failing = true;
    }
  }

  /** Records the manifest a last time, and stops. */
  @Override
  public synchronized void close() {
    follow();
    closed = true;
    timer.shutdown();
  }
}
