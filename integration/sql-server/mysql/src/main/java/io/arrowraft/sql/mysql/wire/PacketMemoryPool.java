package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.error.SqlError;
import java.util.HashMap;
import java.util.Map;

/**
 * The memory that all connections share. A user can reserve three quarters of what the other users
 * have not reserved, so a single user gets most of the pool but cannot exhaust it. Thread-safe.
 */
public final class PacketMemoryPool {
  private final long capacity;
  private final Map<String, Long> byUser = new HashMap<>();
  private long reserved;

  public PacketMemoryPool(long capacity) {
    this.capacity = capacity;
  }

  public synchronized long reservedBytes() {
    return reserved;
  }

  synchronized void reserve(String user, long bytes) {
    long own = byUser.getOrDefault(user, 0L);
    long share = (capacity - (reserved - own)) / 4 * 3;
    if (own + bytes > share) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The server cannot reserve %d more bytes for requests, prepared statements and cursors:"
              + " the user '%s' has %d and may have %d. Retry later, or raise the setting"
              + " mysql.max-packet-memory.",
          bytes, user, own, share);
    }
    add(user, bytes);
  }

  /** Changes a user's reservation without checking the limit. */
  synchronized void add(String user, long change) {
    reserved += change;
    if (byUser.merge(user, change, Long::sum) == 0) {
      byUser.remove(user);
    }
  }
}
