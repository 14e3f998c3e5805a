package io.arrowraft.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds the log entries that are not yet known to be durable, and any snapshot that is not yet
 * known to be installed.
 */
final class UnstableTail {
  private RaftSnapshot snapshot;
  private boolean snapshotIssued;
  private final ArrayList<Entry> entries = new ArrayList<>();

  /** The index of the first unstable entry. All entries below it are durable. */
  private long offset;

  /**
   * The exclusive end index of the entries that have been returned in a Ready for writing. Never
   * less than {@code offset}.
   */
  private long issuedEnd;

  UnstableTail(long offset) {
    this.offset = offset;
    issuedEnd = offset;
  }

  long offset() {
    return offset;
  }

  RaftSnapshot snapshot() {
    return snapshot;
  }

  /**
   * Returns the last index of the whole log, which is the last durable index if the tail is empty.
   */
  long lastIndex() {
    return offset + entries.size() - 1;
  }

  /**
   * Returns the term at the index, or {@link RaftLog#UNKNOWN} if the tail does not contain the
   * index.
   */
  long term(long index) {
    if (index >= offset && index <= lastIndex()) {
      return entries.get((int) (index - offset)).term();
    }
    return snapshot != null && snapshot.index() == index ? snapshot.term() : RaftLog.UNKNOWN;
  }

  List<Entry> slice(long low, long high) {
    return entries.subList((int) (low - offset), (int) (high - offset));
  }

  boolean hasUnissued() {
    return issuedEnd <= lastIndex() || (snapshot != null && !snapshotIssued);
  }

  List<Entry> issueEntries() {
    List<Entry> unissued = List.copyOf(slice(issuedEnd, lastIndex() + 1));
    issuedEnd = lastIndex() + 1;
    return unissued;
  }

  RaftSnapshot issueSnapshot() {
    if (snapshot == null || snapshotIssued) {
      return null;
    }
    snapshotIssued = true;
    return snapshot;
  }

  /** Appends the entries, first discarding any existing entries at or after their first index. */
  void replaceFrom(List<Entry> tail) {
    long from = tail.get(0).index();
    if (from <= offset) {
      entries.clear();
      offset = from;
    } else {
      RaftInvariantViolation.check(from <= lastIndex() + 1, "gap in the log", lastIndex(), from);
      entries.subList((int) (from - offset), entries.size()).clear();
    }
    // Entries that replace truncated ones must be issued in the next Ready.
    issuedEnd = Math.min(issuedEnd, from);
    entries.addAll(tail);
  }

  void restore(RaftSnapshot newer) {
    snapshot = newer;
    snapshotIssued = false;
    entries.clear();
    offset = newer.index() + 1;
    issuedEnd = offset;
  }

  /**
   * Discards the entries up to {@code index}, which are now durable. Nothing is discarded if the
   * entry at {@code index} has since been replaced by an entry of another term.
   */
  void persisted(long index, long term) {
    if (index >= offset && index < issuedEnd && term(index) == term) {
      entries.subList(0, (int) (index - offset + 1)).clear();
      offset = index + 1;
    }
  }

  /**
   * Clears and returns the pending snapshot if it has this index. Returns null if a newer snapshot
   * has superseded it.
   */
  RaftSnapshot snapshotInstalled(long index) {
    if (snapshot == null || snapshot.index() != index) {
      return null;
    }
    RaftSnapshot installed = snapshot;
    snapshot = null;
    return installed;
  }
}
