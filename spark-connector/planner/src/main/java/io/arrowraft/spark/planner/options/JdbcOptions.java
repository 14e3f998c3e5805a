package io.arrowraft.spark.planner.options;

import io.arrowraft.spark.planner.error.TikvException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Handles the options of Spark's JDBC source, so that a job needs only a new format and address:
 *
 * <pre>
 * format("jdbc").option("url", "jdbc:mysql://db:3306/shop").option("dbtable", "orders")
 * format("tikv").option("url", "tikv://pd:2379/shop").option("dbtable", "orders")
 * </pre>
 *
 * <p>Any other JDBC option is ignored if it cannot affect the rows, and rejected if it can.
 */
public final class JdbcOptions {
  private static final Pattern URL =
      Pattern.compile("tikv://(?<addresses>[^/?@]+)(/(?<namespace>[^/?]+)?)?");

  private static final String IDENTIFIER = "(`[^`]+`|[^\\s`.,()]+)";
  private static final Pattern TABLE_NAME =
      Pattern.compile(IDENTIFIER + "(\\." + IDENTIFIER + ")?");

  private static final List<String> IGNORED =
      List.of(
          // The connector does not log in to an SQL server. Its identity is its certificate.
          "user",
          "password",
          "keytab",
          "principal",
          "refreshKrb5Config",
          "connectionProvider",
          "driver",
          // Regions determine the tasks. JDBC's bounds do not filter rows either.
          "partitionColumn",
          "lowerBound",
          "upperBound",
          "numPartitions",
          // These tune the statements that JDBC sends.
          "fetchsize",
          "batchsize",
          "queryTimeout",
          "hint",
          "pushDownPredicate",
          "pushDownAggregate",
          "pushDownLimit",
          "pushDownOffset",
          "pushDownTableSample",
          "pushDownJoin",
          // A write is always one transaction, and an overwrite keeps the table's schema.
          "isolationLevel",
          "truncate",
          "cascadeTruncate");

  private static final String RUN_IN_SPARK =
      "Run the query with spark.sql(...), which pushes its filters and aggregates down to the"
          + " stores. For MySQL's dialect, keep format(\"jdbc\") and connect to an SQL server.";
  private static final String CREATE_FIRST = "Create the table with CREATE TABLE before the write.";

  private record Rejection(String option, String remedy) {}

  private static final List<Rejection> REJECTIONS =
      List.of(
          new Rejection("query", RUN_IN_SPARK),
          new Rejection("prepareQuery", RUN_IN_SPARK),
          new Rejection("customSchema", "Cast the columns after load()."),
          new Rejection(
              "sessionInitStatement",
              "Remove it, because there is no MySQL session. To choose a time zone, set spark.sql.session.timeZone."),
          new Rejection("createTableOptions", CREATE_FIRST),
          new Rejection("createTableColumnTypes", CREATE_FIRST),
          new Rejection("tableComment", CREATE_FIRST));

  private JdbcOptions() {}

  /** Returns the options with {@code pd.addresses} set from {@code url}, if there is one. */
  public static CaseInsensitiveStringMap withAddressesOfUrl(CaseInsensitiveStringMap options) {
    Optional<String> addresses = url(options).map(url -> url.group("addresses"));
    if (addresses.isEmpty()) {
      return options;
    }
    CaseInsensitiveStringMap resolved =
        TikvReadOptions.merged(
            options,
            new CaseInsensitiveStringMap(
                Map.of(ConnectorOption.PD_ADDRESSES.key(), addresses.get())));
    if (ConnectorOption.PD_ADDRESSES.isSet(options)
        && !TikvReadOptions.pdAddresses(options).equals(TikvReadOptions.pdAddresses(resolved))) {
      throw invalid(
          "Two different clusters were specified: %s in option 'url' and %s in option 'pd.addresses'. Remove one of them."
              .formatted(addresses.get(), ConnectorOption.PD_ADDRESSES.text(options)));
    }
    return resolved;
  }

  /** Returns the table of {@code dbtable} without quotes, or an empty string if it is not set. */
  static String table(CaseInsensitiveStringMap options) {
    String table = ConnectorOption.DBTABLE.text(options);
    if (!table.isEmpty() && !TABLE_NAME.matcher(table).matches()) {
      throw invalid(
          "Option 'dbtable' must be a table name, not '%s'. %s".formatted(table, RUN_IN_SPARK));
    }
    return table.replace("`", "");
  }

  /** Adds the namespace of {@code url} to a table name that has none. */
  static String qualified(String table, CaseInsensitiveStringMap options) {
    Optional<String> namespace = url(options).map(url -> url.group("namespace"));
    return table.contains(".") || namespace.isEmpty() ? table : namespace.get() + "." + table;
  }

  /**
   * Returns whether an option is accepted without having an effect. That applies only to {@code
   * format("tikv")}, whose options name a table: a catalog still rejects a password.
   */
  static boolean isIgnored(String option, CaseInsensitiveStringMap options) {
    return IGNORED.stream().anyMatch(option::equalsIgnoreCase)
        && Stream.of(ConnectorOption.DBTABLE, ConnectorOption.TABLE, ConnectorOption.PATH)
            .anyMatch(table -> table.isSet(options));
  }

  /** Rejects the options that would change the rows of a JDBC read or the table of a write. */
  static void rejectUnsupported(CaseInsensitiveStringMap options) {
    for (Rejection rejection : REJECTIONS) {
      if (options.containsKey(rejection.option())) {
        throw invalid(
            "JDBC's option '%s' is not supported. %s"
                .formatted(rejection.option(), rejection.remedy()));
      }
    }
  }

  private static Optional<Matcher> url(CaseInsensitiveStringMap options) {
    if (!ConnectorOption.URL.isSet(options)) {
      return Optional.empty();
    }
    Matcher url = URL.matcher(ConnectorOption.URL.text(options));
    if (!url.matches()) {
      // The message omits the value, because a JDBC URL can contain a password.
      throw invalid(
          "Option 'url' must name the placement drivers and optionally a namespace, as in"
              + " tikv://127.0.0.1:2379/shop. Replace a jdbc: URL, and remove its user and parameters.");
    }
    return Optional.of(url);
  }

  private static RuntimeException invalid(String message) {
    return TikvException.of(TikvException.Code.INVALID_OPTION, message);
  }
}
