package io.arrowraft.spark.options;

import io.arrowraft.spark.error.TikvException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Settings for reading the changes of a table.
 *
 * @param fromRows whether a new stream begins with the rows that there are; else with what changes
 *     from then on
 * @param claim how long a stream that has stopped keeps the versions from which it can go on
 * @param batchSpan the time whose changes one micro-batch takes at most
 * @param startedAt the timestamp at which the streaming query was started, if known
 * @param read all others
 */
public record ChangelogOptions(
    boolean fromRows,
    Duration claim,
    Duration batchSpan,
    OptionalLong startedAt,
    TikvReadOptions read) {
  public static final String START = "changes.start";
  public static final String HOLD_SECONDS = "changes.hold.seconds";
  static final String BATCH_SECONDS = "changes.batch.seconds";

  /** Set by the connector when a streaming query starts; not an option for users. */
  public static final String STARTED_AT = "changes.started-at";

  static final List<String> NAMES = List.of(START, HOLD_SECONDS, BATCH_SECONDS, STARTED_AT);

  /** What Spark reads itself, and hands over all the same. */
  private static final List<String> OF_SPARK =
      List.of(
          "startingVersion",
          "endingVersion",
          "startingTimestamp",
          "endingTimestamp",
          "startingBoundInclusive",
          "endingBoundInclusive",
          "deduplicationMode",
          "computeUpdates");

  private static final long SECONDS_MAX = 30L * 86_400;

  /**
   * Reads options.
   *
   * @param session those that hold where these say nothing
   */
  public static ChangelogOptions of(
      CaseInsensitiveStringMap options, CaseInsensitiveStringMap session) {
    Map<String, String> others = new HashMap<>(options.asCaseSensitiveMap());
    others
        .keySet()
        .removeIf(
            name ->
                OF_SPARK.stream().anyMatch(name::equalsIgnoreCase) || NAMES.contains(lower(name)));
    return new ChangelogOptions(
        isFromRows(options),
        Duration.ofSeconds(seconds(options, HOLD_SECONDS, 86_400)),
        Duration.ofSeconds(seconds(options, BATCH_SECONDS, SECONDS_MAX)),
        options.containsKey(STARTED_AT)
            ? OptionalLong.of(TikvReadOptions.number(options, STARTED_AT, 0, 1, Long.MAX_VALUE))
            : OptionalLong.empty(),
        TikvReadOptions.of(TikvReadOptions.merged(session, new CaseInsensitiveStringMap(others))));
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static boolean isFromRows(CaseInsensitiveStringMap options) {
    String start = options.getOrDefault(START, "now");
    return switch (lower(start)) {
      case "now" -> false;
      case "rows" -> true;
      default ->
          throw TikvException.of(
              TikvException.Code.INVALID_OPTION,
              "option '"
                  + START
                  + "' must be 'now' or 'rows', not '"
                  + start
                  + "'; to start from a version, give 'startingVersion'");
    };
  }

  private static long seconds(CaseInsensitiveStringMap options, String name, long otherwise) {
    String text = options.getOrDefault(name, Long.toString(otherwise)).trim();
    if (text.matches("\\d{1,7}")) {
      long seconds = Long.parseLong(text);
      if (seconds >= 1 && seconds <= SECONDS_MAX) {
        return seconds;
      }
    }
    throw TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "option '" + name + "' must be a number from 1 to " + SECONDS_MAX + ", not '" + text + "'");
  }
}
