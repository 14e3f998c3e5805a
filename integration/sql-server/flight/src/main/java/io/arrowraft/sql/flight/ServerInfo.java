package io.arrowraft.sql.flight;

import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_ARROW_VERSION_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_BULK_INGESTION_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_CANCEL_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_INGEST_TRANSACTIONS_SUPPORTED_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_NAME_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_READ_ONLY_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_SQL_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_SUBSTRAIT_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_TRANSACTION_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.FLIGHT_SQL_SERVER_VERSION_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_BATCH_UPDATES_SUPPORTED_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_DATA_DEFINITION_CAUSES_TRANSACTION_COMMIT_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_DDL_CATALOG_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_DDL_SCHEMA_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_DDL_TABLE_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_IDENTIFIER_CASE_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_IDENTIFIER_QUOTE_CHAR_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_NULL_ORDERING_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_QUOTED_IDENTIFIER_CASE_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_SAVEPOINTS_SUPPORTED_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_SCHEMA_TERM_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_SEARCH_STRING_ESCAPE_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_SELECT_FOR_UPDATE_SUPPORTED_VALUE;
import static org.apache.arrow.flight.sql.impl.FlightSql.SqlInfo.SQL_TRANSACTIONS_SUPPORTED_VALUE;

import io.arrowraft.runtime.SharedDefaults;
import java.sql.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetXdbcTypeInfo;
import org.apache.arrow.flight.sql.impl.FlightSql.Nullable;
import org.apache.arrow.flight.sql.impl.FlightSql.Searchable;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlNullOrdering;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedCaseSensitivity;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedTransaction;
import org.apache.arrow.vector.VectorSchemaRoot;

/** The capabilities and column types of the server, as rows of metadata results. */
final class ServerInfo {

  private static final Map<Integer, Object> CAPABILITIES = new TreeMap<>();

  static {
    int anyCase = SqlSupportedCaseSensitivity.SQL_CASE_SENSITIVITY_CASE_INSENSITIVE_VALUE;
    String arrow = VectorSchemaRoot.class.getPackage().getImplementationVersion();
    CAPABILITIES.put(FLIGHT_SQL_SERVER_NAME_VALUE, "Arrowraft");
    CAPABILITIES.put(FLIGHT_SQL_SERVER_VERSION_VALUE, SharedDefaults.RELEASE);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_ARROW_VERSION_VALUE, Objects.requireNonNullElse(arrow, ""));
    CAPABILITIES.put(FLIGHT_SQL_SERVER_READ_ONLY_VALUE, false);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_SQL_VALUE, true);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_SUBSTRAIT_VALUE, false);
    CAPABILITIES.put(
        FLIGHT_SQL_SERVER_TRANSACTION_VALUE,
        SqlSupportedTransaction.SQL_SUPPORTED_TRANSACTION_SAVEPOINT_VALUE);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_CANCEL_VALUE, true);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_BULK_INGESTION_VALUE, true);
    CAPABILITIES.put(FLIGHT_SQL_SERVER_INGEST_TRANSACTIONS_SUPPORTED_VALUE, true);
    CAPABILITIES.put(SQL_DDL_CATALOG_VALUE, false);
    CAPABILITIES.put(SQL_DDL_SCHEMA_VALUE, true);
    CAPABILITIES.put(SQL_DDL_TABLE_VALUE, true);
    CAPABILITIES.put(SQL_IDENTIFIER_CASE_VALUE, anyCase);
    CAPABILITIES.put(SQL_IDENTIFIER_QUOTE_CHAR_VALUE, "`");
    CAPABILITIES.put(SQL_QUOTED_IDENTIFIER_CASE_VALUE, anyCase);
    CAPABILITIES.put(SQL_NULL_ORDERING_VALUE, SqlNullOrdering.SQL_NULLS_SORTED_LOW_VALUE);
    CAPABILITIES.put(SQL_SEARCH_STRING_ESCAPE_VALUE, "\\");
    CAPABILITIES.put(SQL_SCHEMA_TERM_VALUE, "namespace");
    CAPABILITIES.put(SQL_SELECT_FOR_UPDATE_SUPPORTED_VALUE, true);
    CAPABILITIES.put(SQL_TRANSACTIONS_SUPPORTED_VALUE, true);
    CAPABILITIES.put(SQL_DATA_DEFINITION_CAUSES_TRANSACTION_COMMIT_VALUE, true);
    CAPABILITIES.put(SQL_BATCH_UPDATES_SUPPORTED_VALUE, true);
    CAPABILITIES.put(SQL_SAVEPOINTS_SUPPORTED_VALUE, true);
  }

  /**
   * A column type.
   *
   * @param size the maximum number of digits or characters, or null
   * @param prefix the start of a literal that ends with a quote, or null
   */
  private record ColumnType(
      String name, int code, Integer size, String prefix, List<String> parameters) {
    ColumnType(String name, int code, Integer size, String prefix) {
      this(name, code, size, prefix, null);
    }
  }

  /** Sorted by code, and then by how closely a type matches its code, as the protocol requires. */
  private static final List<ColumnType> TYPES =
      List.of(
          new ColumnType("BOOLEAN", Types.BIT, 1, null),
          new ColumnType("TINYINT", Types.TINYINT, 3, null),
          new ColumnType("BIGINT", Types.BIGINT, 19, null),
          new ColumnType("BINARY", Types.VARBINARY, null, "X'"),
          new ColumnType("CHAR", Types.CHAR, null, "'", List.of("length")),
          new ColumnType("DECIMAL", Types.DECIMAL, 38, null, List.of("precision", "scale")),
          new ColumnType("INT", Types.INTEGER, 10, null),
          new ColumnType("SMALLINT", Types.SMALLINT, 5, null),
          new ColumnType("FLOAT", Types.REAL, 7, null),
          new ColumnType("DOUBLE", Types.DOUBLE, 15, null),
          new ColumnType("STRING", Types.VARCHAR, null, "'"),
          new ColumnType("VARCHAR", Types.VARCHAR, null, "'", List.of("length")),
          new ColumnType("DATE", Types.DATE, 10, "DATE '"),
          new ColumnType("TIMESTAMP", Types.TIMESTAMP, 26, "TIMESTAMP '"),
          new ColumnType("TIMESTAMP_NTZ", Types.TIMESTAMP, 26, "TIMESTAMP_NTZ '"));

  private ServerInfo() {}

  /** Returns the requested capabilities that are known, or all of them if none are requested. */
  static List<List<Object>> capabilities(List<Integer> requested) {
    return CAPABILITIES.entrySet().stream()
        .filter(entry -> requested.isEmpty() || requested.contains(entry.getKey()))
        .map(entry -> List.of(entry.getKey(), entry.getValue()))
        .toList();
  }

  static List<List<Object>> types(CommandGetXdbcTypeInfo request) {
    return TYPES.stream()
        .filter(type -> !request.hasDataType() || request.getDataType() == type.code())
        .map(ServerInfo::row)
        .toList();
  }

  private static List<Object> row(ColumnType type) {
    boolean text = "'".equals(type.prefix());
    boolean number = type.prefix() == null && type.code() != Types.BIT;
    boolean decimal = type.code() == Types.DECIMAL;
    return Arrays.asList(
        type.name(),
        type.code(),
        type.size(),
        type.prefix(),
        type.prefix() == null ? null : "'",
        type.parameters(),
        Nullable.NULLABILITY_NULLABLE_VALUE,
        text,
        text ? Searchable.SEARCHABLE_FULL_VALUE : Searchable.SEARCHABLE_BASIC_VALUE,
        number ? false : null,
        decimal,
        number ? type.code() == Types.INTEGER || type.code() == Types.BIGINT : null,
        type.name(),
        decimal ? 0 : null,
        decimal ? type.size() : null,
        type.code(),
        null,
        number ? 10 : null,
        null);
  }
}
