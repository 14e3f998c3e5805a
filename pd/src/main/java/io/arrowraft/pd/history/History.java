package io.arrowraft.pd.history;

import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the newest records of each kind, and replicates them in batches. */
public final class History {
  private static final Logger LOG = LoggerFactory.getLogger(History.class);
  private static final int TEXT_LENGTH_MAX = 300;

  /** The kinds of records. All but {@link #LOAD} are events. */
  public enum Kind {
    ELECTION(200, 1),
    STORE(200, 1),
    MOVE(500, 1),
    DDL(500, 1),
    SETTING(200, 1),
    LOAD(720, 10);

    private final int recordsMax;

    /** The minimum time between the previous batch and one that contains such a record. */
    private final Duration interval;

    Kind(int recordsMax, int intervalSeconds) {
      this.recordsMax = recordsMax;
      this.interval = Duration.ofSeconds(intervalSeconds);
    }

    /** Returns the name that users see. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    private String prefix() {
      return StateCopies.HISTORY + label() + "/";
    }
  }

  /**
   * One record.
   *
   * @param millis the wall-clock time of the leader that added it
   */
  public record Entry(Kind kind, long millis, String text) {}

  private final PdState state;
  private final StateLog log;
  private final TimeSource time;

  /** The records that have not been applied. A name is the kind's prefix and a sequence number. */
  private TreeMap<String, String> pending = new TreeMap<>();

  private long flushedAtNanos;
  private boolean flushing;

  public History(PdState state, StateLog log, TimeSource time) {
    this.state = state;
    this.log = log;
    this.time = time;
    this.flushedAtNanos = time.nanos();
  }

  /** Discards the records of an earlier term, whose numbers another leader may have used. */
  void reset() {
    pending = new TreeMap<>();
    flushing = false;
  }

  /** Adds a record with the current time. */
  public void add(Kind kind, String text) {
    add(new Entry(kind, time.wallMillis(), text));
  }

  /** Adds a record, whose text is shortened and cannot control a terminal. */
  public void add(Entry entry) {
    String prefix = entry.kind().prefix();
    SortedMap<String, String> added = pending(entry.kind());
    SortedMap<String, String> latest = added.isEmpty() ? state.settings().under(prefix) : added;
    long last =
        latest.isEmpty()
            ? 0
            : HexFormat.fromHexDigitsToLong(latest.lastKey().substring(prefix.length()));
    String text = entry.text().replaceAll("\\p{Cc}", "?");
    added.put(
        prefix + HexFormat.of().toHexDigits(last + 1),
        entry.millis()
            + " "
            + (text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "…" : text));
    if (added.size() > entry.kind().recordsMax) {
      added.remove(added.firstKey());
    }
  }

  /** Returns the records of a kind, oldest first. */
  public List<Entry> read(Kind kind) {
    return all(kind).values().stream()
        .map(value -> value.split(" ", 2))
        .map(parts -> new Entry(kind, Long.parseLong(parts[0]), parts[1]))
        .toList();
  }

  /** Proposes the pending records and the removal of the oldest ones, if a batch is due. */
  void flush() {
    if (flushing || !isDue()) {
      return;
    }
    List<String> removed = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      SortedMap<String, String> all = all(kind);
      all.keySet().stream().limit(Math.max(0, all.size() - kind.recordsMax)).forEach(removed::add);
    }
    Map<String, String> source = pending;
    PdCommand.ChangeSettings batch = new PdCommand.ChangeSettings(source, removed);
    flushing = true;
    flushedAtNanos = time.nanos();
    log.propose(batch)
        .whenComplete(
            (applied, failure) -> {
              flushing = false;
              if (failure == null) {
                batch.put().keySet().forEach(source::remove);
              } else {
                LOG.debug("Failed to replicate the history, will retry", failure);
              }
            });
  }

  private boolean isDue() {
    return Stream.of(Kind.values())
        .anyMatch(
            kind ->
                !pending(kind).isEmpty()
                    && time.nanos() - flushedAtNanos >= kind.interval.toNanos());
  }

  private SortedMap<String, String> all(Kind kind) {
    SortedMap<String, String> all = new TreeMap<>(state.settings().under(kind.prefix()));
    all.putAll(pending(kind));
    return all;
  }

  private SortedMap<String, String> pending(Kind kind) {
    return pending.subMap(kind.prefix(), kind.prefix() + Character.MAX_VALUE);
  }
}
