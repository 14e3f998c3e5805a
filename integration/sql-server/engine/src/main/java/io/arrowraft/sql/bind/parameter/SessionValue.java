package io.arrowraft.sql.bind.parameter;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.StatementContext;
import java.util.Locale;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The values that differ between executions without being in the text. Each is a parameter, because
 * Catalyst would otherwise store the value of the first execution in the shared plan.
 */
public enum SessionValue {
  TIME(DataTypes.TimestampType),
  DATABASE(DataTypes.StringType),
  USER(DataTypes.StringType),
  CONNECTION_ID(DataTypes.LongType),
  LAST_INSERT_ID(DataTypes.LongType),
  ROW_COUNT(DataTypes.LongType),
  FOUND_ROWS(DataTypes.LongType),
  GROUP_CONCAT_MAX_LEN(DataTypes.LongType),
  VERSION(DataTypes.StringType);

  private final DataType type;

  SessionValue(DataType type) {
    this.type = type;
  }

  DataType type() {
    return type;
  }

  /** Returns the value of a function without arguments, or null if it is another function. */
  public static SessionValue ofFunction(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "database", "schema", "current_database", "current_schema" -> DATABASE;
      case "user", "current_user", "session_user", "system_user" -> USER;
      case "connection_id" -> CONNECTION_ID;
      case "last_insert_id" -> LAST_INSERT_ID;
      case "row_count" -> ROW_COUNT;
      case "found_rows" -> FOUND_ROWS;
      case "version" -> VERSION;
      default -> null;
    };
  }

  Object in(StatementContext context) {
    SessionState session = context.session();
    return switch (this) {
      case TIME -> context.startMicros();
      case DATABASE -> UTF8String.fromString(session.database().orElse(null));
      case USER ->
          UTF8String.fromString(
              session.user().name() + (session.dialect() == Dialect.MYSQL ? "@%" : ""));
      case CONNECTION_ID -> session.id();
      case LAST_INSERT_ID -> session.lastInsertId();
      case ROW_COUNT -> session.rowCount();
      case FOUND_ROWS -> {
        if (session.foundRows() < 0) {
          throw SqlError.UNSUPPORTED.exception(
              "FOUND_ROWS() is unknown, because OFFSET has skipped all rows of the previous query. Add SQL_CALC_FOUND_ROWS to that query.");
        }
        yield session.foundRows();
      }
      case GROUP_CONCAT_MAX_LEN ->
          session.variable("@@group_concat_max_len").value() instanceof Long bytes
              ? bytes
              : Long.MAX_VALUE;
      case VERSION -> session.variable("@@version").value();
    };
  }
}
