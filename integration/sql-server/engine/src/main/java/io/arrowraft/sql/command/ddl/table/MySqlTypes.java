package io.arrowraft.sql.command.ddl.table;

import static io.arrowraft.sql.catalog.type.DeclaredType.named;

import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;

/**
 * Validates column types, and converts them to the form that {@code SHOW CREATE TABLE} has in
 * MySQL.
 */
final class MySqlTypes {
  private static final int FLOAT_BITS_MAX = 24;
  private static final int DOUBLE_BITS_MAX = 53;
  private static final int FRACTION_DIGITS_MAX = 6;
  private static final int SCALE_MAX = 30;
  private static final int BITS_MAX = 64;
  private static final int WIDTH_MAX = 255;
  private static final int DEFAULT_PRECISION = 10;

  private MySqlTypes() {}

  /**
   * Returns the standard form of a type, or empty if it is not one of MySQL's, as {@code STRING}.
   */
  static Optional<DeclaredType> declared(ColumnType type) {
    if (type instanceof ColumnType.Scalar scalar) {
      DeclaredType standard = standard(scalar);
      boolean unsigned = scalar.unsigned() || scalar.is(ColumnType.Name.SERIAL);
      return Optional.of(
          new DeclaredType(standard.name(), standard.arguments(), unsigned, scalar.zerofill()));
    } else if (type instanceof ColumnType.EnumOf enumeration) {
      return Optional.of(withMembers("enum", distinctMembers(enumeration.members())));
    } else if (type instanceof ColumnType.SetOf set) {
      return Optional.of(set(distinctMembers(set.members())));
    } else if (type instanceof ColumnType.Spatial spatial) {
      throw UnsupportedDdl.feature("The spatial type " + spatial);
    }
    return Optional.empty();
  }

  /**
   * Returns the type that stores the values. A column may also have one of Spark's types, such as
   * {@code ARRAY<INT>}.
   */
  static DataType sparkType(ColumnType type) {
    if (!(type instanceof ColumnType.Foreign foreign)) {
      return declared(type).flatMap(DeclaredType::sparkType).orElseThrow();
    }
    try {
      return new CatalystSqlParser().parseDataType(foreign.sql());
    } catch (Exception unknown) { // Spark's ParseException is checked, but not declared.
      throw new SqlException(
          SqlError.UNSUPPORTED,
          "The type %s is not supported. The manual lists the types under \"Tables and indexes\"."
              .formatted(foreign.sql()),
          unknown);
    }
  }

  /** MySQL removes trailing spaces, so {@code ENUM('a', 'a ')} has a duplicate. */
  private static List<String> distinctMembers(List<String> written) {
    Set<String> members = new LinkedHashSet<>();
    for (String padded : written) {
      String member = padded.replaceFirst(" ++\\z", "");
      if (!members.add(member)) {
        throw SqlError.DUPLICATE_MEMBER.exception(
            "The type has the value '%s' twice. Remove one of them.", member);
      }
    }
    return List.copyOf(members);
  }

  private static DeclaredType set(List<String> members) {
    for (String member : members) {
      if (member.contains(",") || member.isEmpty()) {
        throw SqlError.INVALID_MEMBER.exception(
            "A SET cannot have the value '%s', which is empty or has a comma.", member);
      }
    }
    if (members.size() >= BITS_MAX) {
      throw SqlError.TOO_MANY_MEMBERS.exception("A SET can have at most %d values.", BITS_MAX - 1);
    }
    return withMembers("set", members);
  }

  private static DeclaredType withMembers(String name, List<String> members) {
    return named(name, members.stream().map(SqlQuoting::string).toArray());
  }

  /** Returns the name and the arguments that MySQL shows for a type. */
  private static DeclaredType standard(ColumnType.Scalar type) {
    String name = type.name().name().toLowerCase(Locale.ROOT);
    long size = type.size().orElse(0);
    long length = type.size().orElse(1);
    return switch (type.name()) {
      case BOOLEAN -> integer("tinyint", 1, type);
      case SERIAL -> integer("bigint", size, type);
      case TINYINT, SMALLINT, MEDIUMINT, INT, BIGINT -> integer(name, size, type);
      case DECIMAL -> {
        requireAtMost(SqlError.PRECISION_TOO_LARGE, name, size, MySqlDecimals.PRECISION_MAX);
        yield named(name, size == 0 ? DEFAULT_PRECISION : size, scale(name, type));
      }
      case FLOAT, DOUBLE -> floating(name, size, type);
      case BIT ->
          named(name, requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, length, BITS_MAX));
      case CHAR, BINARY -> withLength(name, length, WIDTH_MAX);
      case VARCHAR, VARBINARY -> withLength(name, length, Integer.MAX_VALUE);
      case NCHAR -> withLength("char", length, WIDTH_MAX);
      case NVARCHAR -> withLength("varchar", length, Integer.MAX_VALUE);
      case TEXT -> largeObject(name, size * DeclaredType.CHARACTER_BYTES_MAX);
      case BLOB -> largeObject(name, size);
      case TIME, DATETIME, TIMESTAMP -> {
        requireAtMost(SqlError.PRECISION_TOO_LARGE, name, size, FRACTION_DIGITS_MAX);
        yield size == 0 ? named(name) : named(name, size);
      }
      case TINYTEXT, MEDIUMTEXT, LONGTEXT, TINYBLOB, MEDIUMBLOB, LONGBLOB, DATE, YEAR, JSON ->
          named(name);
    };
  }

  /** A display width is kept only with {@code ZEROFILL} and in {@code TINYINT(1)}. */
  private static DeclaredType integer(String name, long width, ColumnType.Scalar type) {
    requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, width, WIDTH_MAX);
    if (type.zerofill()) {
      int usual =
          new DeclaredType(name, List.of(), /* unsigned= */ true, /* zerofill= */ false).width();
      return named(name, width == 0 ? usual : width);
    }
    return name.equals("tinyint") && width == 1 && !type.unsigned() ? named(name, 1) : named(name);
  }

  /**
   * {@code FLOAT(7,2)} has a display width, but {@code FLOAT(53)} has 53 bits and is a {@code
   * DOUBLE}.
   */
  private static DeclaredType floating(String name, long size, ColumnType.Scalar type) {
    if (type.scale().isPresent()) {
      requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, size, WIDTH_MAX);
      return named(name, size, scale(name, type));
    }
    requireAtMost(SqlError.INVALID_COLUMN_TYPE, name, size, DOUBLE_BITS_MAX);
    return named(size > FLOAT_BITS_MAX ? "double" : name);
  }

  private static DeclaredType withLength(String name, long length, int max) {
    return named(name, requireAtMost(SqlError.LENGTH_TOO_LARGE, name, length, max));
  }

  /** Chooses the smallest type that holds a length: {@code BLOB(100)} is a {@code TINYBLOB}. */
  private static DeclaredType largeObject(String name, long bytes) {
    if (bytes == 0) {
      return named(name);
    }
    return Stream.of("tiny", "", "medium")
        .map(prefix -> named(prefix + name))
        .filter(type -> bytes <= type.length())
        .findFirst()
        .orElse(named("long" + name));
  }

  /** Spark's decimals can have a larger scale than MySQL's, as in {@code DECIMAL(38,35)}. */
  private static long scale(String name, ColumnType.Scalar type) {
    long precision = type.size().orElse(0);
    long scale = type.scale().orElse(0);
    boolean isSparkDecimal =
        type.is(ColumnType.Name.DECIMAL) && precision <= DecimalType.MAX_PRECISION();
    requireAtMost(
        SqlError.SCALE_TOO_LARGE,
        name,
        scale,
        isSparkDecimal ? DecimalType.MAX_PRECISION() : SCALE_MAX);
    return requireAtMost(SqlError.SCALE_ABOVE_PRECISION, name, scale, precision);
  }

  private static long requireAtMost(SqlError error, String type, long size, long max) {
    if (size > max) {
      throw error.exception(
          "The argument %d of type %s is too large. Use at most %d.", size, type, max);
    }
    return size;
  }
}
