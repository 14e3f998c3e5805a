package io.arrowraft.server.store;

import io.arrowraft.storage.engine.EngineException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A counter in the data directory that heartbeats report to the placement driver. Only durable
 * values are reported, so a directory with a lower value is an older copy. Thread-safe.
 */
final class DataVersion {
  private static final Logger LOG = LoggerFactory.getLogger(DataVersion.class);

  private final StoreIdentity identity;
  private final Executor writer;
  private final AtomicBoolean writing = new AtomicBoolean();
  private volatile long durable;

  /**
   * Increments the counter, so that the first heartbeat invalidates all copies from before this
   * start. Blocks on disk I/O.
   */
  DataVersion(StoreIdentity identity, Executor writer) {
    this.identity = identity;
    this.writer = writer;
    this.durable = increment();
  }

  /** Returns the durable value, and starts to increment it. A slow disk does not delay the call. */
  long report() {
    long reported = durable;
    if (writing.compareAndSet(false, true)) {
      // The result is a separate task, because only tasks wait for a simulated disk.
      writer.execute(
          () -> {
            long next = increment();
            writer.execute(
                () -> {
                  durable = next;
                  writing.set(false);
                });
          });
    }
    return reported;
  }

  private long increment() {
    try {
      return identity.nextDataVersion();
    } catch (EngineException failure) {
      // The store must still report a full disk. A failed disk stops it at its next write.
      LOG.warn("Failed to write the version of the data directory: {}", failure.getMessage());
      return durable;
    }
  }
}
