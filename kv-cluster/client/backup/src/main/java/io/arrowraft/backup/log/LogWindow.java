package io.arrowraft.backup.log;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The times that the backups and the log of a location can be restored to.
 *
 * @param intervals oldest first
 * @param gaps describes the times at which the log is incomplete for some data
 * @param verifiedUpTo the time up to which the log has been compared with the cluster's keys
 */
public record LogWindow(List<Interval> intervals, List<String> gaps, Timestamp verifiedUpTo) {
  /** An interval that includes both ends. */
  public record Interval(Timestamp first, Timestamp last) {
    @Override
    public String toString() {
      return Timestamps.describe(first.value()) + " to " + Timestamps.describe(last.value());
    }
  }

  /** Returns the window of a location, or empty if it has no log. Does not need a cluster. */
  public static Optional<LogWindow> read(BackupStorage storage) throws IOException {
    Optional<LogState> state = new LogFolder(storage).state();
    return state.isEmpty()
        ? Optional.empty()
        : Optional.of(of(state.get(), backups(new BackupDirectory(storage))));
  }

  /** Returns the numbers of the backups by their timestamps. */
  public static TreeMap<Long, Integer> backups(BackupDirectory directory) throws IOException {
    TreeMap<Long, Integer> backups = new TreeMap<>();
    for (int number : directory.numbers()) {
      backups.put(directory.manifest(number).timestamp(), number);
    }
    return backups;
  }

  static LogWindow of(LogState state, TreeMap<Long, Integer> backups) {
    List<Interval> intervals = new ArrayList<>();
    for (LogState.Span span : state.spans()) {
      Long first = backups.ceilingKey(span.start());
      if (first != null && span.contains(first)) {
        intervals.add(new Interval(new Timestamp(first), new Timestamp(span.end())));
      }
    }
    List<String> gaps =
        state.gaps().stream()
            .filter(gap -> !backups.isEmpty() && gap.upTo() >= backups.firstKey())
            .map(LogState.Gap::describe)
            .toList();
    return new LogWindow(intervals, gaps, new Timestamp(state.audit().verifiedUpTo()));
  }
}
