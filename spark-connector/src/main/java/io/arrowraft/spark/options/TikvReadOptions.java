package io.arrowraft.spark.options;

import io.arrowraft.client.coprocessor.ReplicaRouting;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.spark.error.TikvException;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.catalog.SupportsV1OverwriteWithSaveAsTable;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Settings for reading a table. An option of the read beats one of the session ({@code
 * spark.datasource.tikv.*}), which beats one of the catalog ({@code spark.sql.catalog.<name>.*}).
 *
 * @param timestamp the timestamp to read at; empty for a fresh one
 * @param pushFilters whether stores evaluate filters
 * @param pushAggregates whether stores aggregate
 * @param pushLimit whether stores apply limits
 * @param pushSample whether stores draw samples
 * @param pushJoinKeys whether stores filter one side of a join by the keys of the other
 * @param joinKeysRowsMin a scan of fewer rows is not worth such a filter
 * @param headersRowsMin of a table of so many rows, planning asks chunk headers for counts, minima
 *     and maxima
 * @param floatingSum whether stores may sum floating-point numbers, whose last bits then depend on
 *     how regions lie
 * @param columnar whether stores may answer from column chunks, and build them
 * @param batchRows most rows of a batch
 * @param partitionBytes small neighbouring regions share a task up to so many bytes of the columns
 *     that are read
 * @param partitionByKey whether each listed value of the key's first column gets a task
 * @param prefetchBatches batches that a task lets a store send ahead
 * @param timeout how long a read waits for a batch, all retries included
 * @param routing which replicas are read
 * @param index whether the table or an index is read
 * @param hold how long a query keeps the versions that it reads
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
    long headersRowsMin,
    boolean floatingSum,
    boolean columnar,
    int batchRows,
    long partitionBytes,
    boolean partitionByKey,
    int prefetchBatches,
    Duration timeout,
    ReplicaRouting routing,
    IndexChoice index,
    HoldTimes hold)
    implements TikvReadOptionsBuilder.With {

  public static final String PD_ADDRESSES = "pd.addresses";

  /** PEM file with the certificates of those who sign for a cluster with TLS. */
  public static final String CA = "ca";

  /** PEM file with the own certificate. */
  public static final String CERT = "cert";

  /** PEM file with its key. */
  public static final String KEY = "key";

  public static final String TABLE = "table";

  /** What {@code load(...)} was given: another name for {@link #TABLE}. */
  public static final String PATH = "path";

  /** Of a write that makes its table: the columns of the primary key, with commas. */
  public static final String PRIMARY_KEY = "primary-key";

  /** For a write that creates its table: how the primary key is generated. */
  public static final String IDENTITY = "identity";

  /** For a write that creates its table: {@code index.<name>} lists the columns of an index. */
  public static final String INDEX_PREFIX = "index.";

  /** As {@link #INDEX_PREFIX}, for a unique index. */
  public static final String UNIQUE_PREFIX = "unique.";

  public static final String CATALOG = "catalog";
  public static final String TIMESTAMP = "timestamp";
  public static final String VERSION_AS_OF = "versionAsOf";
  public static final String TIMESTAMP_AS_OF = "timestampAsOf";
  public static final String PUSH_FILTERS = "pushdown.filters";
  public static final String PUSH_AGGREGATES = "pushdown.aggregates";
  public static final String PUSH_LIMIT = "pushdown.limit";
  public static final String PUSH_SAMPLE = "pushdown.sample";
  public static final String PUSH_JOIN_KEYS = "pushdown.join-keys";
  public static final String JOIN_KEYS_ROWS_MIN = "pushdown.join-keys.rows.min";
  public static final String HEADERS_ROWS_MIN = "columnar.headers.rows.min";
  public static final String FLOATING_SUM = "pushdown.floating-sum";
  public static final String COLUMNAR = "columnar";
  public static final String BATCH_ROWS = "batch.rows";
  public static final String PARTITION_BYTES = "partition.bytes";
  public static final String PARTITION_BY_KEY = "partition.by-key";
  public static final String PREFETCH_BATCHES = "prefetch.batches";
  public static final String TIMEOUT_SECONDS = "timeout.seconds";
  public static final String STALL_SECONDS = "stall.seconds";
  public static final String REPLICA_READ = "replica.read";
  public static final String FRESHNESS_MILLIS = "freshness.millis";
  public static final String HOLD_SECONDS_MAX = "hold.seconds.max";
  public static final String HOLD_SECONDS_IDLE = "hold.seconds.idle";
  public static final String HOLD_SECONDS_ORPHANED = "hold.seconds.orphaned";
  public static final String INDEX = "index";
  public static final String UPSERT = "upsert";
  public static final String IMPORT = "import";
  public static final String DISTRIBUTION = "distribution";
  public static final String SEQUENCE_COLUMN = "stream.sequence-column";
  public static final String ACCEPT_BATCH = "stream.accept-batch";

  /** Options that Spark reads or sets itself, and also passes to a write. */
  private static final List<String> OF_SPARK =
      List.of("checkpointlocation", "queryname", SupportsV1OverwriteWithSaveAsTable.OPTION_NAME);

  /** The name of this source in {@code format(...)} and in the keys of settings. */
  public static final String FORMAT = "tikv";

  /** Precedes the name of an option that is set for a whole session. */
  public static final String SESSION_PREFIX = "spark.datasource." + FORMAT + ".";

  static final List<String> NAMES =
      List.of(
          PD_ADDRESSES,
          TABLE,
          PATH,
          CATALOG,
          TIMESTAMP,
          VERSION_AS_OF,
          TIMESTAMP_AS_OF,
          PUSH_FILTERS,
          PUSH_AGGREGATES,
          PUSH_LIMIT,
          PUSH_SAMPLE,
          PUSH_JOIN_KEYS,
          JOIN_KEYS_ROWS_MIN,
          HEADERS_ROWS_MIN,
          FLOATING_SUM,
          COLUMNAR,
          BATCH_ROWS,
          PARTITION_BYTES,
          PARTITION_BY_KEY,
          PREFETCH_BATCHES,
          TIMEOUT_SECONDS,
          STALL_SECONDS,
          REPLICA_READ,
          FRESHNESS_MILLIS,
          HOLD_SECONDS_MAX,
          HOLD_SECONDS_IDLE,
          HOLD_SECONDS_ORPHANED,
          INDEX,
          UPSERT,
          IMPORT,
          DISTRIBUTION,
          SEQUENCE_COLUMN,
          ACCEPT_BATCH,
          PRIMARY_KEY,
          CA,
          CERT,
          KEY);

  /** What holds where nothing is said. */
  public static TikvReadOptions defaults() {
    return of(CaseInsensitiveStringMap.empty());
  }

  /**
   * Reads options.
   *
   * @throws IllegalArgumentException naming the first option that is unknown, with all that are
   *     known, or the one whose value is not of its kind
   */
  public static TikvReadOptions of(CaseInsensitiveStringMap options) {
    refuseUnknown(options);
    return new TikvReadOptions(
        options.containsKey(TIMESTAMP)
            ? OptionalLong.of(number(options, TIMESTAMP, 0, 1, Long.MAX_VALUE))
            : OptionalLong.empty(),
        flag(options, PUSH_FILTERS, true),
        flag(options, PUSH_AGGREGATES, true),
        flag(options, PUSH_LIMIT, true),
        flag(options, PUSH_SAMPLE, true),
        flag(options, PUSH_JOIN_KEYS, true),
        number(options, JOIN_KEYS_ROWS_MIN, 10_000, 0, Long.MAX_VALUE),
        number(options, HEADERS_ROWS_MIN, 65_536, 0, Long.MAX_VALUE),
        flag(options, FLOATING_SUM, false),
        flag(options, COLUMNAR, true),
        (int)
            number(
                options,
                BATCH_ROWS,
                PlanRequest.BATCH_ROWS_DEFAULT,
                1,
                PlanRequest.BATCH_ROWS_LIMIT),
        number(options, PARTITION_BYTES, 64L << 20, 1, Long.MAX_VALUE),
        flag(options, PARTITION_BY_KEY, false),
        (int) number(options, PREFETCH_BATCHES, 4, 1, 1_024),
        Duration.ofSeconds(number(options, TIMEOUT_SECONDS, 60, 1, 86_400)),
        routing(options),
        new IndexChoice(options.getOrDefault(INDEX, IndexChoice.AUTO).trim()),
        new HoldTimes(
            Duration.ofSeconds(number(options, HOLD_SECONDS_MAX, 86_400, 0, 30 * 86_400)),
            Duration.ofSeconds(number(options, HOLD_SECONDS_IDLE, 3_600, 0, 30 * 86_400)),
            Duration.ofSeconds(number(options, HOLD_SECONDS_ORPHANED, 120, 3, 86_400))));
  }

  private static ReplicaRouting routing(CaseInsensitiveStringMap options) {
    long usual = ReplicaRouting.AUTO.freshnessBound().toMillis();
    Duration bound = Duration.ofMillis(number(options, FRESHNESS_MILLIS, usual, 1, 60_000));
    String text = options.getOrDefault(REPLICA_READ, "auto");
    for (ReplicaRouting.Replica replica : ReplicaRouting.Replica.values()) {
      if (replica.name().equalsIgnoreCase(text.trim())) {
        return new ReplicaRouting(replica, bound);
      }
    }
    throw TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "option '"
            + REPLICA_READ
            + "' must be auto, leader, follower or learner, not '"
            + text
            + "'");
  }

  /** Options with others laid over them. */
  public static CaseInsensitiveStringMap merged(
      CaseInsensitiveStringMap weaker, CaseInsensitiveStringMap stronger) {
    Map<String, String> both = new LinkedHashMap<>(weaker);
    both.putAll(stronger);
    return new CaseInsensitiveStringMap(both);
  }

  /** Those among the settings of a session; Spark looks for them only where a format is named. */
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

  /** {@code host:port} of each placement driver, in the order given. */
  public static List<String> pdAddresses(CaseInsensitiveStringMap options) {
    String text = options.get(PD_ADDRESSES);
    List<String> addresses = new ArrayList<>();
    for (String part : text == null ? new String[0] : text.split(",", -1)) {
      if (!part.isBlank()) {
        addresses.add(part.trim());
      }
    }
    if (addresses.isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "option '"
              + PD_ADDRESSES
              + "' is missing: name the placement drivers, such as 127.0.0.1:2379");
    }
    return List.copyOf(addresses);
  }

  /** The table that is asked for, by option or by {@code load(...)}. */
  public static String table(CaseInsensitiveStringMap options) {
    String table = options.getOrDefault(TABLE, "").trim();
    String path = options.getOrDefault(PATH, "").trim();
    if (table.isEmpty() && path.isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "no table is named: load(\"tpch.lineitem\"), or give option '" + TABLE + "'");
    }
    if (!table.isEmpty() && !path.isEmpty() && !table.equals(path)) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "two tables are named: option '" + TABLE + "' says " + table + ", load(...) " + path);
    }
    return table.isEmpty() ? path : table;
  }

  /**
   * Whether an option, in lower case, defines the key or an index of a table that a write creates.
   */
  public static boolean definesTable(String option) {
    return option.equals(PRIMARY_KEY)
        || option.equals(IDENTITY)
        || option.startsWith(INDEX_PREFIX)
        || option.startsWith(UNIQUE_PREFIX);
  }

  private static void refuseUnknown(CaseInsensitiveStringMap options) {
    // Sorted, so that the same mistake gives the same message.
    for (String given : options.keySet().stream().sorted().toList()) {
      if (!OF_SPARK.contains(given)
          && !definesTable(given)
          && NAMES.stream().noneMatch(name -> name.equalsIgnoreCase(given))) {
        throw TikvException.of(
            TikvException.Code.INVALID_OPTION,
            "unknown option '" + given + "' of tikv; there are: " + String.join(", ", NAMES));
      }
    }
  }

  static boolean flag(CaseInsensitiveStringMap options, String name, boolean otherwise) {
    String text = options.get(name);
    if (text == null) {
      return otherwise;
    }
    return switch (text.trim().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default ->
          throw TikvException.of(
              TikvException.Code.INVALID_OPTION,
              "option '" + name + "' must be true or false, not '" + text + "'");
    };
  }

  static long number(
      CaseInsensitiveStringMap options, String name, long otherwise, long least, long most) {
    String text = options.get(name);
    if (text == null) {
      return otherwise;
    }
    try {
      long value = Long.parseLong(text.trim());
      if (value >= least && value <= most) {
        return value;
      }
      throw outOfRange(name, text, least, most, null);
    } catch (NumberFormatException notANumber) {
      throw outOfRange(name, text, least, most, notANumber);
    }
  }

  private static RuntimeException outOfRange(
      String name, String text, long least, long most, Throwable cause) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "option '"
            + name
            + "' must be a number from "
            + least
            + " to "
            + most
            + ", not '"
            + text
            + "'",
        cause);
  }
}
