package io.arrowraft.sql.replicate.source;

import io.arrowraft.function.encoding.GtidSet;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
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
  default String describe() {
    return (this instanceof FileOffset ? "file" : this instanceof Gtids ? "GTID" : "MariaDB-GTID")
        + " "
        + text();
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

  /** MySQL's GTID set, which is never modified. */
  record Gtids(GtidSet set) implements SourcePosition {
    public static Gtids of(String text) {
      return new Gtids(GtidSet.parse(text));
    }

    @Override
    public boolean contains(SourcePosition other) {
      return other instanceof Gtids that && set.containsAll(that.set);
    }

    @Override
    public SourcePosition plus(SourcePosition later) {
      return new Gtids(new GtidSet().addAll(set).addAll(((Gtids) later).set));
    }

    @Override
    public String text() {
      return set.toString().replace("\n", "");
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
      Stream.of(text.split("[,\\s]+", -1))
          .filter(gtid -> !gtid.isEmpty())
          .forEach(gtid -> last.put(gtid.substring(0, gtid.indexOf('-')), gtid));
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
