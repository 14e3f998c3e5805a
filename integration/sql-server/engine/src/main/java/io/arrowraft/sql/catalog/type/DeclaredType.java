package io.arrowraft.sql.catalog.type;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.parser.text.Quotations;
import io.arrowraft.table.Column;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.MySqlTypeLimits;
import io.arrowraft.table.TableConstraint;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
public record DeclaredType(String name, List<String> arguments, boolean unsigned, boolean zerofill)
    implements MySqlTypeLimits {

  public static final int CHARACTER_BYTES_MAX = 4;

  /** A wide decimal drops fractional digits to keep this many integer digits. */
  private static final int INTEGER_DIGITS_KEPT = 20;

  private static final String ZEROFILL = " zerofill";
  private static final String METADATA_KEY = "mysql.type";
  private static final String RANGE_CHECK_PREFIX = "valid_type_of_";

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

  public boolean isText() {
    return name.endsWith("char") || name.endsWith("text") || hasMembers();
  }

  /** Returns how numbers are printed, unless they have their usual form. */
  public Optional<NumberDisplay> display() {
    boolean padded = zerofill || name.equals("year");
    boolean rounded = isFloating() ? scale() != null : zerofill && isWideDecimal();
    return padded || rounded
        ? Optional.of(new NumberDisplay(rounded ? scale() : -1, padded ? width() : 0))
        : Optional.empty();
  }
}
