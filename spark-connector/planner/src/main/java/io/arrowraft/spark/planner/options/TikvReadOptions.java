package io.arrowraft.spark.planner.options;

import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.spark.planner.error.TikvException;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.SupportsV1OverwriteWithSaveAsTable;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Options for reading a table. Read options override session options ({@code
 * spark.datasource.tikv.*}), which override catalog options ({@code spark.sql.catalog.<name>.*}).
 *
 * @param timestamp the read timestamp; empty to use a new one
 * @param pushFilters whether stores evaluate filters
 * @param pushAggregates whether stores aggregate
 * @param pushLimit whether stores apply limits
 * @param pushSample whether stores sample rows
 * @param pushJoinKeys whether stores filter one side of a join by the keys of the other
 * @param joinKeysRowsMin minimum row count of a scan for it to get a join key filter
 * @param pushJoins whether stores join tables
 * @param joinsRowsMin minimum row count of a join's largest table for the join to be pushed down
 * @param joinsRowsMax maximum estimated number of rows that the driver reads for a pushed join
 * @param headersRowsMin minimum row count of a table for the planner to compute count, min and max
 *     from chunk headers
 * @param driverRowsMin minimum row count of the largest scan of a query that the driver completes
 * @param driverRegionsMax maximum number of regions in each scan of such a query
 * @param columnar whether stores may read and build column chunks
 * @param autoStatistics whether missing and outdated statistics are collected in the background
 * @param batchRows maximum number of rows in a batch
 * @param partitionBytes small adjacent regions share a task up to this size of the columns read
 * @param partitionByKey whether each listed value of the first key column gets its own task
 * @param prefetchBatches number of batches that a store may send ahead of a task
 * @param timeout how long a read waits for a batch, including all retries
 * @param routing which replicas are read
 * @param index whether the table or an index is read
 * @param hold how long a query protects the versions that it reads from garbage collection
 * @param nativeTypes the MySQL types that are not converted
 */
@RecordBuilder
public record TikvReadOptions(
    OptionalLong timestamp,
    boolean pushFilters,
    boolean pushAggregates,
    boolean pushLimit,
    boolean pushSample,
    boolean pushJoinKeys,
    long joinKeysRowsMin,
    boolean pushJoins,
    long joinsRowsMin,
    long joinsRowsMax,
    long headersRowsMin,
    long driverRowsMin,
    long driverRegionsMax,
    boolean columnar,
    boolean autoStatistics,
    int batchRows,
    long partitionBytes,
    boolean partitionByKey,
    int prefetchBatches,
    Duration timeout,
    ReplicaRouting routing,
    IndexChoice index,
    HoldTimes hold,
    NativeTypes nativeTypes)
    implements TikvReadOptionsBuilder.With {

  /** Options that Spark reads or sets itself, and also passes to a write. */
  private static final List<String> SPARK_OPTIONS =
      List.of("checkpointlocation", "queryname", SupportsV1OverwriteWithSaveAsTable.OPTION_NAME);

  /** The name of this data source in {@code format(...)} and in configuration keys. */
  public static final String FORMAT = "tikv";

  /** Prefix of options that are set for a whole session. */
  public static final String SESSION_PREFIX = "spark.datasource." + FORMAT + ".";

  /** The options that a catalog, a session, a read and a write accept. */
  public static final List<String> NAMES =
      Arrays.stream(ConnectorOption.values())
          .filter(option -> option.group() != ConnectorOption.Group.CHANGE_FEED)
          .map(ConnectorOption::key)
          .toList();

  private static final List<TableProperty> DEFINING_PROPERTIES =
      Arrays.stream(TableProperty.values()).filter(TableProperty::definesTable).toList();

  /** Returns the default options. */
  public static TikvReadOptions defaults() {
    return of(CaseInsensitiveStringMap.empty());
  }

  /**
   * Parses the options.
   *
   * @throws IllegalArgumentException if an option is unknown or has an invalid value
   */
  public static TikvReadOptions of(CaseInsensitiveStringMap options) {
    rejectUnknown(options);
    return new TikvReadOptions(
        ConnectorOption.TIMESTAMP.isSet(options)
            ? OptionalLong.of(ConnectorOption.TIMESTAMP.number(options))
            : OptionalLong.empty(),
        ConnectorOption.PUSH_FILTERS.flag(options),
        ConnectorOption.PUSH_AGGREGATES.flag(options),
        ConnectorOption.PUSH_LIMIT.flag(options),
        ConnectorOption.PUSH_SAMPLE.flag(options),
        ConnectorOption.PUSH_JOIN_KEYS.flag(options),
        ConnectorOption.JOIN_KEYS_ROWS_MIN.number(options),
        ConnectorOption.PUSH_JOINS.flag(options),
        ConnectorOption.JOINS_ROWS_MIN.number(options),
        ConnectorOption.JOINS_ROWS_MAX.number(options),
        ConnectorOption.HEADERS_ROWS_MIN.number(options),
        ConnectorOption.DRIVER_ROWS_MIN.number(options),
        ConnectorOption.DRIVER_REGIONS_MAX.number(options),
        ConnectorOption.COLUMNAR.flag(options),
        ConnectorOption.AUTO_STATISTICS.flag(options),
        (int) ConnectorOption.BATCH_ROWS.number(options),
        ConnectorOption.PARTITION_BYTES.number(options),
        ConnectorOption.PARTITION_BY_KEY.flag(options),
        (int) ConnectorOption.PREFETCH_BATCHES.number(options),
        Duration.ofSeconds(ConnectorOption.TIMEOUT_SECONDS.number(options)),
        routing(options),
        new IndexChoice(ConnectorOption.INDEX.text(options)),
        new HoldTimes(
            Duration.ofSeconds(ConnectorOption.HOLD_SECONDS_MAX.number(options)),
            Duration.ofSeconds(ConnectorOption.HOLD_SECONDS_IDLE.number(options)),
            Duration.ofSeconds(ConnectorOption.HOLD_SECONDS_ORPHANED.number(options))),
        NativeTypes.of(options));
  }

  private static ReplicaRouting routing(CaseInsensitiveStringMap options) {
    Duration freshness = Duration.ofMillis(ConnectorOption.FRESHNESS_MILLIS.number(options));
    return new ReplicaRouting(
        ConnectorOption.REPLICA_READ.choice(options, ReplicaRouting.Replica.class), freshness);
  }

  /** Merges two sets of options. The second takes precedence. */
  public static CaseInsensitiveStringMap merged(
      CaseInsensitiveStringMap defaults, CaseInsensitiveStringMap overrides) {
    Map<String, String> both = new LinkedHashMap<>(defaults);
    both.putAll(overrides);
    return new CaseInsensitiveStringMap(both);
  }

  /**
   * Extracts the connector's options from the session configuration. Spark does this itself only
   * for {@code format(...)}.
   */
  public static CaseInsensitiveStringMap ofSession(Map<String, String> settings) {
    Map<String, String> options = new LinkedHashMap<>();
    settings.forEach(
        (name, value) -> {
          if (name.startsWith(SESSION_PREFIX)) {
            options.put(name.substring(SESSION_PREFIX.length()), value);
          }
        });
    return new CaseInsensitiveStringMap(options);
  }

  /** Returns the connector's options in the configuration of the calling thread's session. */
  public static CaseInsensitiveStringMap ofCurrentSession() {
    return ofSession(CollectionConverters.asJava(SQLConf.get().getAllConfs()));
  }

  /** Returns the {@code host:port} of each placement driver, in the configured order. */
  public static List<String> pdAddresses(CaseInsensitiveStringMap options) {
    List<String> addresses = new ArrayList<>();
    for (String part : ConnectorOption.PD_ADDRESSES.text(options).split(",", -1)) {
      if (!part.isBlank()) {
        addresses.add(part.trim());
      }
    }
    if (addresses.isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Option '"
              + ConnectorOption.PD_ADDRESSES
              + "' is required. Set it to the placement driver addresses, for example"
              + " 127.0.0.1:2379.");
    }
    return List.copyOf(addresses);
  }

  /** Returns the table name from {@code table}, {@code dbtable} or {@code load(...)}. */
  public static String table(CaseInsensitiveStringMap options) {
    Map<String, String> tableByPlace = new LinkedHashMap<>();
    tableByPlace.put("option 'table'", ConnectorOption.TABLE.text(options));
    tableByPlace.put("option 'dbtable'", JdbcOptions.table(options));
    tableByPlace.put("load(...)", ConnectorOption.PATH.text(options));
    tableByPlace.values().removeIf(String::isEmpty);
    List<String> tables =
        tableByPlace.values().stream()
            .map(table -> JdbcOptions.qualified(table, options))
            .distinct()
            .toList();
    if (tables.isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "No table was specified. Call load(\"namespace.table\") or set option '"
              + ConnectorOption.TABLE
              + "'.");
    }
    if (tables.size() > 1) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          tableByPlace.entrySet().stream()
              .map(given -> given.getValue() + " in " + given.getKey())
              .collect(Collectors.joining(" and ", "Two different tables were specified: ", ".")));
    }
    return tables.get(0);
  }

  /**
   * Returns whether a lower-case option name defines the key or an index of a table that a write
   * creates.
   */
  public static boolean definesTable(String option) {
    return DEFINING_PROPERTIES.stream().anyMatch(property -> property.matches(option));
  }

  /**
   * Rejects Delta Lake's option {@code readChangeFeed} with an error that names the alternative.
   */
  public static void rejectReadChangeFeed(CaseInsensitiveStringMap options) {
    if (options.containsKey("readChangeFeed")) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Option 'readChangeFeed' is not supported. Remove it. To read a table's changes, call"
              + " .changes(\"namespace.table\") on spark.read or spark.readStream, or use SELECT *"
              + " FROM namespace.table CHANGES FROM VERSION <version>.");
    }
  }

  private static void rejectUnknown(CaseInsensitiveStringMap options) {
    rejectReadChangeFeed(options);
    JdbcOptions.rejectUnsupported(options);
    // Sorted, so that the error message is deterministic.
    for (String given : options.keySet().stream().sorted().toList()) {
      if (!SPARK_OPTIONS.contains(given)
          && !definesTable(given)
          && !JdbcOptions.isIgnored(given, options)
          && NAMES.stream().noneMatch(name -> name.equalsIgnoreCase(given))) {
        throw TikvException.of(
            TikvException.Code.INVALID_OPTION,
            "Unknown option '"
                + given
                + "' for data source tikv. Valid options: "
                + Stream.concat(
                        NAMES.stream(),
                        DEFINING_PROPERTIES.stream().map(TableProperty::displayName))
                    .collect(Collectors.joining(", "))
                + ".");
      }
    }
  }
}
