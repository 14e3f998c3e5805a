package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.command.ddl.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.runtime.MySqlDates;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Translates an expression of MySQL's dialect to a {@link RowExpression} with the same value, which
 * every writer of a table can evaluate. The binder of queries computes the constant parts. This
 * class translates the operators, and {@link StoredFunctions} the functions.
 */
final class MySqlExpressions {
  private static final Set<String> CURRENT_TIME =
      Set.of("current_timestamp", "now", "localtime", "localtimestamp");
  private static final Set<String> OTHER_VOLATILE =
      Set.of("curdate", "current_date", "unix_timestamp", "uuid");

  /** The operators that have an equivalent, once their operands are converted. */
  private static final Map<String, RowOperator> OPERATORS =
      Map.ofEntries(
          Map.entry("=", RowOperator.EQUAL),
          Map.entry("<=>", RowOperator.NULL_SAFE_EQUAL),
          Map.entry("<", RowOperator.LESS),
          Map.entry("<=", RowOperator.LESS_OR_EQUAL),
          Map.entry(">", RowOperator.GREATER),
          Map.entry(">=", RowOperator.GREATER_OR_EQUAL),
          Map.entry("in", RowOperator.IN),
          Map.entry("+", RowOperator.ADD),
          Map.entry("-", RowOperator.SUBTRACT),
          Map.entry("*", RowOperator.MULTIPLY),
          Map.entry("%", RowOperator.REMAINDER),
          Map.entry("&", RowOperator.BIT_AND),
          Map.entry("|", RowOperator.BIT_OR),
          Map.entry("^", RowOperator.BIT_XOR));

  /** A translation can repeat an operand, so a short text can expand to a large tree. */
  private static final int NODES_MAX = 20_000;

  private final List<Column> columns;
  private final DataType target;
  private final StoredConversions to;
  private int depth;

  /** The result is assigned to a column of the type {@code target}. */
  MySqlExpressions(SchemaExecutor schemas, List<Column> columns, DataType target) {
    this.columns = columns;
    this.target = target;
    this.to = new StoredConversions(schemas, columns);
  }

  static SqlException unsupported(String what) {
    return unsupported(what, "The manual lists what it can store under \"Tables and indexes\".");
  }

  static SqlException unsupported(String what, String remedy) {
    return SqlError.UNSUPPORTED.exception(
        "A table cannot store %s with MySQL's meaning. %s", what, remedy);
  }

  static boolean isCurrentTime(Expr value) {
    return value instanceof Expr.Call call && CURRENT_TIME.contains(call.name());
  }

  /** Returns the current time for a column of a type. */
  static RowExpression now(DataType type) {
    return call(
        type.equals(DataType.TIMESTAMP)
            ? RowOperator.CURRENT_TIMESTAMP
            : RowOperator.LOCAL_TIMESTAMP);
  }

  /** Returns whether an expression has no column, and no function that writers evaluate per row. */
  static boolean isConstant(Expr value) {
    if (value instanceof Expr.Call call) {
      return !isCurrentTime(call)
          && !(OTHER_VOLATILE.contains(call.name()) && call.arguments().isEmpty())
          && call.arguments().stream().allMatch(MySqlExpressions::isConstant);
    }
    return value instanceof Expr.Junction junction
        ? junction.operands().stream().allMatch(MySqlExpressions::isConstant)
        : value instanceof Expr.Constant;
  }

  /** Returns the translation of a whole expression, which refers to columns by id. */
  RowExpression translate(Expr written) {
    return to.assign(value(written), target);
  }

  /** Like {@link #translate}, for the value of a column. */
  RowExpression assigned(Expr written, DeclaredType declared) {
    return declared.isWideDecimal()
        ? StoredDecimals.assigned(
            to.exactOperand(value(written)), declared.scale(), (DataType.Decimal) target)
        : translate(written);
  }

  /** Like {@link #assigned}, for a generated column, whose value no writer adjusts to its type. */
  RowExpression generated(Expr written, DeclaredType declared) {
    RowExpression value = assigned(written, declared);
    if (target.isFloating() && declared.scale() != null && !type(value).isInteger()) {
      throw unsupported("the rounding to " + declared.sql(), "Declare the column as a DECIMAL.");
    }
    for (Column source : columns) {
      Integer digits = DeclaredType.of(source).timePrecision();
      if (digits != null
          && declared.timePrecision() != null
          && digits > declared.timePrecision()
          && ColumnAlteration.uses(value, source)) {
        throw unsupported(
            "the rounding to " + declared.sql(),
            "Declare the precision of column " + source.name() + ".");
      }
    }
    return declared.name().equals("char") ? call(RowOperator.RTRIM, value) : value;
  }

  RowExpression value(Expr written) {
    ExpressionBinder.requireDepth(++depth);
    RowExpression result;
    if (written instanceof Expr.Name name) {
      result = column(name);
    } else if (isConstant(written) && !hasHiddenDigits(written)) {
      result = narrowed(to.constant(written));
    } else if (written instanceof Expr.Junction junction) {
      result =
          combine(
              junction.isAnd() ? RowOperator.AND : RowOperator.OR,
              values(junction.operands(), to::truth));
    } else if (isCurrentTime(written)) {
      result = now(target);
    } else if (written instanceof Expr.Call call && call.over() == null && !call.distinct()) {
      result = operator(call.name().replace(Expr.OPERATOR, ""), call.arguments());
    } else {
      throw unsupported("a row, a variable, a subquery or an aggregate");
    }
    if (result.nodes().count() > NODES_MAX) {
      throw unsupported("an expression of this size", "Split it into several generated columns.");
    }
    depth--;
    return result;
  }

  /** Returns whether a query would round a constant, such as the factor in {@code a * (1 / 3)}. */
  private static boolean hasHiddenDigits(Expr constant) {
    return constant instanceof Expr.Call call
        && switch (call.name().replace(Expr.OPERATOR, "")) {
          case "/" -> true;
          case "+", "-", "*", "%", "negate" ->
              call.arguments().stream().anyMatch(MySqlExpressions::hasHiddenDigits);
          default -> false;
        };
  }

  /** Gives a computed integer, such as the {@code -(1)} of a dump, the type of its literal. */
  private static RowExpression narrowed(RowExpression value) {
    return value instanceof RowExpression.Constant constant
            && constant.value().orElse(null) instanceof Long number
            && type(value).equals(DataType.BIGINT)
            && number == number.intValue()
        ? RowExpression.value(number.intValue())
        : value;
  }

  List<RowExpression> values(List<Expr> written, UnaryOperator<RowExpression> conversion) {
    return written.stream().map(this::value).map(conversion).toList();
  }

  private RowExpression column(Expr.Name name) {
    return columns.stream()
        .filter(column -> column.name().equalsIgnoreCase(name.last()))
        .map(MySqlExpressions::reference)
        .findFirst()
        .orElseThrow(
            () -> SqlError.UNKNOWN_COLUMN.exception("Unknown column '%s' in the expression", name));
  }

  private static RowExpression reference(Column column) {
    RowExpression stored =
        new RowExpression.Reference(
            column.id(), List.of(), ExpressionTypes.ofDeclared(column.declared()));
    DeclaredType declared = DeclaredType.of(column);
    return declared.isWideDecimal()
        ? call(RowOperator.DECIMAL_OF, stored, declared.scale())
        : stored;
  }

  /** Returns a balanced tree, because the depth of a stored expression is limited. */
  static RowExpression combine(RowOperator operator, List<RowExpression> operands) {
    int half = operands.size() / 2;
    return half == 0
        ? operands.get(0)
        : call(
            operator,
            combine(operator, operands.subList(0, half)),
            combine(operator, operands.subList(half, operands.size())));
  }

  private RowExpression operator(String name, List<Expr> a) {
    return switch (name) {
      case "=", "<=>", "<", "<=", ">", ">=", "in" -> compare(OPERATORS.get(name), a);
      case "<>" -> compare(RowOperator.EQUAL, a).not();
      case "between" ->
          compare(RowOperator.GREATER_OR_EQUAL, a.subList(0, 2))
              .and(compare(RowOperator.LESS_OR_EQUAL, List.of(a.get(0), a.get(2))));
      case "truth" -> to.truth(value(a.get(0)));
      case "not" -> to.truth(value(a.get(0))).not();
      case "xor" -> new RowExpression.Call(RowOperator.EQUAL, values(a, to::truth)).not();
      case "+", "-", "*", "%" -> arithmetic(name, a.get(0), a.get(1));
      case "negate" -> call(RowOperator.NEGATE, widened(to.number(value(a.get(0)))));
      case "/" -> divide(values(a, to::number));
      case "div" -> to.as(divide(values(a, to::number)), DataType.BIGINT);
      case "&", "|", "^" ->
          new RowExpression.Call(OPERATORS.get(name), values(a, each -> to.rounded(each, 0)));
      case "like" -> like(a);
      case "case", "case_of" -> choice(a);
      case "cast" ->
          cast(value(a.get(0)), MySqlText.word(a.get(1)), a.size() > 2 ? value(a.get(2)) : null);
      case "cast_as" -> {
        DataType type =
            SparkTypes.fromSpark(
                    org.apache.spark.sql.types.DataType.fromDDL(MySqlText.word(a.get(1))))
                .orElseThrow();
        yield to.as(to.assign(value(a.get(0)), type), type);
      }
      case "cast_wide" -> {
        int scale = Integer.parseInt(MySqlText.word(a.get(2)));
        yield call(
            RowOperator.DECIMAL_OF, to.rounded(to.exactOperand(value(a.get(0))), scale), scale);
      }
      default -> new StoredFunctions(this, to, name, a).translate();
    };
  }

  /** {@code BINARY} before one operand removes the collation of all, as an explicit cast does. */
  RowExpression compare(RowOperator operator, List<Expr> operands) {
    if (operands.stream().noneMatch(MySqlExpressions::isBinary)) {
      List<RowExpression> given = values(operands, each -> each);
      boolean years =
          operator != RowOperator.IN
              && given.stream()
                  .anyMatch(each -> to.isDeclared(each, type -> type.name().equals("year")));
      return new RowExpression.Call(
          operator,
          to.unify(years ? given.stream().map(MySqlExpressions::asYear).toList() : given, true));
    }
    return new RowExpression.Call(
        operator,
        values(
            operands.stream()
                .map(each -> isBinary(each) ? ((Expr.Call) each).arguments().get(0) : each)
                .toList(),
            each -> to.text(each).cast(DataType.STRING)));
  }

  private static RowExpression asYear(RowExpression value) {
    return value instanceof RowExpression.Constant constant
            && String.valueOf(constant.value().orElse(null)).matches("0?[1-9]\\d?")
        ? RowExpression.value(
            MySqlDates.fullYear(Integer.parseInt(constant.value().get().toString())))
        : value;
  }

  private static boolean isBinary(Expr value) {
    return value instanceof Expr.Call call
        && call.arguments().size() == 2
        && call.equals(Expr.operator("cast", call.arguments().get(0), Expr.of("BINARY")));
  }

  private RowExpression like(List<Expr> a) {
    if (!a.get(2).equals(Expr.of("\\"))) {
      throw unsupported("LIKE with ESCAPE", "Escape with a backslash.");
    }
    RowExpression text = to.text(value(a.get(0)));
    return call(
        RowOperator.LIKE,
        a.get(3).equals(Expr.of(true)) ? text.cast(DataType.STRING) : text,
        value(a.get(1)));
  }

  RowExpression arithmetic(String symbol, Expr left, Expr right) {
    if (right instanceof Expr.Call interval
        && interval.name().equals(Expr.OPERATOR + "interval")
        && (symbol.equals("+") || symbol.equals("-"))) {
      return shift(to.temporal(value(left)), interval.arguments(), symbol.equals("-") ? -1 : 1);
    }
    RowExpression result =
        StoredDecimals.arithmetic(
            OPERATORS.get(symbol), widened(to.number(value(left))), to.number(value(right)));
    boolean mayBeNegative =
        symbol.equals("-")
            ? hasUnsignedDifferences()
            : !symbol.equals("%") && !(isNatural(left) && isNatural(right));
    // The inner subtraction overflows exactly if an unsigned result is negative.
    return mayBeNegative && type(result).isInteger() && (isUnsigned(left) || isUnsigned(right))
        ? call(
            RowOperator.SUBTRACT,
            Long.MAX_VALUE,
            call(RowOperator.SUBTRACT, Long.MAX_VALUE, result))
        : result;
  }

  private boolean hasUnsignedDifferences() {
    return !to.schemas().context().session().modes().contains(SqlMode.NO_UNSIGNED_SUBTRACTION);
  }

  private boolean isNatural(Expr value) {
    return isUnsigned(value)
        || (value instanceof Expr.Constant constant
            && SqlValue.ofLiteral(constant.value()).value() instanceof Number number
            && number.longValue() >= 0);
  }

  private boolean isUnsigned(Expr value) {
    if (!(value instanceof Expr.Call call)) {
      return value instanceof Expr.Name name
          && to.isDeclared(column(name), DeclaredType::isUnsignedInteger);
    }
    return switch (call.name().replace(Expr.OPERATOR, "")) {
      case "+", "*", "div" -> call.arguments().stream().anyMatch(this::isUnsigned);
      case "-" -> hasUnsignedDifferences() && call.arguments().stream().anyMatch(this::isUnsigned);
      case "&", "|", "^" -> true;
      case "cast" -> MySqlText.word(call.arguments().get(1)).equals("unsigned");
      default -> false;
    };
  }

  /** Integers compute in 64 bits. */
  RowExpression widened(RowExpression number) {
    return type(number).isInteger() ? to.as(number, DataType.BIGINT) : number;
  }

  private RowExpression divide(List<RowExpression> numbers) {
    return StoredDecimals.arithmetic(RowOperator.DIVIDE, numbers.get(0), numbers.get(1));
  }

  private RowExpression shift(RowExpression start, List<Expr> interval, int sign) {
    RowExpression amount = value(interval.get(0));
    String unit = MySqlText.word(interval.get(1));
    boolean isDate = type(start).equals(DataType.DATE);
    if (isDate && type(amount).isInteger() && (unit.equals("day") || unit.equals("week"))) {
      return call(RowOperator.DATE_ADD, start, amount.times(sign * (unit.equals("day") ? 1 : 7)));
    }
    if (!(amount instanceof RowExpression.Constant constant
            && constant.value().orElse(null) instanceof Integer count)
        || unit.contains("_")) {
      throw unsupported("this interval", "Use a constant integer and one unit.");
    }
    return switch (unit) {
      case "year", "quarter", "month" ->
          call(
              RowOperator.ADD_MONTHS,
              start,
              Math.multiplyExact(
                  count, sign * (unit.equals("year") ? 12 : unit.equals("quarter") ? 3 : 1)));
      default -> {
        ChronoUnit length =
            ChronoUnit.valueOf(unit.replace("microsecond", "micro").toUpperCase(Locale.ROOT) + "S");
        yield call(
            RowOperator.ADD_MICROSECONDS,
            isDate ? start.cast(DataType.TIMESTAMP_NTZ) : start,
            Math.multiplyExact(TimeUnit.MICROSECONDS.convert(length.getDuration()) * sign, count));
      }
    };
  }

  /** The parts are an optional operand, pairs of a test and a result, and the default. */
  RowExpression choice(List<Expr> a) {
    int first = 1 - a.size() % 2;
    List<RowExpression> tests = new ArrayList<>();
    List<RowExpression> results = new ArrayList<>();
    for (int i = first; i + 1 < a.size(); i += 2) {
      tests.add(
          first == 0
              ? to.truth(value(a.get(i)))
              : compare(RowOperator.EQUAL, List.of(a.get(0), a.get(i))));
      results.add(value(a.get(i + 1)));
    }
    results.add(value(a.get(a.size() - 1)));
    List<RowExpression> parts = new ArrayList<>(to.unify(results, false));
    for (int i = 0; i < tests.size(); i++) {
      parts.add(2 * i, tests.get(i));
    }
    return new RowExpression.Call(RowOperator.CASE, parts);
  }

  /** The size is null if the type has none. */
  private RowExpression cast(RowExpression value, String type, RowExpression size) {
    return switch (type) {
      case "char", "nchar" -> {
        RowExpression text = to.text(value);
        yield size == null ? text : call(RowOperator.SUBSTRING, text, 1, size);
      }
      case "signed" -> to.as(to.rounded(value, 0), DataType.BIGINT);
      case "unsigned" -> call(RowOperator.BIT_OR, to.rounded(value, 0), 0);
      case "json" -> to.json(value);
      default -> throw unsupported("a cast to " + type.toUpperCase(Locale.ROOT));
    };
  }
}
