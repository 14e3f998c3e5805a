package io.arrowraft.sql.catalog.type;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.parser.text.Quotations;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.table.Column;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.TableConstraint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VarcharType;

/**
 * A MySQL column type, such as {@code int unsigned} or {@code enum('a','b')}. Several of them map
 * to one Spark type, so a table stores the declared type with the column.
 *
 * @param name in lower case, and never a synonym such as {@code integer}
 * @param arguments as SQL literals
 * @param zerofill whether numbers are printed with leading zeros; implies {@code unsigned}
 */
public record DeclaredType(
    String name, List<String> arguments, boolean unsigned, boolean zerofill) {

  public static final int CHARACTER_BYTES_MAX = 4;

  /** A wide decimal drops fractional digits to keep this many integer digits. */
  private static final int INTEGER_DIGITS_KEPT = 20;

  private static final String UNSIGNED = " unsigned";
  private static final String ZEROFILL = " zerofill";
  private static final String METADATA_KEY = "mysql.type";
  private static final String RANGE_CHECK_PREFIX = "valid_type_of_";
  private static final Map<String, Integer> INTEGER_BITS =
      Map.of("tinyint", 8, "smallint", 16, "mediumint", 24, "int", 32, "bigint", 64);
  private static final Set<String> WITH_SECONDS = Set.of("time", "datetime", "timestamp");
  private static final Map<String, Long> SIZE_PREFIXES =
      Map.of("tiny", 255L, "", 65_535L, "medium", 16_777_215L, "long", 4_294_967_295L);
  private static final DataType TIME =
      DataTypes.createDayTimeIntervalType(DayTimeIntervalType.HOUR(), DayTimeIntervalType.SECOND());

  public DeclaredType {
    arguments = List.copyOf(arguments);
  }

  /** Returns a type without attributes. */
  public static DeclaredType named(String name, Object... arguments) {
    return new DeclaredType(name, Stream.of(arguments).map(String::valueOf).toList(), false, false);
  }

  /** Returns the type with which a column was declared, or else the closest one. */
  public static DeclaredType of(Column column) {
    return column
        .mysqlType()
        .map(DeclaredType::of)
        .orElseGet(() -> closestTo(SparkTypes.declared(column.declared())));
  }

  private static DeclaredType of(MySqlType type) {
    return new DeclaredType(
        type.name().replace(ZEROFILL, ""),
        type.arguments(),
        type.unsigned(),
        type.name().endsWith(ZEROFILL));
  }

  /** Returns the type in the metadata of a value, if the value is an unchanged column. */
  public static Optional<DeclaredType> of(Expression value) {
    if (!(value instanceof NamedExpression column) || !value.resolved()) {
      return Optional.empty();
    }
    return of(column.toAttribute().metadata());
  }

  /** Reverses {@link #toMetadata}. */
  public static Optional<DeclaredType> of(Metadata metadata) {
    if (!metadata.contains(METADATA_KEY)) {
      return Optional.empty();
    }
    List<String> parts = List.of(metadata.getStringArray(METADATA_KEY));
    return Optional.of(
        of(
            new MySqlType(
                parts.get(0), parts.subList(2, parts.size()), Boolean.parseBoolean(parts.get(1)))));
  }

  /** Returns the metadata for a column's attribute, if expressions depend on this type. */
  public Optional<Metadata> metadata() {
    return hasMembers()
            || display().isPresent()
            || isUnsignedInteger()
            || isWideDecimal()
            || timePrecision() != null
        ? Optional.of(toMetadata())
        : Optional.empty();
  }

  /** Returns whether arithmetic with integers has an unsigned result. */
  public boolean isUnsignedInteger() {
    return (unsigned && bits() > 0) || name.equals("bit") || name.equals("year");
  }

  /** Returns the metadata of an attribute or a field of this type. */
  public Metadata toMetadata() {
    String[] parts =
        Stream.concat(Stream.of(stored().name(), String.valueOf(unsigned)), arguments.stream())
            .toArray(String[]::new);
    return new MetadataBuilder().putStringArray(METADATA_KEY, parts).build();
  }

  /** Returns the form in which a schema stores this type. */
  public MySqlType stored() {
    return new MySqlType(zerofill ? name + ZEROFILL : name, arguments, unsigned);
  }

  private static DataType withoutCollation(DataType type) {
    if (type instanceof VarcharType varying) {
      return VarcharType.apply(varying.length());
    }
    return type instanceof StringType && !(type instanceof CharType) ? DataTypes.StringType : type;
  }

  /** Returns the MySQL type for a Spark type, or the Spark type's own name if there is none. */
  public static DeclaredType closestTo(DataType type) {
    if (type instanceof DecimalType decimal) {
      return named("decimal", decimal.precision(), decimal.scale());
    }
    if (type instanceof VarcharType varying) {
      return named("varchar", varying.length());
    }
    if (type instanceof CharType fixed) {
      return named("char", fixed.length());
    }
    if (type.equals(TIME)) {
      return named("time", 6);
    }
    String name = withoutCollation(type).catalogString();
    return switch (name) {
      case "boolean" -> named("tinyint", 1);
      case "string" -> named("longtext");
      case "binary" -> named("longblob");
      case "timestamp" -> named("timestamp", 6);
      case "timestamp_ntz" -> named("datetime", 6);
      case "variant" -> named("json");
      default -> named(SparkTypes.scalarFromSpark(type).isPresent() ? name : type.sql());
    };
  }

  /** Returns the type as MySQL prints it. */
  public String sql() {
    return name
        + (arguments.isEmpty() ? "" : "(" + String.join(",", arguments) + ")")
        + (unsigned ? UNSIGNED : "")
        + (zerofill ? ZEROFILL : "");
  }

  /** Returns whether this is a {@code DECIMAL} with more digits than its stored type. */
  public boolean isWideDecimal() {
    return name.equals("decimal") && precision() > DecimalType.MAX_PRECISION();
  }

  /** Returns the type that stores a decimal: {@code DECIMAL(38,18)} for {@code DECIMAL(65,30)}. */
  public static DecimalType storedDecimal(int precision, int scale) {
    int stored = Math.min(precision, DecimalType.MAX_PRECISION());
    int integerDigits = Math.min(precision - scale, INTEGER_DIGITS_KEPT);
    return new DecimalType(stored, Math.min(scale, stored - integerDigits));
  }

  /** Returns the Spark type that stores the values, or empty if this is not a supported type. */
  public Optional<DataType> sparkType() {
    return Optional.ofNullable(
        switch (name) {
          case "tinyint" -> unsigned ? DataTypes.ShortType : DataTypes.ByteType;
          case "smallint" -> unsigned ? DataTypes.IntegerType : DataTypes.ShortType;
          case "mediumint" -> DataTypes.IntegerType;
          case "int" -> unsigned ? DataTypes.LongType : DataTypes.IntegerType;
          case "bigint" -> DataTypes.LongType;
          case "year" -> DataTypes.ShortType;
          case "bit" -> argument(0, 1) == 1 ? DataTypes.BooleanType : DataTypes.LongType;
          case "decimal" -> storedDecimal(argument(0, 10), argument(1, 0));
          case "float" -> DataTypes.FloatType;
          case "double" -> DataTypes.DoubleType;
          // MySQL returns CHAR values without padding, unlike Spark.
          case "char", "varchar" -> VarcharType.apply(argument(0, 1));
          case "tinytext", "text", "mediumtext", "longtext", "enum", "set" -> DataTypes.StringType;
          case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" ->
              DataTypes.BinaryType;
          case "date" -> DataTypes.DateType;
          case "datetime" -> DataTypes.TimestampNTZType;
          case "timestamp" -> DataTypes.TimestampType;
          case "time" -> TIME;
          case "json" -> DataTypes.VariantType;
          default -> null;
        });
  }

  /**
   * Returns the condition, in Spark SQL, that restricts the Spark type to the values of this type,
   * if one is needed.
   */
  public Optional<String> rangeCheck(String column) {
    String value = Quotations.name(column);
    int bits = bits();
    boolean natural = unsigned || (name.equals("bit") && bits > 1);
    if (isFloating() && scale() != null) {
      String max = Double.toString(floatingMax()) + "D";
      String limit = name.equals("float") ? "CAST(" + max + " AS FLOAT)" : max;
      return Optional.of(value + " BETWEEN " + (unsigned ? "0" : "-" + limit) + " AND " + limit);
    } else if (natural) {
      return Optional.of(
          value + (bits > 0 && bits < 63 ? " BETWEEN 0 AND " + ((1L << bits) - 1) : " >= 0"));
    }
    return Optional.ofNullable(
        switch (name) {
          // The cast removes the collation, so that only the declared spelling is stored.
          // The empty string replaces an invalid value outside strict mode.
          case "enum" ->
              "CAST(" + value + " AS STRING) IN ('', " + String.join(", ", arguments) + ")";
          case "set" -> "concat(CAST(" + value + " AS STRING), ',') RLIKE " + setPattern();
          case "binary" -> "length(" + value + ") = " + length();
          case "varbinary" -> "length(" + value + ") <= " + length();
          case "mediumint" -> value + " BETWEEN -8388608 AND 8388607";
          case "year" -> value + " = 0 OR " + value + " BETWEEN 1901 AND 2155";
          default -> null;
        });
  }

  /** Matches the members of a SET in their order, each followed by a comma. */
  private String setPattern() {
    StringBuilder pattern = new StringBuilder("^(?:,|");
    members()
        .forEach(
            member ->
                pattern
                    .append("(?:")
                    .append(member.replaceAll("\\p{Punct}", "\\\\$0"))
                    .append(",)?"));
    return Quotations.string(pattern + ")$");
  }

  /**
   * Returns whether the values of a column with another type must be converted, even if both types
   * have the same Spark type and the {@link #rangeCheck} is validated.
   */
  public boolean changesValuesOf(DeclaredType old) {
    if (equals(old)) {
      return false;
    }
    return switch (name) {
      case "binary" -> true;
      case "char", "year" -> !old.name.equals(name);
      case "enum" -> !old.name.equals(name) || !arguments.containsAll(old.arguments);
      case "set" ->
          !old.name.equals(name) || Collections.indexOfSubList(arguments, old.arguments) < 0;
      case "float", "double" -> scale() != null;
      case "time", "datetime", "timestamp" ->
          old.timePrecision() != null && timePrecision() < old.timePrecision();
      default -> {
        // TEXT limits the number of bytes, whereas the other string types count characters.
        int bytes = name.endsWith("text") && !old.name.endsWith("text") ? CHARACTER_BYTES_MAX : 1;
        yield length() != null && old.length() != null && length() < old.length() * bytes;
      }
    };
  }

  /** Returns the name for the constraint that holds the {@link #rangeCheck} of a column. */
  public static String rangeCheckName(String column) {
    return RANGE_CHECK_PREFIX + column;
  }

  /** Returns whether a constraint is part of a declared type, so that it is not listed. */
  public static boolean isRangeCheck(TableConstraint constraint) {
    return constraint instanceof TableConstraint.Check
        && constraint.name().startsWith(RANGE_CHECK_PREFIX);
  }

  /** Returns a numeric argument, or {@code otherwise} if there is none. */
  public int argument(int position, int otherwise) {
    return position < arguments.size() ? Integer.parseInt(arguments.get(position)) : otherwise;
  }

  public boolean isText() {
    return name.endsWith("char") || name.endsWith("text") || hasMembers();
  }

  /** Returns whether this is an ENUM or a SET. */
  public boolean hasMembers() {
    return name.equals("enum") || name.equals("set");
  }

  /** Returns the values that an ENUM or a SET declares. */
  public List<String> members() {
    return Quotations.stringsIn(SqlText.parse(String.join(",", arguments)));
  }

  /** Returns whether the type can be unsigned. */
  public boolean isNumber() {
    return INTEGER_BITS.containsKey(name) || name.equals("decimal") || isFloating();
  }

  private boolean isFloating() {
    return name.equals("float") || name.equals("double");
  }

  /** Returns the size of an integer type or of a BIT, and 0 for other types. */
  public int bits() {
    return name.equals("bit") ? argument(0, 1) : INTEGER_BITS.getOrDefault(name, 0);
  }

  /** Returns the largest value of a FLOAT or DOUBLE. */
  public double floatingMax() {
    double max = name.equals("float") ? Float.MAX_VALUE : Double.MAX_VALUE;
    return scale() == null
        ? max
        : Math.min(max, Math.pow(10, precision() - scale()) - Math.pow(10, -scale()));
  }

  /** Returns the display width of a number. */
  public int width() {
    int sign = unsigned ? 0 : 1;
    return switch (name) {
      case "decimal" -> precision() + sign + (scale() > 0 ? 1 : 0);
      case "float", "double", "bit" -> precision();
      case "year" -> 4;
      case "mediumint" -> argument(0, 8 + sign);
      default -> argument(0, precision() + sign);
    };
  }

  /** Returns how numbers are printed, unless they have their usual form. */
  public Optional<NumberDisplay> display() {
    boolean padded = zerofill || name.equals("year");
    boolean rounded = isFloating() ? scale() != null : zerofill && isWideDecimal();
    return padded || rounded
        ? Optional.of(new NumberDisplay(rounded ? scale() : -1, padded ? width() : 0))
        : Optional.empty();
  }

  /** Returns the maximum length in characters or bytes, or null for other than string types. */
  public Long length() {
    if (name.endsWith("text") || name.endsWith("blob")) {
      return SIZE_PREFIXES.get(name.substring(0, name.length() - "text".length()));
    }
    if (hasMembers()) {
      LongStream lengths =
          members().stream().mapToLong(value -> value.codePointCount(0, value.length()));
      return name.equals("set") ? lengths.sum() + arguments.size() - 1 : lengths.max().orElse(0);
    }
    return name.endsWith("char") || name.endsWith("binary") ? Long.valueOf(argument(0, 1)) : null;
  }

  /** Returns the number of digits, or null for other than numeric types. */
  public Integer precision() {
    return switch (name) {
      case "tinyint" -> 3;
      case "smallint" -> 5;
      case "mediumint" -> 7;
      case "int" -> 10;
      case "bigint" -> unsigned ? 20 : 19;
      case "float" -> argument(0, 12);
      case "double" -> argument(0, 22);
      case "decimal", "bit" -> argument(0, 1);
      default -> null;
    };
  }

  /** Returns the number of digits after the decimal point, or null if it is not fixed. */
  public Integer scale() {
    return isNumber() && (!isFloating() || arguments.size() == 2) ? argument(1, 0) : null;
  }

  /** Returns the number of fractional digits of the seconds, or null if there are no seconds. */
  public Integer timePrecision() {
    return WITH_SECONDS.contains(name) ? argument(0, 0) : null;
  }
}
