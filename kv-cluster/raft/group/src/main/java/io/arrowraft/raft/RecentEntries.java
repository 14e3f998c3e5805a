package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.LogCache;
import java.util.ArrayList;
import java.util.List;

/**
 * Caches the tail of a log in memory, so that replication rarely reads from disk. The cache has a
 * size limit per group and a limit shared by all groups of a node. An entry is never evicted before
 * it can be read from the store.
 */
final class RecentEntries {
  private final long bytesMax;
  private final LogCache shared;
  private final ArrayList<Entry> entries = new ArrayList<>();

  /**
   * The list position of the first cached entry. Earlier positions held evicted entries, and are
   * removed from the list once they make up half of it.
   */
  private int head;

  private long firstIndex;
  private long bytes;

  RecentEntries(long bytesMax, LogCache shared, long lastIndex) {
    this.bytesMax = bytesMax;
    this.shared = shared;
    firstIndex = lastIndex + 1;
  }

  /** Returns the index of the first cached entry, or of the next entry if the cache is empty. */
  long firstIndex() {
    return firstIndex;
  }

  Entry get(long index) {
    return entries.get(head + (int) (index - firstIndex));
  }

  private int size() {
    return entries.size() - head;
  }

  void append(List<Entry> tail) {
    long from = tail.get(0).index();
    if (from < firstIndex || from > firstIndex + size()) {
      clear();
      firstIndex = from;
    } else {
      List<Entry> replaced = entries.subList(head + (int) (from - firstIndex), entries.size());
      count(-Entry.sizeBytes(replaced));
      replaced.clear();
    }
    entries.addAll(tail);
    count(Entry.sizeBytes(tail));
  }

  private void count(long delta) {
    bytes += delta;
    shared.add(delta);
  }

  void clear() {
    entries.clear();
    head = 0;
    count(-bytes);
    firstIndex = Long.MAX_VALUE;
  }

  /** Evicts entries up to the index, oldest first, while either size limit is exceeded. */
  void evictUpTo(long index) {
    while ((bytes > bytesMax || shared.isOver()) && size() > 0 && firstIndex <= index) {
      evictFirst();
    }
    trim();
  }

  void dropUpTo(long index) {
    while (size() > 0 && firstIndex <= index) {
      evictFirst();
    }
    trim();
  }

  private void evictFirst() {
    count(-entries.get(head).sizeBytes());
    entries.set(head, null);
    head++;
    firstIndex++;
  }

  private void trim() {
    if (head > 64 && head * 2 > entries.size()) {
      entries.subList(0, head).clear();
      head = 0;
    }
  }

  /** Returns the cached entries, oldest first. For tests. */
  List<Entry> cached() {
    return List.copyOf(entries.subList(head, entries.size()));
  }
}
