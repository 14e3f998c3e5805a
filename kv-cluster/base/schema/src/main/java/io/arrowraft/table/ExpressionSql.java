package io.arrowraft.table;

import io.arrowraft.table.RowExpression.Call;
import io.arrowraft.table.RowExpression.Conversion;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Period;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats a {@link RowExpression} as Spark SQL that parses to an equivalent expression. */
public final class ExpressionSql {
  // Precedence levels, from the lowest.
  private static final int OR = 1;
  private static final int AND = 2;
  private static final int NOT = 3;
  private static final int PREDICATE = 4;
  private static final int SUM = 5;
  private static final int PRODUCT = 6;
  private static final int SIGNED = 7;
  private static final int PRIMARY = 8;

  private static final long DAY_MICROS = 86_400_000_000L;
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern KEYWORD =
      Pattern.compile(
          "(?i)all|and|any|between|case|cast|current_\\w+|default|distinct|div|else|end|escape|exists|false|from|in|interval|is|like|not|null|or|rlike|select|session_user|some|table|then|true|user|values|when|with");

  private final ExpressionBinder names;

  private ExpressionSql(List<Column> columns) {
    this.names = new ExpressionBinder(columns);
  }

  /** SQL text, and the precedence of its outermost operator. */
  private record Text(String sql, int level) {
    String within(int required) {
      return level < required ? "(" + sql + ")" : sql;
    }
  }

  /** Formats an expression with the current names of the columns, and without its time zone. */
  public static String of(RowExpression expression, List<Column> columns) {
    return new ExpressionSql(columns).text(expression).sql();
  }

  /** Returns the text with which MySQL's dialect declared an expression, with the current names. */
  public static Optional<String> mysqlText(RowExpression expression, List<Column> columns) {
    return new ExpressionBinder(columns)
        .unbind(expression)
        .nodes()
        .filter(node -> node instanceof Call call && call.operator() == RowOperator.MYSQL_TEXT)
        .findFirst()
        .map(
            call ->
                call.operands().stream()
                    .skip(1)
                    .map(
                        part ->
                            part instanceof RowExpression.Name name
                                ? backquoted(name.path().get(0))
                                : ((RowExpression.Constant) part).value().orElseThrow().toString())
                    .collect(Collectors.joining()));
  }

  /** Returns the time zone of a stored expression, or empty if its result depends on none. */
  public static Optional<ZoneId> timeZone(RowExpression stored) {
    if (stored instanceof RowExpression.InTimeZone zoned) {
      return Optional.of(zoned.zone());
    }
    return stored.nodes().anyMatch(ExpressionTypes::needsTimeZone)
        ? Optional.of(ZoneId.of("UTC"))
        : Optional.empty();
  }

  private Text text(RowExpression expression) {
    if (expression instanceof RowExpression.Reference) {
      return text(names.unbind(expression));
    }
    if (expression instanceof RowExpression.Name name) {
      return new Text(
          name.path().stream().map(ExpressionSql::quoted).collect(Collectors.joining(".")),
          PRIMARY);
    }
    if (expression instanceof RowExpression.Constant constant) {
      String sql = constant.value().map(ExpressionSql::literal).orElse("NULL");
      // The precision of a decimal affects the results of arithmetic.
      boolean hasOtherPrecision =
          constant.value().orElse(null) instanceof BigDecimal number
              && !constant.type().equals(ExpressionTypes.ofValue(number));
      return constant.value().isEmpty()
              || constant.type() instanceof IntervalType
              || hasOtherPrecision
          ? cast(sql, constant.type())
          : new Text(sql, sql.startsWith("-") ? SIGNED : PRIMARY);
    }
    if (expression instanceof Conversion cast && !cast.implicit()) {
      return cast(text(cast.operand()).sql(), cast.type());
    }
    return expression instanceof Call call ? call(call) : text(expression.operands().get(0));
  }

  private static Text cast(String operand, DataType type) {
    return new Text(
        "CAST(" + operand + " AS " + (type.equals(DataType.INTEGER) ? "INT" : type.sql()) + ")",
        PRIMARY);
  }

  private Text call(Call call) {
    List<Text> parts = call.arguments().stream().map(this::text).toList();
    String symbol = call.operator().sql();
    return switch (call.operator()) {
      case OR -> infix(parts, symbol, OR);
      case AND -> infix(parts, symbol, AND);
      case NOT ->
          call.arguments().get(0) instanceof Call negated && negated.operator() == RowOperator.EQUAL
              ? infix(negated.arguments().stream().map(this::text).toList(), "<>", PREDICATE)
              : new Text("NOT " + parts.get(0).within(SUM), NOT);
      case EQUAL, NULL_SAFE_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, LIKE, RLIKE ->
          infix(parts, symbol, PREDICATE);
      case IS_NULL, IS_NOT_NULL -> new Text(parts.get(0).within(SUM) + " " + symbol, PREDICATE);
      case IN ->
          new Text(
              parts.get(0).within(SUM) + " IN " + list(parts.subList(1, parts.size())), PREDICATE);
      case ADD, SUBTRACT -> infix(parts, symbol, SUM);
      case MULTIPLY, DIVIDE, INTEGER_DIVIDE, REMAINDER -> infix(parts, symbol, PRODUCT);
      case NEGATE -> new Text("-" + parts.get(0).within(PRIMARY), SIGNED);
      case ADD_MONTHS, ADD_MICROSECONDS ->
          new Text(parts.get(0).within(SUM) + " + INTERVAL " + interval(call), SUM);
      case CASE -> choice(parts);
      case MYSQL_TEXT -> parts.get(0);
      default -> new Text(symbol + list(parts), PRIMARY);
    };
  }

  private static Text infix(List<Text> parts, String symbol, int level) {
    String left = parts.get(0).within(level == PREDICATE ? SUM : level);
    return new Text(left + " " + symbol + " " + parts.get(1).within(level + 1), level);
  }

  private static String list(List<Text> parts) {
    return parts.stream().map(Text::sql).collect(Collectors.joining(", ", "(", ")"));
  }

  private static Text choice(List<Text> parts) {
    StringBuilder sql = new StringBuilder("CASE");
    for (int i = 0; i < parts.size(); i++) {
      sql.append(i % 2 == 1 ? " THEN " : i == parts.size() - 1 ? " ELSE " : " WHEN ")
          .append(parts.get(i).sql());
    }
    return new Text(sql + " END", PRIMARY);
  }

  private static String interval(Call call) {
    RowExpression given = call.arguments().get(1);
    RowExpression amount = given instanceof Conversion widened ? widened.operand() : given;
    if (!(amount instanceof RowExpression.Constant constant
        && constant.value().orElse(null) instanceof Number number)) {
      return "?";
    }
    long count = number.longValue();
    if (call.operator() == RowOperator.ADD_MONTHS) {
      return "'" + count + "' MONTH";
    }
    // Spark adds an interval in days to a date without converting the date to a timestamp.
    return count % DAY_MICROS == 0 && !(call.arguments().get(0) instanceof Conversion)
        ? "'" + count / DAY_MICROS + "' DAY"
        : "'" + BigDecimal.valueOf(count, 6).stripTrailingZeros().toPlainString() + "' SECOND";
  }

  private static String quoted(String name) {
    return PLAIN_NAME.matcher(name).matches() && !KEYWORD.matcher(name).matches()
        ? name
        : backquoted(name);
  }

  private static String backquoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  /** Formats a canonical scalar value as a literal of its type. */
  private static String literal(Object value) {
    if (value instanceof String text) {
      return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
    if (value instanceof Period period) {
      return "INTERVAL '" + period.toTotalMonths() + "' MONTH";
    }
    if (value instanceof Duration duration) {
      BigDecimal seconds =
          BigDecimal.valueOf(duration.getNano(), 9).add(BigDecimal.valueOf(duration.getSeconds()));
      return "INTERVAL '" + seconds.stripTrailingZeros().toPlainString() + "' SECOND";
    }
    if (value instanceof BigDecimal number) {
      return number.toPlainString() + (number.scale() == 0 ? "BD" : "");
    }
    if (value instanceof Double || value instanceof Float) {
      boolean single = value instanceof Float;
      double number = ((Number) value).doubleValue();
      return Double.isFinite(number)
          ? value + (single ? "F" : "D")
          : cast("'" + value + "'", single ? DataType.FLOAT : DataType.DOUBLE).sql();
    }
    if (value instanceof Long number) {
      return number + (number == number.intValue() ? "L" : "");
    }
    if (value instanceof Number) {
      return value + (value instanceof Byte ? "Y" : value instanceof Short ? "S" : "");
    }
    return value instanceof Boolean
        ? value.toString()
        : ExpressionTypes.ofValue(value).sql() + " '" + value + "'";
  }
}
