package io.arrowraft.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft log, consisting of the durable part in storage and the unstable tail in memory. Also
 * tracks the committed and applied indexes.
 */
final class RaftLog {
  /** The term reported for an index that is compacted or beyond the end of the log. */
  static final long UNKNOWN = -1;

  private record Page(long lastIndex, long bytes) {}

  private final RaftStorage storage;
  private final UnstableTail unstable;
  private final ArrayDeque<Page> applyingPages = new ArrayDeque<>();
  private long applyingBytes;
  private long committed;
  private long applying;
  private long applied;

  RaftLog(RaftStorage storage, long committed, long applied) {
    this.storage = storage;
    unstable = new UnstableTail(storage.lastIndex() + 1);
    // The state machine may have been persisted more recently than the commit index in the hard
    // state.
    this.committed = Math.max(committed, applied);
    this.applied = applied;
    applying = applied;
    RaftInvariantViolation.check(
        applied >= storage.firstIndex() - 1,
        "the log is compacted beyond the applied index",
        applied,
        storage.firstIndex());
    RaftInvariantViolation.check(
        this.committed <= storage.lastIndex(),
        "the log ends before its commit index",
        storage.lastIndex(),
        this.committed);
  }

  long committed() {
    return committed;
  }

  long applied() {
    return applied;
  }

  long firstIndex() {
    return unstable.snapshot() != null ? unstable.snapshot().index() + 1 : storage.firstIndex();
  }

  long lastIndex() {
    return unstable.lastIndex();
  }

  long lastTerm() {
    return term(lastIndex());
  }

  /** Returns the term at the index, or {@link #UNKNOWN}. */
  long term(long index) {
    if (index < firstIndex() - 1 || index > lastIndex()) {
      return UNKNOWN;
    }
    long term = unstable.term(index);
    return term != UNKNOWN ? term : storage.term(index);
  }

  boolean matches(long index, long term) {
    return term != UNKNOWN && term(index) == term;
  }

  boolean isUpToDate(long index, long term) {
    return term > lastTerm() || (term == lastTerm() && index >= lastIndex());
  }

  /**
   * Returns the entries from {@code low} up to the byte limit. The first entry is included
   * regardless of its size.
   */
  List<Entry> entriesFrom(long low, long bytesMax) {
    return low > lastIndex() ? List.of() : slice(low, lastIndex() + 1, bytesMax);
  }

  List<Entry> slice(long low, long high, long bytesMax) {
    RaftInvariantViolation.check(
        low >= firstIndex(), "slice starts before the first log index", low, firstIndex());
    RaftInvariantViolation.check(
        high <= lastIndex() + 1, "slice ends after the last log index", high, lastIndex());
    ArrayList<Entry> result = new ArrayList<>();
    long bytes = 0;
    if (low < unstable.offset()) {
      long storedEnd = Math.min(high, unstable.offset());
      List<Entry> stored = storage.entries(low, storedEnd, bytesMax);
      RaftInvariantViolation.check(
          !stored.isEmpty() && stored.get(0).index() == low,
          "storage lost entries",
          low,
          storedEnd);
      result.addAll(stored);
      if (stored.size() < storedEnd - low) {
        return result;
      }
      bytes = Entry.sizeBytes(stored);
    }
    if (high > unstable.offset()) {
      for (Entry entry : unstable.slice(Math.max(low, unstable.offset()), high)) {
        bytes += entry.sizeBytes();
        if (bytes > bytesMax && !result.isEmpty()) {
          break;
        }
        result.add(entry);
      }
    }
    return result;
  }

  /**
   * Appends a leader's entries after {@code previousIndex}.
   *
   * @return the last index known to match the leader's log, or {@link #UNKNOWN} if the entry at
   *     {@code previousIndex} does not match
   */
  long append(long previousIndex, long previousTerm, List<Entry> entries, long leaderCommit) {
    if (!matches(previousIndex, previousTerm)) {
      return UNKNOWN;
    }
    long lastNew = previousIndex + entries.size();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (!matches(entry.index(), entry.term())) {
        appendOwn(entries.subList(i, entries.size()));
        break;
      }
    }
    commitTo(Math.min(leaderCommit, lastNew));
    return lastNew;
  }

  void appendOwn(List<Entry> entries) {
    long from = entries.get(0).index();
    RaftInvariantViolation.check(
        from > committed, "overwriting committed entries", from, committed);
    RaftInvariantViolation.check(from <= lastIndex() + 1, "gap in the log", lastIndex(), from);
    unstable.replaceFrom(entries);
  }

  /**
   * Returns whether the entries from {@code low} can be read without blocking. See {@link
   * RaftStorage#fetch}.
   */
  boolean fetch(long peer, long low, long bytesMax) {
    return low >= unstable.offset() || low > lastIndex() || storage.fetch(peer, low, bytesMax);
  }

  /**
   * Returns the highest index not above {@code index} whose term is at most {@code term} or is
   * unknown. Each term lookup may read from disk, so this uses binary search, relying on terms
   * never decreasing along the log.
   */
  long lastIndexNotAfter(long index, long term) {
    long oldest = firstIndex() - 1;
    if (index < oldest || index > lastIndex()) {
      return Math.max(0, index);
    }
    if (term(oldest) > term) {
      return Math.max(0, oldest - 1);
    }
    long low = oldest;
    long high = index;
    while (low < high) {
      long middle = high - (high - low) / 2;
      if (term(middle) <= term) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  void commitTo(long index) {
    if (index > committed) {
      RaftInvariantViolation.check(
          index <= lastIndex(), "commit index is beyond the end of the log", index, lastIndex());
      committed = index;
    }
  }

  void restore(RaftSnapshot snapshot) {
    committed = snapshot.index();
    unstable.restore(snapshot);
  }

  boolean hasPendingSnapshot() {
    return unstable.snapshot() != null;
  }

  boolean hasUnissued() {
    return unstable.hasUnissued();
  }

  List<Entry> issueEntries() {
    return unstable.issueEntries();
  }

  RaftSnapshot issueSnapshot() {
    return unstable.issueSnapshot();
  }

  void persisted(long index, long term) {
    unstable.persisted(index, term);
  }

  /**
   * Marks the snapshot at {@code index} as installed and returns it, or returns null if a newer
   * snapshot has superseded it.
   */
  RaftSnapshot snapshotInstalled(long index) {
    if (index > applied) {
      applied = index;
      applying = Math.max(applying, index);
      releasePages();
    }
    return unstable.snapshotInstalled(index);
  }

  boolean hasCommittedToApply(long applyingBytesMax) {
    return !hasPendingSnapshot()
        && applyingBytes < applyingBytesMax
        && applying < Math.min(committed, unstable.offset() - 1);
  }

  /**
   * Returns whether any committed entries cannot be applied yet because they are not known to be
   * durable locally.
   */
  boolean hasCommittedToPersist() {
    return committed >= unstable.offset();
  }

  /**
   * Returns the next page of entries to apply. They must be both committed and locally durable;
   * otherwise the state machine could be ahead of the log after a restart.
   */
  List<Entry> issueCommitted(long pageBytesMax, long applyingBytesMax) {
    if (!hasCommittedToApply(applyingBytesMax)) {
      return List.of();
    }
    long end = Math.min(committed, unstable.offset() - 1) + 1;
    List<Entry> page = slice(applying + 1, end, pageBytesMax);
    applying = page.get(page.size() - 1).index();
    long bytes = Entry.sizeBytes(page);
    applyingPages.addLast(new Page(applying, bytes));
    applyingBytes += bytes;
    return page;
  }

  void appliedTo(long index) {
    RaftInvariantViolation.check(
        index <= applying,
        "applied index exceeds the entries returned for applying",
        index,
        applying);
    if (index > applied) {
      applied = index;
      releasePages();
    }
  }

  private void releasePages() {
    while (!applyingPages.isEmpty() && applyingPages.peekFirst().lastIndex() <= applied) {
      applyingBytes -= applyingPages.removeFirst().bytes();
    }
  }
}
