package io.arrowraft.backup.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamps;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The files of a log backup.
 *
 * <pre>
 * log/state/OWNER.json.gz              only the file of the newest owner counts
 * log/segments/TO-PREVIOUS.json.gz     the names link the segments of a span
 * log/data/TO-catalog-0.log.gz
 * log/data/TO-data-0.log.gz
 * </pre>
 *
 * <p>No two processes write the same file, so a process that has lost the log cannot harm it: it
 * can only add files that the newest state does not refer to.
 */
public record LogFolder(BackupStorage storage) {
  static final String ROOT = "log";
  private static final String STATES = ROOT + "/state";
  private static final String SEGMENTS = ROOT + "/segments";
  private static final String DATA = ROOT + "/data";
  private static final String JSON = ".json.gz";
  private static final int DIGITS = 19;
  private static final int STATE_READS_MAX = 3;

  private static String digits(long timestamp) {
    return String.format(Locale.ROOT, "%019d", timestamp);
  }

  private static long timestampAt(String name, int offset) {
    return Long.parseLong(name, offset, offset + DIGITS, 10);
  }

  /** Lists the simple names of the files that start with a timestamp, oldest first. */
  private List<String> names(String folder) throws IOException {
    return storage.children(folder).stream()
        .filter(name -> name.matches("\\d{19}.*\\.gz"))
        .toList();
  }

  /** Returns the id of the newest owner, or 0 if there is no log. */
  public long owner() throws IOException {
    return names(STATES).stream().mapToLong(name -> timestampAt(name, 0)).max().orElse(0);
  }

  public Optional<LogState> state() throws IOException {
    for (int attempt = 1; ; attempt++) {
      long owner = owner();
      if (owner == 0) {
        return Optional.empty();
      }
      String name = stateName(owner);
      try {
        JsonNode json = readJson(name);
        if (json.path("version").asInt() != LogState.VERSION) {
          throw new BackupException(
              "%s has format version %s, but this release reads version %d. Use the release that wrote the log."
                  .formatted(storage.describe(name), json.path("version"), LogState.VERSION));
        }
        return Optional.of(Manifest.JSON.treeToValue(json, LogState.class));
      } catch (IOException failed) {
        // A new owner deletes the file of its predecessor, and a running one replaces its own.
        if (attempt == STATE_READS_MAX) {
          throw unreadable(storage.describe(name), failed);
        }
      }
    }
  }

  public LogState requireState() throws IOException {
    return state()
        .filter(state -> state.current().isPresent())
        .orElseThrow(
            () ->
                new BackupException(
                    storage.describe("")
                        + " has no log backup yet. Start one with `arrowraft backup log`."));
  }

  public void write(LogState state) throws IOException {
    writeJson(stateName(state.owner()), state);
  }

  public void deleteStatesBefore(long owner) throws IOException {
    for (String name : names(STATES)) {
      if (timestampAt(name, 0) < owner) {
        storage.delete(STATES + "/" + name);
      }
    }
  }

  private static String stateName(long owner) {
    return STATES + "/" + digits(owner) + JSON;
  }

  static String fileName(long to, String kind, int number) {
    return DATA + "/" + digits(to) + "-" + kind + "-" + number + ".log.gz";
  }

  void write(LogSegment segment) throws IOException {
    writeJson(segmentName(segment.to(), segment.previous()), segment);
  }

  private static String segmentName(long to, long previous) {
    return SEGMENTS + "/" + digits(to) + "-" + digits(previous) + JSON;
  }

  /**
   * Returns the segments that a restore to {@code at} from a backup at {@code base} needs, oldest
   * first. They go back to the base, and further to a copy of the whole catalog.
   */
  public List<LogSegment> segments(LogState.Span span, long base, long at) throws IOException {
    Map<Long, Long> links = new TreeMap<>();
    names(SEGMENTS).forEach(name -> links.put(timestampAt(name, 0), timestampAt(name, DIGITS + 1)));
    Deque<LogSegment> needed = new ArrayDeque<>();
    boolean hasCatalog = false;
    for (long to = span.lastSegment(); !hasCatalog || to > base; to = links.get(to)) {
      if (!links.containsKey(to)) {
        throw new BackupException(
            "The log segment that ends at %s is missing from %s. Restore it from a copy, or restore a backup without --at."
                .formatted(Timestamps.describe(to), storage.describe(SEGMENTS)));
      }
      if (links.get(to) <= at) {
        LogSegment segment = segment(segmentName(to, links.get(to)));
        if (segment.from() <= at) {
          needed.addFirst(segment);
          hasCatalog |= segment.wholeCatalog();
        }
      }
    }
    return List.copyOf(needed);
  }

  private LogSegment segment(String name) {
    try {
      return Manifest.JSON.treeToValue(readJson(name), LogSegment.class);
    } catch (IOException failed) {
      throw unreadable(storage.describe(name), failed);
    }
  }

  /** Lists the segment and data files, committed or not, that end before a timestamp. */
  public List<BackupStorage.StoredFile> filesBefore(long timestamp) throws IOException {
    return storage.list(ROOT).stream()
        .filter(file -> file.name().matches("log/(segments|data)/\\d{19}.*\\.gz"))
        .filter(file -> timestampAt(file.name(), file.name().lastIndexOf('/') + 1) < timestamp)
        .toList();
  }

  private JsonNode readJson(String name) throws IOException {
    try (InputStream stored = storage.open(name);
        InputStream in = new GZIPInputStream(stored)) {
      return Manifest.JSON.readTree(in.readAllBytes());
    }
  }

  private void writeJson(String name, Object value) throws IOException {
    byte[] json = Manifest.JSON.writeValueAsBytes(value);
    storage.create(
        name,
        file -> {
          try (OutputStream out = new GZIPOutputStream(file)) {
            out.write(json);
          }
        });
  }

  static BackupException unreadable(String location, IOException cause) {
    return new BackupException(
        location
            + (cause instanceof NoSuchFileException
                ? " is missing"
                : " is corrupt or cannot be read (" + cause.getMessage() + ")")
            + ". Restore it from a copy, or select an earlier time.",
        cause);
  }
}
