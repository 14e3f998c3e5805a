package io.arrowraft.sql.session;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;

/**
 * A system variable. The resource {@code system-variables.txt} declares all of them, and the
 * constants of this class are those that the engine uses. Immutable.
 */
public final class SystemVariable {
  public static final String READ_COMMITTED = "READ-COMMITTED";

  private static final BigDecimal UNLIMITED = new BigDecimal("18446744073709551615");

  private static final List<SystemVariable> ALL = load();
  private static final Map<String, SystemVariable> BY_NAME =
      ALL.stream().collect(Collectors.toMap(SystemVariable::sqlName, variable -> variable));

  public static final SystemVariable ARROWRAFT_DIALECT = named("arrowraft_dialect");
  public static final SystemVariable ARROWRAFT_MAX_STALENESS = named("arrowraft_max_staleness");
  public static final SystemVariable AUTOCOMMIT = named("autocommit");
  public static final SystemVariable CHARACTER_SET_CLIENT = named("character_set_client");
  public static final SystemVariable CHARACTER_SET_CONNECTION = named("character_set_connection");
  public static final SystemVariable CHARACTER_SET_RESULTS = named("character_set_results");
  public static final SystemVariable COLLATION_CONNECTION = named("collation_connection");
  public static final SystemVariable COLLATION_DATABASE = named("collation_database");
  public static final SystemVariable INNODB_LOCK_WAIT_TIMEOUT = named("innodb_lock_wait_timeout");
  public static final SystemVariable LOCK_WAIT_TIMEOUT = named("lock_wait_timeout");
  public static final SystemVariable LONG_QUERY_TIME = named("long_query_time");
  public static final SystemVariable MAX_ERROR_COUNT = named("max_error_count");
  public static final SystemVariable MAX_EXECUTION_TIME = named("max_execution_time");
  public static final SystemVariable SQL_MODE = named("sql_mode");
  public static final SystemVariable SQL_NOTES = named("sql_notes");
  public static final SystemVariable SQL_SELECT_LIMIT = named("sql_select_limit");
  public static final SystemVariable TIME_ZONE = named("time_zone");
  public static final SystemVariable TRANSACTION_ISOLATION = named("transaction_isolation");
  public static final SystemVariable TRANSACTION_READ_ONLY = named("transaction_read_only");
  public static final SystemVariable VERSION = named("version");

  private enum Scope {
    GLOBAL,
    SESSION,
    BOTH
  }

  private enum Access {
    SETTABLE,
    /** The variable can only be set to its default. */
    FIXED,
    READ_ONLY
  }

  private final int index;
  private final String name;
  private final Scope scope;
  private final Access access;
  private final VariableType type;
  private final Function<Configuration, Object> initial;

  private SystemVariable(int index, String[] section, String[] line) {
    this.index = index;
    this.name = line[0];
    this.scope = Scope.valueOf(section[0]);
    this.access = Access.valueOf(section[1]);
    this.type = VariableType.named(line[1]);
    this.initial = initial(name, type, line.length > 2 ? line[2] : "");
  }

  private static List<SystemVariable> load() {
    List<SystemVariable> all = new ArrayList<>();
    String[] section = null;
    for (String line : ResourceLines.of(SystemVariable.class, "system-variables.txt")) {
      if (line.startsWith("[")) {
        String words = line.substring(1, line.length() - 1);
        section = words.toUpperCase(Locale.ROOT).replace('-', '_').split(" ", -1);
      } else {
        all.add(new SystemVariable(all.size(), section, line.split(" ", 3)));
      }
    }
    return List.copyOf(all);
  }

  private static Function<Configuration, Object> initial(
      String name, VariableType type, String text) {
    return switch (name) {
      case "bind_address" -> settings -> settings.get(SqlSettings.HOST);
      case "binlog_expire_logs_seconds" ->
          settings -> settings.get(SqlSettings.BINLOG_RETENTION).toSeconds();
      case "connect_timeout" -> settings -> settings.get(SqlSettings.HANDSHAKE_TIMEOUT).toSeconds();
      case "cte_max_recursion_depth" ->
          settings -> (long) settings.get(SqlSettings.RECURSION_DEPTH_MAX);
      case "innodb_lock_wait_timeout" ->
          settings -> settings.get(SqlSettings.LOCK_WAIT_TIMEOUT).toSeconds();
      case "long_query_time" ->
          settings -> settings.get(SqlSettings.SLOW_LOG_THRESHOLD).toNanos() / 1e9;
      case "max_allowed_packet" -> settings -> settings.get(SqlSettings.MAX_ALLOWED_PACKET);
      case "max_binlog_size" -> settings -> settings.get(SqlSettings.BINLOG_FILE_SIZE);
      case "max_connections" -> settings -> (long) settings.get(SqlSettings.SESSIONS_MAX);
      case "max_execution_time" ->
          settings -> settings.get(SqlSettings.STATEMENT_TIMEOUT).toMillis();
      case "max_prepared_stmt_count" ->
          settings -> (long) settings.get(SqlSettings.PREPARED_STATEMENTS_MAX);
      case "performance_schema_digests_size" ->
          settings -> (long) settings.get(SqlSettings.STATEMENT_DIGESTS_MAX);
      case "port" -> settings -> (long) settings.get(SqlSettings.MYSQL_PORT);
      case "require_secure_transport" ->
          settings -> settings.get(SqlSettings.REQUIRE_SECURE_TRANSPORT) ? 1L : 0L;
      case "sql_mode" -> settings -> SqlMode.DEFAULT;
      default -> {
        Object constant =
            text.equals("max")
                ? (Object) Long.MAX_VALUE
                : type.parser().apply(text.equals("NULL") ? null : text);
        yield settings -> constant;
      }
    };
  }

  static List<SystemVariable> all() {
    return ALL;
  }

  /** Returns the variable with a name, in any case, or fails. */
  public static SystemVariable named(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    // Drivers that were written for MySQL 5 or MariaDB use tx_isolation and tx_read_only.
    SystemVariable variable =
        BY_NAME.get(lower.startsWith("tx_") ? "transaction" + lower.substring(2) : lower);
    if (variable == null) {
      throw SqlError.UNKNOWN_VARIABLE.exception(
          "Unknown system variable '%s'. SHOW VARIABLES lists all of them.", name);
    }
    return variable;
  }

  public String sqlName() {
    return name;
  }

  /** Returns the position in {@link #all}. */
  int index() {
    return index;
  }

  /** Returns the global value, which is also that of a new session; see {@link VariableType}. */
  public Object initial(Configuration settings) {
    return initial.apply(settings);
  }

  /** Returns whether the variable has a global value, or else whether it has one for a session. */
  boolean exists(boolean global) {
    return scope != (global ? Scope.SESSION : Scope.GLOBAL);
  }

  /**
   * Validates a value for a session, and returns its stored form. As in MySQL, an integer outside
   * the variable's range becomes the closest valid one, with a warning.
   *
   * @param text null for NULL
   */
  public Object parse(String text, StatementContext context) {
    if (scope == Scope.GLOBAL) {
      throw SqlError.GLOBAL_VARIABLE.exception(
          "Variable '%s' is a GLOBAL variable, which a session cannot set.", name);
    } else if (access == Access.READ_ONLY) {
      throw SqlError.INVALID_VARIABLE_USE.exception("Variable '%s' is a read only variable.", name);
    } else if (text == null && this == CHARACTER_SET_RESULTS) {
      return null;
    }
    try {
      Object given = type.parser().apply(text);
      if (access == Access.FIXED) {
        return requireDefault(given, initial(context.engine().settings()));
      }
      Object value = type.clamp(given);
      if (value != null && !value.equals(given)) {
        String message = "Truncated incorrect %s value: '%s'".formatted(name, text);
        context.session().warn(SqlError.INVALID_DATETIME, message);
      }
      return value;
    } catch (IllegalArgumentException invalid) {
      throw SqlError.INVALID_VARIABLE_VALUE.exception(
          "Variable '%s' cannot be set to '%.200s'. %s", name, text, invalid.getMessage());
    }
  }

  private Object requireDefault(Object given, Object only) {
    if (!only.toString().equalsIgnoreCase(String.valueOf(given))) {
      throw new IllegalArgumentException("The server supports only '" + format(only) + "'.");
    }
    return only;
  }

  /** Returns a stored value as a query sees it. */
  static SqlValue toSql(Object value) {
    if (value instanceof Long number) {
      return number == Long.MAX_VALUE
          ? new SqlValue(Decimal.apply(UNLIMITED), DataTypes.createDecimalType(20, 0))
          : SqlValue.of(number);
    }
    return value instanceof Double
        ? new SqlValue(value, DataTypes.DoubleType)
        : SqlValue.of((String) value);
  }

  /** Returns a stored value as {@code SHOW VARIABLES} lists it. */
  String format(Object value) {
    if (type.equals(VariableType.FLAG)) {
      return value.equals(1L) ? "ON" : "OFF";
    } else if (value instanceof Double real) {
      return String.format(Locale.ROOT, "%.6f", real);
    }
    return value == null ? "" : toSql(value).value().toString();
  }

  @Override
  public String toString() {
    return name;
  }
}
