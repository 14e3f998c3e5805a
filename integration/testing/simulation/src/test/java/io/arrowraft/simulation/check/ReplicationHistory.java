package io.arrowraft.simulation.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks Raft's safety properties (figure 3 of the Raft paper) on each append, commit, apply and
 * leadership event of all groups.
 *
 * <p>There must be at most one leader per term, logs must match, a committed entry must never be
 * replaced, and all replicas of a region must apply the same entries.
 */
public final class ReplicationHistory {
  /**
   * Maximum number of violations to report. One violation causes further violations for all later
   * log entries.
   */
  private static final int VIOLATIONS_MAX = 10;

  private record LogPosition(String group, long index) {}

  private record Version(long term, long hash) {}

  private record Seen(Version version, String by) {}

  private record Range(String start, String end, String by) {}

  private final Map<LogPosition, List<Seen>> logged = new HashMap<>();
  private final Map<LogPosition, Seen> committed = new HashMap<>();
  private final Map<LogPosition, Seen> applied = new HashMap<>();
  private final Map<LogPosition, String> leaders = new HashMap<>();
  private final Map<String, Range> ranges = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private long events;

  /** Returns the number of events checked. */
  public long events() {
    return events;
  }

  /** Records that a replica appended an entry to its log. */
  public void logged(String replica, String group, long index, long term, long hash) {
    events++;
    List<Seen> known =
        logged.computeIfAbsent(new LogPosition(group, index), each -> new ArrayList<>(1));
    for (Seen seen : known) {
      if (seen.version().term() == term) {
        if (seen.version().hash() != hash) {
          violation(
              "group %s: different entries with term %d at index %d on %s and %s"
                  .formatted(group, term, index, seen.by(), replica));
        }
        return;
      }
    }
    known.add(new Seen(new Version(term, hash), replica));
  }

  /** Records that a replica marked an entry in its log as committed. */
  public void committed(String replica, String group, long index, long term, long hash) {
    events++;
    agree("committed", committed, replica, new LogPosition(group, index), new Version(term, hash));
  }

  /** Returns whether a different entry is known to be committed at this index. */
  public boolean contradictsCommitted(String group, long index, long term, long hash) {
    Seen known = committed.get(new LogPosition(group, index));
    return known != null && !known.version().equals(new Version(term, hash));
  }

  /** Records that a replica applied an entry, possibly for a second time after a restart. */
  public void applied(String replica, String group, long index, long term, long hash) {
    events++;
    agree("applied", applied, replica, new LogPosition(group, index), new Version(term, hash));
  }

  /** Records that a replica is the leader and has applied an entry of its own term. */
  public void leads(String replica, String group, long term) {
    events++;
    String other = leaders.putIfAbsent(new LogPosition(group, term), replica);
    if (other != null && !other.equals(replica)) {
      violation("group %s: %s and %s both led in term %d".formatted(group, other, replica, term));
    }
  }

  /**
   * Records a replica's key range. All replicas must have the same range at the same region
   * version, and the regions on one store must not overlap.
   *
   * @param here ranges of the store's other regions, by start key; this range is added to it
   */
  public void holds(
      String replica,
      long region,
      long version,
      String start,
      String end,
      TreeMap<String, String> here) {
    events++;
    Range range = new Range(start, end, replica);
    Range known = ranges.putIfAbsent(region + "/" + version, range);
    if (known != null && !(known.start().equals(start) && known.end().equals(end))) {
      violation(
          "region %d of version %d covers %s..%s at %s, but %s..%s at %s"
              .formatted(
                  region, version, known.start(), known.end(), known.by(), start, end, replica));
    }
    Map.Entry<String, String> before = here.floorEntry(start);
    Map.Entry<String, String> after = here.higherEntry(start);
    boolean overlaps =
        (before != null && (before.getValue().isEmpty() || before.getValue().compareTo(start) > 0))
            || (after != null && (end.isEmpty() || end.compareTo(after.getKey()) > 0));
    if (overlaps) {
      violation(
          "%s holds region %d, %s..%s, which overlaps its other regions: %s"
              .formatted(replica, region, start, end, here));
    }
    here.put(start, end);
  }

  /** Returns whether some replica has applied the entry, with an effect other than this hash. */
  public boolean appliedOtherThan(String group, long index, long term, long hash) {
    Seen known = applied.get(new LogPosition(group, index));
    return known != null && known.version().term() == term && known.version().hash() != hash;
  }

  /** Returns whether any violation was found. */
  public boolean hasViolations() {
    return !violations.isEmpty();
  }

  /** Returns the violations found, if any. */
  public List<Violation> check() {
    return List.copyOf(violations);
  }

  private void agree(
      String what,
      Map<LogPosition, Seen> known,
      String replica,
      LogPosition place,
      Version version) {
    Seen first = known.putIfAbsent(place, new Seen(version, replica));
    if (first != null && !first.version().equals(version)) {
      violation(
          "group %s: %s %s entry %d of term %d (%x), but %s one of term %d (%x)"
              .formatted(
                  place.group(),
                  first.by(),
                  what,
                  place.index(),
                  first.version().term(),
                  first.version().hash(),
                  replica,
                  version.term(),
                  version.hash()));
    }
  }

  /** Records a violation detected by an observer. */
  public void violation(String text) {
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add(new Violation("replication", text));
    }
  }
}
