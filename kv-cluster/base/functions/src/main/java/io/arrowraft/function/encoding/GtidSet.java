package io.arrowraft.function.encoding;

import io.arrowraft.function.EvaluationError;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A mutable set of MySQL's global transaction ids, such as {@code UUID:1-5:8,UUID:tag:1}. */
public final class GtidSet {
  private static final Pattern SOURCE =
      Pattern.compile("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern TAG = Pattern.compile("[a-z_][a-z0-9_]{0,31}");
  private static final Pattern INTERVAL =
      Pattern.compile("([1-9][0-9]{0,17})(?:-([1-9][0-9]{0,17}))?");

  /** For each UUID with its optional tag, the last number of each interval by its first number. */
  private final Map<String, TreeMap<Long, Long>> sources = new TreeMap<>();

  public static GtidSet parse(String text) {
    GtidSet set = new GtidSet();
    for (String element : text.toLowerCase(Locale.ROOT).replaceAll("\\s", "").split(",", -1)) {
      String[] parts = element.split(":", -1);
      boolean valid = element.isEmpty() || SOURCE.matcher(parts[0]).matches();
      String source = parts[0];
      for (int i = 1; valid && i < parts.length; i++) {
        Matcher interval = INTERVAL.matcher(parts[i]);
        if (interval.matches()) {
          long first = Long.parseLong(interval.group(1));
          set.add(
              source, first, interval.group(2) == null ? first : Long.parseLong(interval.group(2)));
        } else {
          valid = TAG.matcher(parts[i]).matches();
          source = parts[0] + ":" + parts[i];
        }
      }
      if (!valid) {
        throw EvaluationError.MALFORMED_GTID_SET.exception(
            "Malformed GTID set specification '%.200s'. Write UUID:1-5:8, with commas between sources.",
            text);
      }
    }
    return set;
  }

  /**
   * Adds the numbers from {@code first} to {@code last}, if there are any, and returns this set.
   */
  public GtidSet add(String source, long first, long last) {
    if (first <= last) {
      TreeMap<Long, Long> intervals = of(source);
      remove(intervals, first, last);
      Map.Entry<Long, Long> before = intervals.lowerEntry(first);
      Long after = intervals.remove(last + 1);
      intervals.put(
          before != null && before.getValue() == first - 1 ? before.getKey() : first,
          after != null ? after : last);
    }
    return this;
  }

  /** Adds the GTIDs of another set, and returns this set. */
  public GtidSet addAll(GtidSet other) {
    other.sources.forEach(
        (source, intervals) -> intervals.forEach((first, last) -> add(source, first, last)));
    return this;
  }

  /** Only reads the two sets, so threads may share them. */
  public boolean containsAll(GtidSet other) {
    for (Map.Entry<String, TreeMap<Long, Long>> source : other.sources.entrySet()) {
      TreeMap<Long, Long> own = sources.get(source.getKey());
      for (Map.Entry<Long, Long> interval : source.getValue().entrySet()) {
        Map.Entry<Long, Long> covering = own == null ? null : own.floorEntry(interval.getKey());
        if (covering == null || covering.getValue() < interval.getValue()) {
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GtidSet that && containsAll(that) && that.containsAll(this);
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  /** Removes the GTIDs of another set, and returns this set. */
  public GtidSet removeAll(GtidSet other) {
    other.sources.forEach(
        (source, intervals) -> intervals.forEach((first, last) -> remove(of(source), first, last)));
    return this;
  }

  private static void remove(TreeMap<Long, Long> intervals, long first, long last) {
    Map.Entry<Long, Long> highest = intervals.floorEntry(last);
    if (highest != null && highest.getValue() > last) {
      intervals.put(last + 1, highest.getValue());
    }
    Map.Entry<Long, Long> before = intervals.lowerEntry(first);
    if (before != null && before.getValue() >= first) {
      intervals.put(before.getKey(), first - 1);
    }
    intervals.subMap(first, true, last, true).clear();
  }

  private TreeMap<Long, Long> of(String source) {
    return sources.computeIfAbsent(source, absent -> new TreeMap<>());
  }

  public boolean contains(String source, long number) {
    Map.Entry<Long, Long> interval = of(source).floorEntry(number);
    return interval != null && number <= interval.getValue();
  }

  /** Returns the highest number up to which the set has all GTIDs of a source. */
  public long prefix(String source) {
    return of(source).getOrDefault(1L, 0L);
  }

  /** Returns the highest number of a source, or 0. */
  public long last(String source) {
    return of(source).isEmpty() ? 0 : of(source).lastEntry().getValue();
  }

  /** Returns the set as MySQL formats it. */
  @Override
  public String toString() {
    Map<String, StringBuilder> byUuid = new TreeMap<>();
    sources.forEach(
        (source, intervals) -> {
          String uuid = source.split(":", -1)[0];
          if (!intervals.isEmpty()) {
            StringBuilder text =
                byUuid
                    .computeIfAbsent(uuid, name -> new StringBuilder(name))
                    .append(source.substring(uuid.length()));
            intervals.forEach(
                (first, last) ->
                    text.append(':').append(first).append(first < last ? "-" + last : ""));
          }
        });
    return String.join(",\n", byUuid.values());
  }
}
