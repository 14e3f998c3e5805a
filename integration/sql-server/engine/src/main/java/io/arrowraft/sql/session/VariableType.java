package io.arrowraft.sql.session;

import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;

/**
 * The values of a system variable. A value is stored as a {@code Long}, a {@code Double}, a {@code
 * String} or null. {@link Long#MAX_VALUE} stands for MySQL's "unlimited", the largest unsigned
 * 64-bit integer.
 *
 * @param parser converts text, or null for NULL. It throws an {@code IllegalArgumentException} that
 *     describes the valid values
 * @param min the smallest integer
 * @param max the largest integer
 */
record VariableType(Function<String, Object> parser, long min, long max) {
  private static final int TEXT_LENGTH_MAX = 4096;

  static final VariableType FLAG = of(VariableType::flag);

  /**
   * Returns a type by its name in the table of variables, such as {@code flag}, the range {@code
   * 1..100} or {@code 4..}, or the list {@code json|binary}.
   */
  static VariableType named(String name) {
    if (name.contains("|")) {
      return of(text -> oneOf(text, name.split("\\|", -1)));
    } else if (name.contains("..")) {
      String[] ends = name.split("\\.\\.", -1);
      long max = ends[1].isEmpty() ? Long.MAX_VALUE : Long.parseLong(ends[1]);
      return new VariableType(VariableType::integer, Long.parseLong(ends[0]), max);
    }
    return switch (name) {
      case "flag" -> FLAG;
      case "integer" -> of(VariableType::integer);
      case "real" -> of(VariableType::real);
      case "text" -> of(VariableType::text);
      case "charset" -> of(VariableType::characterSet);
      case "collation" ->
          of(text -> MySqlCollations.nameOf(MySqlCollations.named(String.valueOf(text))));
      case "modes" -> of(SqlMode::normalize);
      case "zone" -> of(VariableType::zone);
      case "isolation" -> of(VariableType::isolation);
      default -> throw new IllegalStateException("Unknown type of variable: " + name);
    };
  }

  private static VariableType of(Function<String, Object> parser) {
    return new VariableType(parser, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /** Returns the closest value in the type's range. */
  Object clamp(Object value) {
    return value instanceof Long number ? (Object) Math.max(min, Math.min(max, number)) : value;
  }

  private static Object flag(String text) {
    return switch (String.valueOf(text).toUpperCase(Locale.ROOT)) {
      case "1", "ON", "TRUE" -> 1L;
      case "0", "OFF", "FALSE" -> 0L;
      default -> throw new IllegalArgumentException("Use ON or OFF.");
    };
  }

  private static Object text(String text) {
    if (text != null && text.length() > TEXT_LENGTH_MAX) {
      throw new IllegalArgumentException("Use at most " + TEXT_LENGTH_MAX + " characters.");
    }
    return text;
  }

  private static Object integer(String text) {
    if (text == null || !text.matches("-?\\d{1,20}")) {
      throw new IllegalArgumentException("Use an integer.");
    }
    BigInteger limit = BigInteger.valueOf(Long.MAX_VALUE);
    return new BigInteger(text).min(limit).max(limit.negate()).longValue();
  }

  private static Object real(String text) {
    if (text == null || !text.matches("\\d{1,20}(\\.\\d*)?([eE]-?\\d{1,2})?")) {
      throw new IllegalArgumentException("Use a number that is not negative.");
    }
    return Double.valueOf(text);
  }

  private static String oneOf(String text, String... values) {
    return Arrays.stream(values)
        .filter(value -> value.equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("Use one of " + String.join(", ", values) + "."));
  }

  private static Object characterSet(String text) {
    return "utf8".equalsIgnoreCase(text)
        ? "utf8mb3"
        : oneOf(text, "utf8mb4", "utf8mb3", "latin1", "ascii", "binary");
  }

  private static Object isolation(String text) {
    if ("SERIALIZABLE".equalsIgnoreCase(text)) {
      throw new IllegalArgumentException(
          "Use REPEATABLE-READ, and lock the rows that a decision"
              + " depends on with SELECT ... FOR UPDATE.");
    }
    // The standard allows a stronger level than the requested one.
    return "READ-UNCOMMITTED".equalsIgnoreCase(text)
        ? SystemVariable.READ_COMMITTED
        : oneOf(text, "REPEATABLE-READ", SystemVariable.READ_COMMITTED);
  }

  private static Object zone(String text) {
    if ("SYSTEM".equalsIgnoreCase(text)) {
      return "UTC";
    }
    try {
      // MySQL allows an hour of one digit, as in +2:00.
      String id = String.valueOf(text).replaceFirst("^([+-])(\\d:)", "$10$2");
      ZoneId.of(id);
      return id;
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException(
          "Use an offset such as '+02:00' or a name such as 'Europe/Berlin'.", unknown);
    }
  }
}
