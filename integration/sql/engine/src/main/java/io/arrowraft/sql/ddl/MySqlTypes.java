package io.arrowraft.sql.ddl;

import com.alibaba.druid.sql.ast.SQLDataType;
import com.alibaba.druid.sql.ast.SQLDataTypeImpl;
import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.expr.SQLIntegerExpr;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.metadata.DeclaredType;
import io.arrowraft.sql.metadata.SqlQuoting;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;

/** Reads the names of column types, character sets and collations. */
final class MySqlTypes {
  private static final int FLOAT_BITS_MAX = 24;
  private static final int FRACTION_DIGITS_MAX = 6;
  private static final int BITS_MAX = 64;

  private MySqlTypes() {}

  /** Returns the type in its standard spelling, or empty if it is not one of MySQL's. */
  static Optional<DeclaredType> declared(SQLDataType type) {
    DruidTrees.requireOnly(
        type, "name", "arguments", "unsigned", "charSetName", "collate", "hasBinary");
    String written = type.getName().toLowerCase(Locale.ROOT);
    String name = standardName(written);
    List<String> arguments =
        type.getArguments().stream().map(each -> argument(name, each)).toList();
    boolean unsigned =
        written.equals("serial") || (type instanceof SQLDataTypeImpl own && own.isUnsigned());
    DeclaredType given =
        new DeclaredType(name, written.startsWith("bool") ? List.of("1") : arguments, unsigned);
    DeclaredType standard = withStandardArguments(given);
    if (name.equals("set")) {
      throw SqlError.UNSUPPORTED.exception(
          "The type SET is not supported. Use VARCHAR or ARRAY<STRING>.");
    }
    return standard.sparkType().map(known -> standard);
  }

  private static String standardName(String name) {
    return switch (name) {
      case "bool", "boolean" -> "tinyint";
      case "integer" -> "int";
      case "serial" -> "bigint";
      case "numeric", "dec", "fixed" -> "decimal";
      case "real", "double precision" -> "double";
      case "character", "nchar", "national char" -> "char";
      case "character varying", "nvarchar", "national varchar" -> "varchar";
      default -> name;
    };
  }

  private static String argument(String type, SQLExpr argument) {
    if (type.equals("enum") || type.equals("set")) {
      return SqlQuoting.string(DruidTrees.text(argument));
    }
    if (argument instanceof SQLIntegerExpr number
        && number.getNumber() instanceof Integer value
        && value >= 0) {
      return value.toString();
    }
    throw DruidTrees.unsupported("The argument " + argument + " of type " + type);
  }

  private static DeclaredType withStandardArguments(DeclaredType type) {
    String name = type.name();
    List<Integer> arguments = List.of();
    switch (name) {
      case "enum" -> {
        return type;
      }
      case "tinyint" ->
          arguments = type.argument(0, 0) == 1 && !type.unsigned() ? List.of(1) : List.of();
      case "decimal" -> {
        requireAtMost(type, DecimalType.MAX_PRECISION());
        arguments = List.of(type.argument(0, 10), type.argument(1, 0));
      }
      case "float", "double" -> {
        if (type.arguments().size() > 1) {
          throw SqlError.UNSUPPORTED.exception(
              "The type %s, which rounds its values, is not supported. Use DECIMAL or DOUBLE.",
              type.sql());
        }
        name = type.argument(0, 0) > FLOAT_BITS_MAX ? "double" : name;
      }
      case "bit" -> {
        requireAtMost(type, BITS_MAX);
        arguments = List.of(type.argument(0, 1));
      }
      case "char", "binary" -> arguments = List.of(type.argument(0, 1));
      case "varchar", "varbinary" -> {
        if (type.arguments().isEmpty()) {
          throw SqlError.SYNTAX.exception("The type %s requires a length, as in %1$s(255).", name);
        }
        arguments = List.of(type.argument(0, 1));
      }
      case "time", "datetime", "timestamp" -> {
        requireAtMost(type, FRACTION_DIGITS_MAX);
        arguments = type.argument(0, 0) == 0 ? List.of() : List.of(type.argument(0, 0));
      }
      default -> {} // The argument is a display width or a size hint.
    }
    return new DeclaredType(
        name, arguments.stream().map(String::valueOf).toList(), type.unsigned());
  }

  private static void requireAtMost(DeclaredType type, int precisionMax) {
    if (type.argument(0, 0) > precisionMax) {
      throw SqlError.UNSUPPORTED.exception(
          "The type %s is not supported: its precision must be at most %d.",
          type.sql(), precisionMax);
    }
  }

  /** Parses a type that is not one of MySQL's, such as {@code STRING} or {@code ARRAY<INT>}. */
  static DataType sparkType(SQLDataType type) {
    String name = DruidTrees.unquoted(type.getName());
    try {
      if (type.getArguments().isEmpty()) {
        return new CatalystSqlParser().parseDataType(name);
      }
      throw DruidTrees.unsupported(type);
    } catch (Exception unknown) { // Spark's ParseException is checked, but not declared.
      throw new SqlException(
          SqlError.UNSUPPORTED,
          "The type %s is not supported. The manual lists the types under \"Tables and indexes\"."
              .formatted(name),
          unknown);
    }
  }

  /** Returns the warning for a character set, if it is not UTF-8. */
  static Optional<String> characterSetWarning(String name) {
    return name.toLowerCase(Locale.ROOT).matches("utf8.*|binary")
        ? Optional.empty()
        : Optional.of(
            "Character set %s is ignored: all strings are stored as utf8mb4.".formatted(name));
  }
}
