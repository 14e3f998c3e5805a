package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.StoredEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Caches log entries that were read from disk for lagging peers, as one contiguous window per peer.
 * The reads themselves run on another thread. Confined to the group's loop.
 */
final class LogWindows {
  /** A window that is unused for this many ticks is evicted. */
  private static final int IDLE_TICKS_MAX = 20;

  private final TreeMap<Long, Window> windows = new TreeMap<>();
  private final Set<Long> reading = new TreeSet<>();
  private long generation;

  private static final class Window {
    private final long previousTerm;
    private final List<Entry> entries;
    private int idleTicks;

    Window(StoredEntries stored) {
      this.previousTerm = stored.previousTerm();
      this.entries = stored.entries();
    }

    long first() {
      return entries.get(0).index();
    }

    boolean covers(long index) {
      return index >= first() && index < first() + entries.size();
    }

    Entry get(long index) {
      return entries.get((int) (index - first()));
    }
  }

  /**
   * Returns whether the entries cached for the peer include this index, and if so resets their idle
   * timer.
   */
  boolean covers(long peer, long index) {
    Window window = windows.get(peer);
    if (window == null || !window.covers(index)) {
      return false;
    }
    window.idleTicks = 0;
    return true;
  }

  /** Returns the term of the entry at the index, or 0 if it is not cached for any peer. */
  long term(long index) {
    for (Window window : windows.values()) {
      if (window.covers(index)) {
        return window.get(index).term();
      }
      if (index == window.first() - 1) {
        return window.previousTerm;
      }
    }
    return 0;
  }

  /**
   * Returns the cached entries from {@code low} up to {@code high} (exclusive), stopping early at
   * the byte limit or at the end of the peer's window that contains {@code low}. Returns an empty
   * list if {@code low} is not cached.
   */
  List<Entry> entries(long low, long high, long bytesMax) {
    for (Window window : windows.values()) {
      if (window.covers(low)) {
        return cut(window, low, high, bytesMax);
      }
    }
    return List.of();
  }

  private static List<Entry> cut(Window window, long low, long high, long bytesMax) {
    List<Entry> result = new ArrayList<>();
    long bytes = 0;
    for (long index = low; index < high && window.covers(index); index++) {
      Entry entry = window.get(index);
      bytes += entry.sizeBytes();
      if (bytes > bytesMax && !result.isEmpty()) {
        break;
      }
      result.add(entry);
    }
    return result;
  }

  /**
   * Marks a disk read as in progress for the peer. Returns false if the peer already has a read in
   * progress.
   */
  boolean begin(long peer) {
    return reading.add(peer);
  }

  /**
   * Returns a counter that changes whenever log entries are replaced, for detecting disk reads
   * whose result is stale.
   */
  long generation() {
    return generation;
  }

  /**
   * Completes a read and caches its result, unless the log has changed since the read started.
   * {@code stored} is null if the read failed.
   */
  void end(long peer, long sinceGeneration, StoredEntries stored) {
    reading.remove(peer);
    if (stored != null && sinceGeneration == generation && !stored.entries().isEmpty()) {
      windows.put(peer, new Window(stored));
    }
  }

  void drop(long peer) {
    windows.remove(peer);
  }

  /**
   * Drops the cached windows that contain log entries at or after {@code index}, because those
   * entries have been replaced.
   */
  void replacedFrom(long index) {
    generation++;
    windows.values().removeIf(window -> window.first() + window.entries.size() > index);
  }

  void clear() {
    generation++;
    windows.clear();
  }

  void tick() {
    if (!windows.isEmpty()) {
      windows.values().removeIf(window -> ++window.idleTicks > IDLE_TICKS_MAX);
    }
  }
}
