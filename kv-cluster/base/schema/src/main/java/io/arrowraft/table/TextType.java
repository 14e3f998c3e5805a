package io.arrowraft.table;

import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A string type with a maximum length, a collation, or both: {@code VARCHAR(n)}, {@code CHAR(n)} or
 * {@code STRING COLLATE name}. Values are stored as a STRING.
 *
 * <p>Lengths follow Spark's rules. A value may exceed the length only by trailing spaces, which are
 * then removed. A CHAR value is padded with spaces to its length.
 *
 * <p>A collation of MySQL is a rule of the column, like the length: keys, constraints and the SQL
 * server apply it, but the values are plain strings. A collation of Spark is part of the {@link
 * #valueType}.
 *
 * @param length the maximum length in Unicode code points; empty if there is no limit
 * @param padded whether the type is CHAR
 * @param collation the name of a {@link Collation}, or of another collation of Spark, which only
 *     Spark evaluates; empty if values are compared by their bytes
 */
public record TextType(OptionalInt length, boolean padded, Optional<String> collation)
    implements DataType.Domain {
  /** The maximum length of a CHAR, all of whose values occupy that length. */
  public static final int CHAR_LENGTH_MAX = 65_535;

  private static final String BINARY_COLLATION = "UTF8_BINARY";
  private static final Pattern COLLATION = Pattern.compile("[A-Z][A-Z0-9_]{0,63}");
  private static final Pattern SQL =
      Pattern.compile(
          "(?:STRING|(VAR)?CHAR\\s*\\(\\s*([0-9]{1,10})\\s*\\))(?:\\s+COLLATE\\s+(\\w+))?");
  private static final Map<String, Collation> COLLATIONS =
      Stream.concat(
              Stream.of(Collation.values()).map(Collation::name),
              Collation.OF_SPARK.keySet().stream())
          .distinct()
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name, name -> Collation.named(name).orElseThrow()));

  /** Readers and writers request the value type for each value, and validating one is expensive. */
  private static final Map<String, DataType> VALUE_TYPES =
      Stream.concat(Stream.of(BINARY_COLLATION), COLLATIONS.keySet().stream())
          .distinct()
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name,
                  name ->
                      isOfMySql(name)
                          ? DataType.STRING
                          : of(OptionalInt.empty(), false, Optional.of(name))));

  private static final int SHOWN_CHARACTERS = 60;

  public TextType {
    collation = normalized(collation);
    if (length.isEmpty() && (padded || collation.isEmpty())) {
      throw new SchemaException("The type requires a length. Use STRING if there is no limit.");
    }
    if (length.orElse(0) < 0) {
      throw new SchemaException("A length must not be negative, but is " + length.getAsInt() + ".");
    }
    if (padded && length.getAsInt() > CHAR_LENGTH_MAX) {
      throw new SchemaException(
          "The length of a CHAR must be at most %d, but is %d. Use VARCHAR instead."
              .formatted(CHAR_LENGTH_MAX, length.getAsInt()));
    }
    if (!collation.map(name -> COLLATION.matcher(name).matches()).orElse(true)) {
      throw new SchemaException(
          "Invalid collation name '%s'. Use one of Spark's, such as UTF8_LCASE or UNICODE_CI."
              .formatted(collation.get()));
    }
  }

  private static Optional<String> normalized(Optional<String> collation) {
    return collation
        .map(name -> name.toUpperCase(Locale.ROOT))
        .filter(name -> !name.equals(BINARY_COLLATION));
  }

  /** Like the constructor, but returns STRING if there is no length and no collation. */
  public static DataType of(OptionalInt length, boolean padded, Optional<String> collation) {
    return length.isEmpty() && normalized(collation).isEmpty()
        ? DataType.STRING
        : new TextType(length, padded, collation);
  }

  /** Returns the collation of a type, unless it has none or one that only Spark evaluates. */
  public static Optional<Collation> collationOf(DataType type) {
    return type instanceof TextType text
        ? Optional.ofNullable(COLLATIONS.get(text.collation.orElse("")))
        : Optional.empty();
  }

  /** Returns the collation of a type if it is one of MySQL's, which Spark does not see. */
  public static Optional<Collation> mysqlCollationOf(DataType type) {
    return type instanceof TextType text
        ? text.collation.filter(TextType::isOfMySql).map(COLLATIONS::get)
        : Optional.empty();
  }

  private static boolean isOfMySql(String collation) {
    return COLLATIONS.containsKey(collation) && !Collation.OF_SPARK.containsKey(collation);
  }

  /** Returns a string type with the same collation and no length. */
  public DataType withoutLength() {
    return of(OptionalInt.empty(), false, collation);
  }

  /** Returns a string type with the same length and another collation. */
  public static DataType withCollation(DataType type, Optional<String> collation) {
    return type instanceof TextType text
        ? of(text.length, text.padded, collation)
        : of(OptionalInt.empty(), false, collation);
  }

  /** Parses SQL text in upper case. Returns empty if it names another type. */
  static Optional<DataType> parseText(String sql) {
    Matcher parts = SQL.matcher(sql);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Optional<String> collation = Optional.ofNullable(parts.group(3));
    if (parts.group(2) == null) {
      return Optional.of(of(OptionalInt.empty(), false, collation));
    }
    int length = (int) Math.min(Integer.MAX_VALUE, Long.parseLong(parts.group(2)));
    return Optional.of(of(OptionalInt.of(length), parts.group(1) == null, collation));
  }

  /** Returns STRING, with this type's collation if it is one of Spark's. */
  @Override
  public DataType valueType() {
    DataType known = VALUE_TYPES.get(collation.orElse(BINARY_COLLATION));
    return known != null ? known : withoutLength();
  }

  @Override
  public DataType storedType() {
    return DataType.STRING;
  }

  @Override
  public Object canonical(String column, Object value) {
    String text = ColumnValue.string(column, this, value);
    if (length.isEmpty()) {
      return text;
    }
    int excess = text.codePointCount(0, text.length()) - length.getAsInt();
    if (excess <= 0) {
      return padded ? text + " ".repeat(-excess) : text;
    }
    int end = text.length() - excess;
    if (!text.substring(end).chars().allMatch(next -> next == ' ')) {
      throw new ValueException(
          ValueException.Reason.TOO_LONG,
          "Column %s has type %s and cannot hold '%s', which has %d characters. Shorten the value, or widen the column with ALTER TABLE."
              .formatted(column, sql(), shown(text), length.getAsInt() + excess));
    }
    return text.substring(0, end);
  }

  private static String shown(String text) {
    return text.codePointCount(0, text.length()) > SHOWN_CHARACTERS
        ? text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "..."
        : text;
  }

  /** Returns whether one string type can hold all values of another. Collations do not matter. */
  public static boolean holds(DataType to, DataType from) {
    if (!(to instanceof TextType wide) || wide.length.isEmpty()) {
      return true;
    }
    return from instanceof TextType narrow
        && narrow.length.isPresent()
        && (wide.padded
            ? narrow.padded && narrow.length.equals(wide.length)
            : narrow.length.getAsInt() <= wide.length.getAsInt());
  }

  @Override
  public String sql() {
    return (length.isEmpty() ? "STRING" : (padded ? "CHAR(" : "VARCHAR(") + length.getAsInt() + ")")
        + collation.map(name -> " COLLATE " + name).orElse("");
  }

  @Override
  public String toString() {
    return sql();
  }
}
