package io.arrowraft.sql.replicate.source;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of the source's transactions, usually all up to a point in its binlog. Immutable. Positions
 * of different kinds never contain each other.
 */
public sealed interface SourcePosition {
  boolean contains(SourcePosition other);

  /** Returns this position after the transactions of another one of the same kind. */
  SourcePosition plus(SourcePosition later);

  /** Returns the position in the server's own notation. */
  String text();

  /** Returns the kind and the text. */
  @JsonValue
  default String describe() {
    return (this instanceof FileOffset ? "file" : this instanceof Gtids ? "GTID" : "MariaDB-GTID")
        + " "
        + text();
  }

  /** Reverses {@link #describe}. */
  @JsonCreator
  static SourcePosition parse(String described) {
    String[] parts = described.split(" ", 2);
    int colon = parts[1].lastIndexOf(':');
    return switch (parts[0]) {
      case "file" ->
          new FileOffset(
              parts[1].substring(0, colon), Long.parseLong(parts[1].substring(colon + 1)));
      case "GTID" -> Gtids.of(parts[1]);
      default -> Domains.of(parts[1]);
    };
  }

  private static List<String> elements(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /** A position of a MySQL server without GTIDs. It has no meaning on another server. */
  record FileOffset(String file, long offset) implements SourcePosition {
    private static final Comparator<FileOffset> ORDER =
        Comparator.comparingInt((FileOffset at) -> at.file.length())
            .thenComparing(FileOffset::file)
            .thenComparingLong(FileOffset::offset);

    @Override
    public boolean contains(SourcePosition other) {
      return other instanceof FileOffset that && ORDER.compare(this, that) >= 0;
    }

    @Override
    public SourcePosition plus(SourcePosition later) {
      return contains(later) ? this : later;
    }

    @Override
    public String text() {
      return file + ":" + offset;
    }
  }

  /**
   * MySQL's GTID set.
   *
   * @param ranges for each {@code UUID} or {@code UUID:TAG}, the first and last number of each
   *     range
   */
  record Gtids(SortedMap<String, NavigableMap<Long, Long>> ranges) implements SourcePosition {
    public static Gtids of(String text) {
      SortedMap<String, NavigableMap<Long, Long>> ranges = new TreeMap<>();
      for (String element : elements(text)) {
        String[] parts = element.split(":", -1);
        String origin = parts[0];
        for (int i = 1; i < parts.length; i++) {
          if (Character.isDigit(parts[i].charAt(0))) {
            String[] ends = parts[i].split("-", -1);
            add(
                ranges.computeIfAbsent(origin, any -> new TreeMap<>()),
                Long.parseLong(ends[0]),
                Long.parseLong(ends[ends.length - 1]));
          } else {
            origin = parts[0] + ":" + parts[i];
          }
        }
      }
      return new Gtids(ranges);
    }

    private static void add(NavigableMap<Long, Long> ranges, long first, long last) {
      Map.Entry<Long, Long> touching;
      while ((touching = ranges.floorEntry(last + 1)) != null && touching.getValue() + 1 >= first) {
        first = Math.min(first, touching.getKey());
        last = Math.max(last, touching.getValue());
        ranges.remove(touching.getKey());
      }
      ranges.put(first, last);
    }

    @Override
    public boolean contains(SourcePosition other) {
      return other instanceof Gtids && plus(other).equals(this);
    }

    @Override
    public SourcePosition plus(SourcePosition later) {
      SortedMap<String, NavigableMap<Long, Long>> sum = new TreeMap<>(ranges);
      ((Gtids) later)
          .ranges.forEach(
              (origin, added) -> {
                NavigableMap<Long, Long> own = new TreeMap<>(sum.getOrDefault(origin, added));
                added.forEach((first, last) -> add(own, first, last));
                sum.put(origin, own);
              });
      return new Gtids(sum);
    }

    @Override
    public String text() {
      StringJoiner text = new StringJoiner(",");
      ranges.forEach(
          (origin, own) ->
              text.add(
                  own.entrySet().stream()
                      .map(range -> ":" + range.getKey() + "-" + range.getValue())
                      .collect(Collectors.joining("", origin, ""))));
      return text.toString();
    }
  }

  /**
   * MariaDB's GTID position.
   *
   * @param last for each replication domain, its last GTID as {@code DOMAIN-SERVER-SEQUENCE}
   */
  record Domains(SortedMap<String, String> last) implements SourcePosition {
    public static Domains of(String text) {
      SortedMap<String, String> last = new TreeMap<>();
      elements(text).forEach(gtid -> last.put(gtid.substring(0, gtid.indexOf('-')), gtid));
      return new Domains(last);
    }

    private long sequence(String domain) {
      String gtid = last.getOrDefault(domain, "0");
      return Long.parseLong(gtid.substring(gtid.lastIndexOf('-') + 1));
    }

    @Override
    public boolean contains(SourcePosition other) {
      return other instanceof Domains that
          && that.last.keySet().stream()
              .allMatch(domain -> sequence(domain) >= that.sequence(domain));
    }

    @Override
    public SourcePosition plus(SourcePosition later) {
      SortedMap<String, String> sum = new TreeMap<>(last);
      sum.putAll(((Domains) later).last);
      return new Domains(sum);
    }

    @Override
    public String text() {
      return String.join(",", last.values());
    }
  }
}
