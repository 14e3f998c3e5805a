package io.arrowraft.sql.flight;

import static org.apache.arrow.flight.SessionOptionValueFactory.makeSessionOptionValue;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.arrow.flight.NoOpSessionOptionValueVisitor;
import org.apache.arrow.flight.SessionOptionValue;
import org.apache.arrow.flight.SetSessionOptionsResult;
import org.apache.arrow.flight.SetSessionOptionsResult.ErrorValue;

/**
 * Flight's session options. {@code schema} is the current namespace, and any other name is that of
 * a system variable. Clients can also read the state that a shell displays.
 */
final class SessionOptions {
  private static final String CATALOG = "catalog";
  private static final String SCHEMA = "schema";
  private static final List<String> REPORTED_VARIABLES =
      List.of("arrowraft_route", "max_execution_time", "time_zone", "transaction_isolation");

  private SessionOptions() {}

  static Map<String, SessionOptionValue> get(SqlSession sql) {
    Map<String, SessionOptionValue> options = new LinkedHashMap<>();
    options.put(CATALOG, makeSessionOptionValue(""));
    options.put(SCHEMA, makeSessionOptionValue(sql.state().database().orElse("")));
    options.put("autocommit", makeSessionOptionValue(sql.isAutocommit()));
    options.put(
        "arrowraft_dialect",
        makeSessionOptionValue(sql.state().dialect().name().toLowerCase(Locale.ROOT)));
    options.put("in_transaction", makeSessionOptionValue(sql.inTransaction()));
    options.put("warning_count", makeSessionOptionValue((long) sql.warningCount()));
    for (String name : REPORTED_VARIABLES) {
      Object value = sql.state().variable("@@" + name).value();
      options.put(
          name,
          value instanceof Long number
              ? makeSessionOptionValue(number)
              : makeSessionOptionValue(value.toString()));
    }
    return options;
  }

  static SetSessionOptionsResult set(SqlSession sql, Map<String, SessionOptionValue> options) {
    Map<String, SetSessionOptionsResult.Error> errors = new LinkedHashMap<>();
    options.forEach(
        (name, value) -> {
          ErrorValue error = set(sql, name, value);
          if (error != null) {
            errors.put(name, new SetSessionOptionsResult.Error(error));
          }
        });
    return new SetSessionOptionsResult(errors);
  }

  /** Returns the error, or null. */
  private static ErrorValue set(SqlSession sql, String name, SessionOptionValue value) {
    String text = value.acceptVisitor(new Text());
    if (text == null && !value.isEmpty()) {
      return ErrorValue.INVALID_VALUE;
    }
    if (name.equals(CATALOG)) {
      return text == null || text.isEmpty() ? null : ErrorValue.INVALID_VALUE;
    }
    if (name.equals(SCHEMA)) {
      if (text == null) {
        return ErrorValue.INVALID_VALUE;
      }
      // A failure fails the whole call, because its message is more useful than an error value.
      sql.use(text);
      return null;
    }
    if (name.isEmpty() || !name.chars().allMatch(c -> c == '_' || Character.isLetterOrDigit(c))) {
      return ErrorValue.INVALID_NAME;
    }
    try {
      String literal = text == null ? "DEFAULT" : SqlQuoting.string(text);
      sql.execute("SET @@session." + name + " = " + literal);
      return null;
    } catch (SqlException failure) {
      if (failure.error() == SqlError.UNKNOWN_VARIABLE) {
        return ErrorValue.INVALID_NAME;
      }
      if (failure.error() == SqlError.INVALID_VARIABLE_VALUE) {
        return ErrorValue.INVALID_VALUE;
      }
      throw failure;
    }
  }

  /** Returns a value as text, or null if no variable has its type. */
  private static final class Text extends NoOpSessionOptionValueVisitor<String> {
    @Override
    public String visit(String value) {
      return value;
    }

    @Override
    public String visit(boolean value) {
      return value ? "1" : "0";
    }

    @Override
    public String visit(long value) {
      return Long.toString(value);
    }
  }
}
