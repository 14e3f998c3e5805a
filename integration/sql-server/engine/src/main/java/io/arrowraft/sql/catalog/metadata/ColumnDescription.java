package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.function.time.MySqlDateFormats;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.catalog.type.NumberDisplay;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.NameReference;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ZeroDates;
import io.arrowraft.table.collation.Collation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.VariantVal;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/**
 * A column of a table or a view, in MySQL's terms.
 *
 * @param key PRI, UNI or MUL if a key of that kind starts with the column, and otherwise ""
 * @param constantDefault the value as MySQL prints it, without quotes
 * @param defaultExpression present instead of {@code constantDefault} if writers evaluate it
 * @param onUpdate the expression of {@code ON UPDATE}
 */
public record ColumnDescription(
    String name,
    DeclaredType type,
    boolean nullable,
    Optional<String> collation,
    String key,
    Optional<String> constantDefault,
    Optional<String> defaultExpression,
    Optional<String> generatedAs,
    boolean autoIncrement,
    Optional<String> onUpdate,
    String comment) {

  public static final String CHARACTER_SET = "utf8mb4";

  static List<ColumnDescription> of(TableSchema table) {
    List<TableKey> keys = TableKey.of(table);
    return table.columns().stream().map(column -> of(table, column, keys)).toList();
  }

  static ColumnDescription of(TableSchema table, Column column, List<TableKey> keys) {
    DeclaredType type = DeclaredType.of(column);
    int digits = Objects.requireNonNullElse(type.timePrecision(), 0);
    String now = "CURRENT_TIMESTAMP" + (digits == 0 ? "" : "(" + digits + ")");
    Optional<String> formula =
        column.generator().flatMap(ColumnGenerator::formula).map(each -> sql(each, table));
    return new ColumnDescription(
        column.name(),
        type,
        column.nullable(),
        column
            .collation()
            .map(Collation::sqlName)
            .or(() -> collation(type, SparkTypes.toSpark(column.type()))),
        key(column.name(), keys),
        column.hasDefaultExpression()
            ? Optional.empty()
            : column.defaultValue().map(value -> text(value, column, type)),
        formula
            .filter(sql -> column.hasDefaultExpression())
            .map(sql -> isCurrentTime(sql) && type.timePrecision() != null ? now : sql),
        formula.filter(sql -> column.isComputed()),
        table.identityOf(column).isPresent(),
        column.onUpdate().map(clause -> now),
        column.comment().orElse(""));
  }

  static List<ColumnDescription> of(StructType view) {
    Optional<String> none = Optional.empty();
    List<ColumnDescription> columns = new ArrayList<>();
    for (StructField field : view.fields()) {
      DeclaredType type =
          DeclaredType.of(field.metadata())
              .orElseGet(() -> DeclaredType.closestTo(field.dataType()));
      String comment = OptionConverters.toJava(field.getComment()).orElse("");
      columns.add(
          new ColumnDescription(
              field.name(),
              type,
              field.nullable(),
              MySqlCollations.of(field).or(() -> collation(type, field.dataType())),
              "",
              none,
              none,
              none,
              false,
              none,
              comment));
    }
    return columns;
  }

  private static boolean isCurrentTime(String sql) {
    return Set.of(
            "current_timestamp ( )",
            "localtimestamp ( )",
            "cast ( current_timestamp ( ) as timestamp_ntz )")
        .contains(SqlText.parse(sql).standardForm().toLowerCase(Locale.ROOT));
  }

  /** Formats a stored expression for MySQL. */
  static String sql(RowExpression expression, TableSchema table) {
    return ExpressionSql.mysqlText(expression, table.columns())
        .orElseGet(() -> ofSpark(expression, table));
  }

  /**
   * Adapts an expression that Spark or Java has declared. In MySQL, {@code length} counts bytes.
   */
  private static String ofSpark(RowExpression expression, TableSchema table) {
    String declared = ExpressionSql.of(expression, table.columns());
    // MySQL would read Spark's concatenation as OR.
    String text =
        declared.contains("||")
            ? ExpressionSql.ofTranslation(expression, table.columns())
            : declared;
    return NameReference.replaceAll(
        SqlText.parse(text, Dialect.SPARK), reference -> mySqlSpelling(reference, table));
  }

  private static Optional<String> mySqlSpelling(NameReference reference, TableSchema table) {
    String name = reference.name();
    if (reference.form() != NameReference.Form.UNQUOTED) {
      return Optional.empty();
    }
    if (reference.called()) {
      return name.equalsIgnoreCase("length") ? Optional.of("char_" + name) : Optional.empty();
    }
    // Django finds the columns of a check by their quotes.
    return table
        .column(name)
        .filter(column -> column.name().equals(name))
        .map(column -> SqlQuoting.identifier(name));
  }

  private static Optional<String> collation(DeclaredType type, DataType spark) {
    if (!type.isText() || !(spark instanceof StringType string)) {
      return Optional.empty();
    }
    return Optional.of(
        CollationCalls.isBinaryString(string)
            ? MySqlCollations.BINARY
            : CollationCalls.ofSparkType(string)
                .map(Collation::sqlName)
                .orElse(string.collationName()));
  }

  private static String key(String column, List<TableKey> keys) {
    for (TableKey key : keys) {
      if (key.isPrimary() && key.columns().contains(column)) {
        return "PRI";
      }
      if (key.unique() && key.columns().equals(List.of(column))) {
        return "UNI";
      }
    }
    return keys.stream().anyMatch(key -> key.columns().get(0).equals(column)) ? "MUL" : "";
  }

  private static String text(Object value, Column column, DeclaredType declared) {
    Object number = value instanceof Boolean flag ? Long.valueOf(flag ? 1 : 0) : value;
    if (declared.name().equals("bit")) {
      return "b'" + Long.toBinaryString((Long) number) + "'";
    } else if (value instanceof Boolean) {
      return number.toString();
    }
    Literal literal = CatalystValues.literal(value, SparkTypes.toSpark(column.type()));
    if (literal.value() instanceof byte[] bytes) {
      return "0x" + HexFormat.of().withUpperCase().formatHex(bytes);
    } else if (value instanceof Number) {
      int scale = declared.isWideDecimal() ? declared.scale() : -1;
      return declared.display().orElse(new NumberDisplay(scale, 0)).format(literal.value());
    } else if (value.equals(ZeroDates.DATE)) {
      return ZeroDates.TEXT;
    } else if (declared.timePrecision() != null) {
      return timeText((Long) literal.value(), declared);
    }
    if (literal.value() instanceof VariantVal variant) {
      return variant.toString();
    }
    return new Cast(
            literal, DataTypes.StringType, Option.apply(SQLConf.get().sessionLocalTimeZone()))
        .eval(null)
        .toString();
  }

  private static String timeText(long micros, DeclaredType declared) {
    long local =
        declared.name().equals("timestamp") && micros != ZeroDates.MICROS
            ? DateTimeUtils.fromUTCTime(micros, SQLConf.get().sessionLocalTimeZone())
            : micros;
    int digits = declared.timePrecision();
    return (declared.name().equals("time")
            ? MySqlDateFormats.timeText(micros, digits)
            : MySqlDateFormats.datetimeText(local, digits))
        .toString();
  }

  /** Returns the default as {@code DESCRIBE} shows it, or null. */
  String defaultText() {
    return constantDefault.or(() -> defaultExpression).orElse(null);
  }

  /** Returns the column {@code Extra} of {@code DESCRIBE}. */
  String extra() {
    StringJoiner extra = new StringJoiner(" ");
    if (autoIncrement) {
      extra.add("auto_increment");
    }
    generatedAs.ifPresent(sql -> extra.add("STORED GENERATED"));
    defaultExpression.ifPresent(sql -> extra.add("DEFAULT_GENERATED"));
    onUpdate.ifPresent(sql -> extra.add("on update " + sql));
    return extra.toString();
  }
}
