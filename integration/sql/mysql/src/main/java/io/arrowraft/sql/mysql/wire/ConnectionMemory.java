package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.error.SqlError;
import java.util.concurrent.atomic.AtomicLong;

/** The memory that one connection has reserved from the pool that all connections share. */
public final class ConnectionMemory implements AutoCloseable {
  private final AtomicLong available;
  private long reserved;

  /**
   * @param available the free bytes of the shared pool
   */
  public ConnectionMemory(AtomicLong available) {
    this.available = available;
  }

  /** Reserves memory, or fails with {@link SqlError#MEMORY_LIMIT}. */
  public void reserve(long bytes) {
    if (available.getAndUpdate(free -> free >= bytes ? free - bytes : free) < bytes) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The server cannot reserve %d more bytes for requests, prepared statements and cursors."
              + " Retry later, or raise the setting mysql.max-packet-memory.",
          bytes);
    }
    reserved += bytes;
  }

  public void release(long bytes) {
    reserved -= bytes;
    available.addAndGet(bytes);
  }

  /** Releases all reservations. */
  @Override
  public void close() {
    release(reserved);
  }
}
