package io.arrowraft.table;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The range, precision and length that follow from a MySQL column type, such as {@code int
 * unsigned}.
 */
public interface MySqlTypeLimits {
  Map<String, Integer> INTEGER_BITS =
      Map.of("tinyint", 8, "smallint", 16, "mediumint", 24, "int", 32, "bigint", 64);
  Set<String> WITH_SECONDS = Set.of("time", "datetime", "timestamp");

  /** The maximum bytes of the TEXT and BLOB types, by the prefix of their names. */
  Map<String, Long> SIZE_PREFIXES =
      Map.of("tiny", 255L, "", 65_535L, "medium", 16_777_215L, "long", 4_294_967_295L);

  /** Returns the name in lower case, without attributes. */
  String name();

  /** Returns the arguments as SQL literals. */
  List<String> arguments();

  boolean unsigned();

  boolean zerofill();

  /** Returns the type as MySQL prints it. */
  default String sql() {
    return name()
        + (arguments().isEmpty() ? "" : "(" + String.join(",", arguments()) + ")")
        + (unsigned() ? " unsigned" : "")
        + (zerofill() ? " zerofill" : "");
  }

  /** Returns whether this is a {@code DECIMAL} with more digits than its stored type. */
  default boolean isWideDecimal() {
    return name().equals("decimal") && precision() > DataType.DECIMAL_PRECISION_MAX;
  }

  /** Returns a numeric argument, or {@code otherwise} if there is none. */
  default int argument(int position, int otherwise) {
    return position < arguments().size() ? Integer.parseInt(arguments().get(position)) : otherwise;
  }

  /** Returns whether this is an ENUM or a SET. */
  default boolean hasMembers() {
    return name().equals("enum") || name().equals("set");
  }

  /** Returns whether the type can be unsigned. */
  default boolean isNumber() {
    return INTEGER_BITS.containsKey(name()) || name().equals("decimal") || isFloating();
  }

  default boolean isFloating() {
    return name().equals("float") || name().equals("double");
  }

  /** Returns the size of an integer type or of a BIT, and 0 for other types. */
  default int bits() {
    return name().equals("bit") ? argument(0, 1) : INTEGER_BITS.getOrDefault(name(), 0);
  }

  /** Returns the largest value of a FLOAT or DOUBLE. */
  default double floatingMax() {
    double max = name().equals("float") ? Float.MAX_VALUE : Double.MAX_VALUE;
    return scale() == null
        ? max
        : Math.min(max, StrictMath.pow(10, precision() - scale()) - StrictMath.pow(10, -scale()));
  }

  /** Returns the display width of a number. */
  default int width() {
    int sign = unsigned() ? 0 : 1;
    return switch (name()) {
      case "decimal" -> precision() + sign + (scale() > 0 ? 1 : 0);
      case "float", "double", "bit" -> precision();
      case "year" -> 4;
      case "mediumint" -> argument(0, 8 + sign);
      default -> argument(0, precision() + sign);
    };
  }

  /** Returns the maximum length in characters or bytes, or null for other than string types. */
  default Long length() {
    if (name().endsWith("text") || name().endsWith("blob")) {
      return SIZE_PREFIXES.get(name().substring(0, name().length() - "text".length()));
    }
    if (hasMembers()) {
      LongStream lengths =
          members().stream().mapToLong(value -> value.codePointCount(0, value.length()));
      return name().equals("set")
          ? lengths.sum() + arguments().size() - 1
          : lengths.max().orElse(0);
    }
    return name().endsWith("char") || name().endsWith("binary")
        ? Long.valueOf(argument(0, 1))
        : null;
  }

  /** Returns the number of digits, or null for other than numeric types. */
  default Integer precision() {
    return switch (name()) {
      case "tinyint" -> 3;
      case "smallint" -> 5;
      case "mediumint" -> 7;
      case "int" -> 10;
      case "bigint" -> unsigned() ? 20 : 19;
      case "float" -> argument(0, 12);
      case "double" -> argument(0, 22);
      case "decimal", "bit" -> argument(0, 1);
      default -> null;
    };
  }

  /** Returns the number of digits after the decimal point, or null if it is not fixed. */
  default Integer scale() {
    return isNumber() && (!isFloating() || arguments().size() == 2) ? argument(1, 0) : null;
  }

  /** Returns the number of fractional digits of the seconds, or null if there are no seconds. */
  default Integer timePrecision() {
    return WITH_SECONDS.contains(name()) ? argument(0, 0) : null;
  }

  /** Returns the values that an ENUM or a SET declares. */
  default List<String> members() {
    return arguments().stream().map(MySqlTypeLimits::unquoted).toList();
  }

  /** Decodes a string literal, in which only quotes, backslashes and line feeds are escaped. */
  private static String unquoted(String literal) {
    StringBuilder value = new StringBuilder();
    boolean escaped = false;
    for (int i = 1; i < literal.length() - 1; i++) {
      char next = literal.charAt(i);
      boolean startsEscape = !escaped && (next == '\\' || next == '\'');
      if (!startsEscape) {
        value.append(escaped && next == 'n' ? '\n' : next);
      }
      escaped = startsEscape;
    }
    return value.toString();
  }
}
