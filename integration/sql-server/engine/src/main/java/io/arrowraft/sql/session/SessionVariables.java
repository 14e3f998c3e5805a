package io.arrowraft.sql.session;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SyntaxOption;
import java.time.ZoneId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** The system variables and user variables of one session. */
public final class SessionVariables {
  private static final int USER_VARIABLES_MAX = 256;
  private static final int USER_VALUE_BYTES_MAX = 64 << 10;

  private final Configuration settings;
  private final Object[] system = new Object[SystemVariable.all().size()];
  private final Map<String, SqlValue> user = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private ZoneId timeZone;
  private Set<SqlMode> modes;
  private Set<SyntaxOption> syntax;

  SessionVariables(Configuration settings) {
    this.settings = settings;
    reset();
  }

  void reset() {
    user.clear();
    for (SystemVariable variable : SystemVariable.all()) {
      set(variable, variable.initial(settings));
    }
  }

  /** Returns a value in its stored form; see {@link VariableType}. */
  public Object get(SystemVariable variable) {
    return system[variable.index()];
  }

  public long number(SystemVariable variable) {
    return (Long) get(variable);
  }

  public boolean isOn(SystemVariable variable) {
    return number(variable) != 0;
  }

  Set<SqlMode> modes() {
    return modes;
  }

  Set<SyntaxOption> syntax() {
    return syntax;
  }

  ZoneId timeZone() {
    return timeZone;
  }

  /** Sets a value that {@link SystemVariable#parse} has returned. */
  public void set(SystemVariable variable, Object value) {
    system[variable.index()] = value;
    if (variable == SystemVariable.TIME_ZONE) {
      timeZone = ZoneId.of((String) value);
    } else if (variable == SystemVariable.SQL_MODE) {
      modes = SqlMode.parse((String) value);
      syntax = SqlMode.syntaxOf(modes);
    }
  }

  /**
   * Sets a user variable, whose name is given without the {@code @}. As in MySQL, an untyped NULL
   * keeps the type and the collation: after {@code SET @v = 1, @v = NULL}, {@code coalesce(@v, 0)}
   * is an integer.
   */
  public void setUser(String name, SqlValue value) {
    requireCapacityFor(name, value);
    SqlValue previous = user.getOrDefault(name, SqlValue.NULL);
    restoreUser(name, value.equals(SqlValue.NULL) ? previous.withoutValue() : value);
  }

  /** Gives a user variable exactly this value and type. */
  void restoreUser(String name, SqlValue value) {
    if (value.equals(SqlValue.NULL) || name.length() > USER_VALUE_BYTES_MAX) {
      user.remove(name);
    } else {
      user.put(name, value);
    }
    // Variables that are NULL do not count towards the limit, so their types are dropped beyond it.
    if (user.size() > USER_VARIABLES_MAX) {
      user.values().removeIf(each -> each.value() == null);
    }
  }

  private boolean hasNoSlotFor(String name) {
    return user.size() >= USER_VARIABLES_MAX
        && !user.containsKey(name)
        && user.values().stream().allMatch(each -> each.value() != null);
  }

  /** Fails if a user variable would exceed the session's limits. */
  public void requireCapacityFor(String name, SqlValue value) {
    if (value.value() == null) {
      return;
    }
    int bytes =
        value.value() instanceof byte[] binary ? binary.length : value.value().toString().length();
    if (name.length() + bytes > USER_VALUE_BYTES_MAX || hasNoSlotFor(name)) {
      throw SqlError.INVALID_VARIABLE_VALUE.exception(
          "A session can have %d user variables of %d bytes each. Use a table for more data.",
          USER_VARIABLES_MAX, USER_VALUE_BYTES_MAX);
    }
  }

  /**
   * Implements {@link SessionState#variable}.
   *
   * @param value returns the global value of a system variable, or else the session's
   */
  SqlValue resolve(String reference, BiFunction<SystemVariable, Boolean, Object> value) {
    if (!reference.startsWith("@@")) {
      return user.getOrDefault(reference.substring(1), SqlValue.NULL);
    }
    int dot = reference.indexOf('.');
    SystemVariable variable = SystemVariable.named(reference.substring(Math.max(2, dot + 1)));
    boolean global = reference.regionMatches(true, 2, "global.", 0, "global.".length());
    if (dot >= 0 && !variable.exists(global)) {
      throw SqlError.INVALID_VARIABLE_USE.exception(
          "Variable '%s' is a %s variable. Omit its scope.",
          variable, global ? "SESSION" : "GLOBAL");
    }
    return SystemVariable.toSql(value.apply(variable, global));
  }

  /** Implements {@link SessionState#listVariables}. */
  Map<String, String> list(
      boolean global, Predicate<String> selected, Function<SystemVariable, Object> value) {
    Map<String, String> values = new TreeMap<>();
    for (SystemVariable variable : SystemVariable.all()) {
      if ((!global || variable.exists(true)) && selected.test(variable.sqlName())) {
        values.put(variable.sqlName(), variable.format(value.apply(variable)));
      }
    }
    return values;
  }
}
