package io.arrowraft.sql.session;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.Setting;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.util.concurrent.atomic.AtomicLong;

/** Accounts for the heap that running statements use for buffered rows. Thread-safe. */
public final class StatementMemoryPool {
  /**
   * The bytes that a statement may reserve even if the pool is full, so that large queries cannot
   * make short transactions fail. The number of sessions limits the sum.
   */
  private static final long GUARANTEED_BYTES = 256 << 10;

  private final AtomicLong used = new AtomicLong();
  private final long totalMax;
  private final long statementMax;

  public StatementMemoryPool(Configuration settings) {
    totalMax = settings.get(SqlSettings.STATEMENTS_MEMORY);
    statementMax = settings.get(SqlSettings.STATEMENT_MEMORY);
  }

  public long usedBytes() {
    return used.get();
  }

  /** The memory of one statement, or of the writes and locks of an open transaction. */
  final class Reservation {
    private final String owner;
    private long bytes;
    private boolean closed;

    Reservation(String owner) {
      this.owner = owner;
    }

    synchronized void resize(long total) {
      if (total > bytes) {
        grow(total - bytes);
      } else if (total < bytes) {
        shrink(bytes - total);
      }
    }

    synchronized void grow(long more) {
      if (closed) {
        return;
      }
      if (more > statementMax - bytes) {
        throw exceeded(owner + " needs", statementMax, SqlSettings.STATEMENT_MEMORY);
      }
      if (used.addAndGet(more) > totalMax && bytes + more > GUARANTEED_BYTES) {
        used.addAndGet(-more);
        throw exceeded(
            "The running statements and open transactions need",
            totalMax,
            SqlSettings.STATEMENTS_MEMORY);
      }
      bytes += more;
    }

    synchronized void shrink(long fewer) {
      long released = Math.min(fewer, bytes);
      bytes -= released;
      used.addAndGet(-released);
    }

    synchronized void close() {
      closed = true;
      if (bytes > 0) {
        shrink(bytes);
      }
    }
  }

  private static SqlException exceeded(String subject, long limit, Setting<Long> setting) {
    return SqlError.MEMORY_LIMIT.exception(
        "%s more than %s of memory. Process fewer rows at a time, or increase the setting %s.",
        subject, setting.format(limit), setting);
  }
}
