package io.arrowraft.runtime.security;

import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Records administrative changes and denied requests, one JSON object per line. Denials are
 * rate-limited, because any caller can cause them. Changes never are. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
  /** The name of the logger that receives the lines. */
  public static final String LOGGER = "arrowraft.audit";

  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final int DENIALS_PER_USER = 20;
  private static final int DENIALS_PER_WINDOW = 200;
  private static final int FIELD_LENGTH_MAX = 2048;

  /** Stands for all users that have no written denial in a window whose limit is used up. */
  private static final String OTHER_USERS = "*";

  /** The result of an audited action. */
  public enum Outcome {
    SUCCEEDED,
    /** The action was permitted, but returned an error. It may have taken effect. */
    FAILED,
    /** The action was permitted, and this server does not learn its result. */
    PERMITTED,
    DENIED
  }

  /**
   * The origin of an action.
   *
   * @param user the common name of a certificate or an SQL user; empty if not authenticated
   */
  public record Actor(String user, String address) {}

  private static final class Denials {
    int written;
    long suppressed;
  }

  private final TimeSource time;
  private final Consumer<String> lines;

  // Guarded by this.
  private final Map<String, Denials> denials = new LinkedHashMap<>();
  private long windowStartNanos;
  private int writtenInWindow;

  public AuditLog(TimeSource time) {
    this(time, LoggerFactory.getLogger(LOGGER)::info);
  }

  public AuditLog(TimeSource time, Consumer<String> lines) {
    this.time = time;
    this.lines = lines;
    this.windowStartNanos = time.nanos();
  }

  /** Records an event. Neither text may contain a password or a row value. */
  public synchronized void record(Actor actor, String action, Outcome outcome, String reason) {
    if (time.nanos() - windowStartNanos >= WINDOW.toNanos()) {
      endWindow();
    }
    if (outcome == Outcome.DENIED && !admitDenial(actor.user())) {
      return;
    }
    StringBuilder line = begin(actor.user(), outcome);
    field(line, "address", actor.address());
    field(line, "action", action);
    if (!reason.isEmpty()) {
      field(line, "reason", reason);
    }
    lines.accept(line.append('}').toString());
  }

  private boolean admitDenial(String user) {
    boolean full = writtenInWindow >= DENIALS_PER_WINDOW;
    Denials own =
        denials.computeIfAbsent(
            full && !denials.containsKey(user) ? OTHER_USERS : user, any -> new Denials());
    if (full || own.written >= DENIALS_PER_USER) {
      own.suppressed++;
      return false;
    }
    own.written++;
    writtenInWindow++;
    return true;
  }

  private void endWindow() {
    denials.forEach(
        (user, own) -> {
          if (own.suppressed > 0) {
            lines.accept(begin(user, Outcome.DENIED) + ",\"suppressed\":" + own.suppressed + "}");
          }
        });
    denials.clear();
    writtenInWindow = 0;
    windowStartNanos = time.nanos();
  }

  private StringBuilder begin(String user, Outcome outcome) {
    StringBuilder line = new StringBuilder("{\"time\":\"");
    line.append(Instant.ofEpochMilli(time.wallMillis())).append('"');
    field(line, "outcome", outcome.name().toLowerCase(Locale.ROOT));
    field(line, "user", user);
    return line;
  }

  private static void field(StringBuilder line, String name, String value) {
    line.append(",\"").append(name).append("\":\"");
    for (int i = 0; i < Math.min(value.length(), FIELD_LENGTH_MAX); i++) {
      char c = value.charAt(i);
      if (c == '"' || c == '\\') {
        line.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        line.append("\\u%04x".formatted((int) c));
      } else {
        line.append(c);
      }
    }
    line.append(value.length() > FIELD_LENGTH_MAX ? "...\"" : "\"");
  }

  /** Writes the pending counts of suppressed denials. */
  @Override
  public synchronized void close() {
    endWindow();
  }
}
