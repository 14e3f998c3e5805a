package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.error.SqlError;

/** The memory that one connection has reserved from the pool that all connections share. */
public final class ConnectionMemory implements AutoCloseable {
  private final PacketMemoryPool pool;
  private String user = "";
  private long reserved;

  public ConnectionMemory(PacketMemoryPool pool) {
    this.pool = pool;
  }

  /** Charges the current and all later reservations to a user. */
  public void setUser(String name) {
    pool.add(name, reserved);
    pool.add(user, -reserved);
    user = name;
  }

  /** Reserves memory, or fails with {@link SqlError#MEMORY_LIMIT}. */
  public void reserve(long bytes) {
    pool.reserve(user, bytes);
    reserved += bytes;
  }

  public void release(long bytes) {
    if (bytes != 0) {
      reserved -= bytes;
      pool.add(user, -bytes);
    }
  }

  /** Releases all reservations. */
  @Override
  public void close() {
    release(reserved);
  }
}
