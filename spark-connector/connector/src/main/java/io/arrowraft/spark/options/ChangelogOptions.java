package io.arrowraft.spark.options;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Options for reading the changes of a table.
 *
 * @param fromRows whether a new stream starts with the existing rows instead of only later changes
 * @param retention how long a stopped stream retains the versions that it needs in order to resume
 * @param batchSpan the maximum interval of commit time that one micro-batch covers
 * @param startedAt the timestamp at which the streaming query was started, if known
 * @param rowsMax maximum number of rows in a micro-batch
 * @param bytesMax maximum stored size of the rows in a micro-batch
 * @param skipsUpdates whether a table stream skips updates instead of failing
 * @param skipsDeletes whether a table stream skips deletes instead of failing
 * @param read all other read options
 */
public record ChangelogOptions(
    boolean fromRows,
    Duration retention,
    Duration batchSpan,
    OptionalLong startedAt,
    OptionalLong rowsMax,
    OptionalLong bytesMax,
    boolean skipsUpdates,
    boolean skipsDeletes,
    TikvReadOptions read) {
  /** The options that only a change feed accepts. */
  static final List<String> NAMES =
      Arrays.stream(ConnectorOption.values())
          .filter(option -> option.group() == ConnectorOption.Group.CHANGE_FEED)
          .map(ConnectorOption::key)
          .toList();

  /** Options that Spark interprets itself but also passes to the connector. */
  private static final List<String> SPARK_OPTIONS =
      List.of(
          "startingVersion",
          "endingVersion",
          "startingTimestamp",
          "endingTimestamp",
          "startingBoundInclusive",
          "endingBoundInclusive",
          "deduplicationMode",
          "computeUpdates");

  /**
   * Parses the options.
   *
   * @param session defaults for options that are not set
   */
  public static ChangelogOptions of(
      CaseInsensitiveStringMap options, CaseInsensitiveStringMap session) {
    boolean skipsChanges = ConnectorOption.SKIP_CHANGE_COMMITS.flag(options);
    return new ChangelogOptions(
        isFromRows(options),
        Duration.ofSeconds(ConnectorOption.CHANGES_HOLD_SECONDS.number(options)),
        Duration.ofSeconds(ConnectorOption.CHANGES_BATCH_SECONDS.number(options)),
        ConnectorOption.CHANGES_STARTED_AT.isSet(options)
            ? OptionalLong.of(ConnectorOption.CHANGES_STARTED_AT.number(options))
            : OptionalLong.empty(),
        ConnectorOption.ROWS_PER_TRIGGER_MAX.isSet(options)
            ? OptionalLong.of(ConnectorOption.ROWS_PER_TRIGGER_MAX.number(options))
            : OptionalLong.empty(),
        ConnectorOption.BYTES_PER_TRIGGER_MAX.isSet(options)
            ? OptionalLong.of(ConnectorOption.BYTES_PER_TRIGGER_MAX.bytes(options))
            : OptionalLong.empty(),
        skipsChanges,
        skipsChanges || ConnectorOption.IGNORE_DELETES.flag(options),
        TikvReadOptions.of(TikvReadOptions.merged(session, removedFrom(options))));
  }

  /** Returns the options without those of change queries and streams. */
  public static CaseInsensitiveStringMap removedFrom(CaseInsensitiveStringMap options) {
    Map<String, String> others = new HashMap<>(options.asCaseSensitiveMap());
    others
        .keySet()
        .removeIf(
            name ->
                Stream.concat(SPARK_OPTIONS.stream(), NAMES.stream())
                    .anyMatch(name::equalsIgnoreCase));
    return new CaseInsensitiveStringMap(others);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static boolean isFromRows(CaseInsensitiveStringMap options) {
    String start = ConnectorOption.CHANGES_START.find(options).orElseThrow();
    return switch (lower(start)) {
      case "now" -> false;
      case "rows" -> true;
      default ->
          throw TikvException.of(
              TikvException.Code.INVALID_OPTION,
              "Option '"
                  + ConnectorOption.CHANGES_START
                  + "' must be 'now' or 'rows', not '"
                  + start
                  + "'. To start from a version, set 'startingVersion'.");
    };
  }
}
