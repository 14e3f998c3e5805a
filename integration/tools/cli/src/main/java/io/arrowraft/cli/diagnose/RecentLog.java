package io.arrowraft.cli.diagnose;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;

/**
 * Keeps the latest log events of this process, without the values that may be user data: only
 * message templates, numeric ids and the stack traces of exceptions. Thread-safe.
 */
final class RecentLog extends AbstractAppender {
  private static final int EVENTS_MAX = 1000;
  private static final int CAUSES_MAX = 5;
  private static final int FRAMES_MAX = 30;

  /** The fields whose value is kept if it is a number. */
  private static final Set<String> IDS =
      Set.of(
          "region",
          "oldRegion",
          "newRegion",
          "regions",
          "group",
          "store",
          "peer",
          "leader",
          "source",
          "target",
          "to",
          "from",
          "term",
          "index",
          "applied",
          "commit",
          "version",
          "confVersion",
          "bytes",
          "files",
          "took_ms",
          "waited_ms",
          "totalMs",
          "queueMs",
          "lockMs",
          "raftMs",
          "storageMs");

  private static final Pattern NUMBER = Pattern.compile("\\d{1,20}");
  private static final Pattern PARAMETER = Pattern.compile("(?:(\\w+)=)?\\{}");

  /** An event whose message is shown only if the template is a constant of the class. */
  private record Entry(
      String head, String className, String template, String message, String tail) {}

  private final Deque<Entry> entries = new ArrayDeque<>();

  private RecentLog(String name) {
    super(name, null, null, true, Property.EMPTY_ARRAY);
  }

  /** Starts to record the events of level INFO and above that the process logs. */
  static RecentLog attach() {
    RecentLog log = new RecentLog("recent-" + UUID.randomUUID());
    log.start();
    LoggerContext context = LoggerContext.getContext(false);
    context.getConfiguration().getRootLogger().addAppender(log, Level.INFO, null);
    context.updateLoggers();
    return log;
  }

  @Override
  @SuppressWarnings("deprecation") // Log4j has no other way to get the template of any message.
  public void append(LogEvent event) {
    StackTraceElement source = event.getSource();
    String template = Objects.requireNonNullElse(event.getMessage().getFormat(), "");
    Object[] parameters =
        Objects.requireNonNullElse(event.getMessage().getParameters(), new Object[0]);
    Iterator<Object> remaining = Arrays.asList(parameters).iterator();
    String message =
        PARAMETER
            .matcher(template)
            .replaceAll(
                match -> field(match.group(1), remaining.hasNext() ? remaining.next() : null));
    StringBuilder tail = new StringBuilder();
    event
        .getContextData()
        .forEach((name, value) -> tail.append(IDS.contains(name) ? " " + field(name, value) : ""));
    Throwable cause = event.getThrown();
    for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
      tail.append("\n  ").append(cause.getClass().getName());
      Arrays.stream(cause.getStackTrace())
          .limit(FRAMES_MAX)
          .forEach(frame -> tail.append("\n    at ").append(frame));
    }
    String head =
        Instant.ofEpochMilli(event.getTimeMillis()) + " " + event.getLevel() + " " + source + " ";
    Entry entry =
        new Entry(
            head, source == null ? "" : source.getClassName(), template, message, tail.toString());
    synchronized (entries) {
      if (entries.size() == EVENTS_MAX) {
        entries.removeFirst();
      }
      entries.addLast(entry);
    }
  }

  private static String field(String name, Object value) {
    if (name == null) {
      return "?";
    }
    boolean kept = IDS.contains(name) && NUMBER.matcher(String.valueOf(value)).matches();
    return name + "=" + (kept ? value : "?");
  }

  /** Returns the events, oldest first. */
  String text() {
    List<Entry> copy;
    synchronized (entries) {
      copy = List.copyOf(entries);
    }
    Map<String, String> classFiles = new HashMap<>();
    StringBuilder text = new StringBuilder();
    for (Entry entry : copy) {
      boolean constant =
          classFiles
              .computeIfAbsent(entry.className(), RecentLog::classFile)
              .contains(entry.template());
      text.append(entry.head())
          .append(constant ? entry.message() : "?")
          .append(entry.tail())
          .append('\n');
    }
    return text.toString();
  }

  /** Returns the bytes of a class, which contain its string constants, or nothing. */
  private static String classFile(String name) {
    try (InputStream in =
        RecentLog.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
      return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
