package io.arrowraft.backup.log;

import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.keys.WallClock;
import java.util.List;
import java.util.Optional;

/**
 * The state of a log backup. Writing it commits a segment and advances the checkpoint.
 *
 * @param id names the log's service safe point
 * @param owner the timestamp at which the process that wrote this state took over the log
 * @param spans the intervals that the log covers without interruption, oldest first
 * @param parts the parts that are visible at the checkpoint, in key order
 * @param sinceCatalog the number of segments since the last one with a copy of the whole catalog
 * @param clock converts times to timestamps without the cluster
 */
public record LogState(
    int version,
    String cluster,
    long id,
    long owner,
    List<Span> spans,
    List<Gap> gaps,
    List<Part> parts,
    LogAudit audit,
    int sinceCatalog,
    WallClock clock) {
  public static final int VERSION = 2;

  /**
   * An interval of the log, which starts at the timestamp of a backup. Both ends are inclusive.
   *
   * @param lastSegment the end timestamp of the newest segment. Nothing changed after it
   */
  public record Span(long start, long end, long lastSegment) {
    boolean contains(long timestamp) {
      return start <= timestamp && timestamp <= end;
    }
  }

  public record Part(PartId id, KeyDigest keys) {}

  /**
   * An interval in which the log does not describe a part exactly.
   *
   * @param after exclusive
   * @param upTo inclusive; {@link #OPEN} while the cause lasts
   */
  public record Gap(PartId part, Cause cause, long after, long upTo) {
    static final long OPEN = Long.MAX_VALUE;

    boolean contains(long timestamp) {
      return after < timestamp && timestamp <= upTo;
    }

    boolean isOpen(Cause someCause) {
      return upTo == OPEN && cause == someCause;
    }

    public Gap closedAt(long timestamp) {
      return new Gap(part, cause, after, Math.min(upTo, timestamp));
    }

    public String describe() {
      String subject =
          part.inTable() ? " the table with id " + part.table() : " keys outside tables";
      String what =
          switch (cause) {
            case IMPORT -> "an import was writing to" + subject;
            case REWRITE -> "another client's import or range deletion changed" + subject;
            case RAW_KEYS -> "the cluster had raw keys, whose changes are not logged";
          };
      return "after "
          + Timestamps.describe(after)
          + (upTo == OPEN ? "" : " and up to " + Timestamps.describe(upTo))
          + ", "
          + what;
    }
  }

  public enum Cause {
    IMPORT,
    REWRITE,
    RAW_KEYS
  }

  public static LogState empty(String cluster, long id) {
    return new LogState(
        VERSION,
        cluster,
        id,
        id,
        List.of(),
        List.of(),
        List.of(),
        LogAudit.startingAt(0),
        0,
        WallClock.EXACT);
  }

  public LogState ownedBy(long newOwner) {
    return new LogState(
        version, cluster, id, newOwner, spans, gaps, parts, audit, sinceCatalog, clock);
  }

  /** Returns the span that ends at the checkpoint. */
  public Optional<Span> current() {
    return spans.stream().reduce((older, newer) -> newer);
  }

  /** Forgets the spans and gaps that end before a timestamp, except for the current span. */
  public LogState since(long timestamp) {
    Span current = current().orElseThrow();
    return new LogState(
        version,
        cluster,
        id,
        owner,
        spans.stream().filter(span -> span.end() >= timestamp || span.equals(current)).toList(),
        gaps.stream().filter(gap -> gap.upTo() >= timestamp).toList(),
        parts,
        audit,
        sinceCatalog,
        clock.since(new Timestamp(timestamp)));
  }
}
