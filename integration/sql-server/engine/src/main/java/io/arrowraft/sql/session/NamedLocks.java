package io.arrowraft.sql.session;

import io.arrowraft.sql.error.SqlError;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A session's locks of {@code GET_LOCK}, which are cluster-wide and re-entrant. */
public final class NamedLocks {
  private static final int NAME_LENGTH_MAX = 64;
  private static final int LOCKS_MAX = 1024;

  private final ClientSession session;

  /** How often the session has acquired each lock, by the lock's name in the cluster. */
  private final Map<String, Long> counts = new TreeMap<>();

  NamedLocks(ClientSession session) {
    this.session = session;
  }

  private static String lockOf(String name) {
    if (name == null || name.isEmpty()) {
      throw SqlError.INVALID_LOCK_NAME.exception(
          "Incorrect user-level lock name. It must be neither empty nor NULL.");
    } else if (name.codePointCount(0, name.length()) > NAME_LENGTH_MAX) {
      throw SqlError.LOCK_NAME_TOO_LONG.exception(
          "User-level lock name '%.100s' should not exceed %d characters.", name, NAME_LENGTH_MAX);
    }
    return "user/" + name.toLowerCase(Locale.ROOT);
  }

  /** Returns false if another session holds the lock until the timeout. */
  public boolean acquire(String name, Duration timeout) {
    String lock = lockOf(name);
    if (!counts.containsKey(lock)) {
      if (counts.size() == LOCKS_MAX) {
        throw SqlError.TOO_MANY_LOCKS.exception(
            "A session can hold %d user-level locks. Release some.", LOCKS_MAX);
      } else if (!session.lease().lock(List.of(lock), timeout)) {
        return false;
      }
    }
    counts.merge(lock, 1L, Long::sum);
    return true;
  }

  /** Undoes one acquisition. Returns false if the session does not hold the lock. */
  public boolean release(String name) {
    String lock = lockOf(name);
    if (!counts.containsKey(lock)) {
      return false;
    } else if (counts.merge(lock, -1L, Long::sum) == 0) {
      counts.remove(lock);
      session.lease().release(List.of(lock));
    }
    return true;
  }

  /** Releases all locks, and returns the number of their acquisitions. */
  public long releaseAll() {
    long total = 0;
    for (String lock : List.copyOf(counts.keySet())) {
      total += counts.remove(lock);
      session.lease().release(List.of(lock));
    }
    return total;
  }

  /** Returns the connection id of the holder, which may be a session of another server. */
  public Optional<Long> holder(String name) {
    RunningStatement statement = session.running();
    return session
        .lease()
        .holder(statement.awaitIdly(statement.engine().client().snapshot()), List.of(lockOf(name)));
  }
}
