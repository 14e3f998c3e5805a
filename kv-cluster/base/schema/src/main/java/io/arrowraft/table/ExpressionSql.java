package io.arrowraft.table;

import io.arrowraft.table.RowExpression.Call;
import io.arrowraft.table.RowExpression.Conversion;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Period;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats a {@link RowExpression} as the text that declared it, or else as Spark SQL. */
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

  /** Like {@link #of}, but formats the translation of a declared text instead of the text. */
  public static String ofTranslation(RowExpression expression, List<Column> columns) {
    return of(withoutText(expression), columns);
  }

  private static RowExpression withoutText(RowExpression node) {
    return node instanceof RowExpression.Declared declared
        ? declared.operand()
        : node.mapOperands(ExpressionSql::withoutText);
  }

  /** Returns the text with which MySQL's dialect declared an expression, with the current names. */
  public static Optional<String> mysqlText(RowExpression expression, List<Column> columns) {
    return expression.isOfMySql() ? Optional.of(of(expression, columns)) : Optional.empty();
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
    if (expression instanceof RowExpression.Declared declared) {
      return declaredText(declared);
    }
    if (expression instanceof RowExpression.FunctionCall call) {
      return function(call);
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
      case EQUAL, NULL_SAFE_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          infix(parts, symbol, PREDICATE);
      case IS_NULL, IS_NOT_NULL -> new Text(parts.get(0).within(SUM) + " " + symbol, PREDICATE);
      case IN ->
          new Text(
              parts.get(0).within(SUM) + " IN " + list(parts.subList(1, parts.size())), PREDICATE);
      case ADD, SUBTRACT -> infix(parts, symbol, SUM);
      case MULTIPLY, DIVIDE, REMAINDER -> infix(parts, symbol, PRODUCT);
      case NEGATE -> new Text("-" + parts.get(0).within(PRIMARY), SIGNED);

      case CASE -> choice(parts);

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

  private Text declaredText(RowExpression.Declared declared) {
    StringBuilder sql = new StringBuilder();
    for (RowExpression part : declared.text()) {
      if (names.unbind(part) instanceof RowExpression.Name name) {
        sql.append(declared.isOfMySql() ? backquoted(name.path().get(0)) : text(name).sql());
      } else {
        sql.append(((RowExpression.Constant) part).value().orElseThrow());
      }
    }
    return new Text(sql.toString(), OR);
  }

  /** A function of MySQL keeps its prefix, so that Spark does not take it for its own. */
  private Text function(RowExpression.FunctionCall call) {
    RowExpression zone = RowExpression.call(RowOperator.TIME_ZONE);
    List<Text> parts =
        call.arguments().stream().filter(each -> !each.equals(zone)).map(this::text).toList();
    String name = call.name().replace("spark.", "");
    return name.equals("like") && parts.size() == 2
        ? infix(parts, "LIKE", PREDICATE)
        : new Text(name + list(parts), PRIMARY);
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
    if (value instanceof byte[] bytes) {
      return "X'" + HexFormat.of().formatHex(bytes) + "'";
    }
    if (value instanceof Variant variant) {
      return "parse_json(" + literal(variant.toJson()) + ")";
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
