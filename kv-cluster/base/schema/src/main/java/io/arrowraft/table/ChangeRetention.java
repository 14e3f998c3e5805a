package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table property {@code changes.retention}: how much longer than the cluster's GC lifetime the
 * table keeps its changes, such as {@code 36h} or {@code 7 days}.
 */
public final class ChangeRetention {
  public static final String PROPERTY = "changes.retention";

  private static final Pattern SYNTAX =
      Pattern.compile("([1-9]\\d{0,5})\\s*(s|m|h|d|(?:second|minute|hour|day)s?)");

  private ChangeRetention() {}

  /** Returns a table's retention period, or empty if it has none. */
  public static Optional<Duration> of(TableSchema table) {
    return Optional.ofNullable(table.properties().get(PROPERTY)).flatMap(ChangeRetention::parse);
  }

  /**
   * Checks new table properties.
   *
   * @throws SchemaException if they have a retention that is not a duration
   */
  public static void check(Map<String, String> properties) {
    String value = properties.get(PROPERTY);
    if (value != null && parse(value).isEmpty()) {
      throw new SchemaException(
          "Table property '%s' must be a duration such as '90m', '36h' or '7 days', not '%s'."
              .formatted(PROPERTY, value));
    }
  }

  private static Optional<Duration> parse(String value) {
    Matcher matcher = SYNTAX.matcher(value.strip().toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long count = Long.parseLong(matcher.group(1));
    return Optional.of(
        switch (matcher.group(2).charAt(0)) {
          case 's' -> Duration.ofSeconds(count);
          case 'm' -> Duration.ofMinutes(count);
          case 'h' -> Duration.ofHours(count);
          default -> Duration.ofDays(count);
        });
  }
}
