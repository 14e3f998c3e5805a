package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.sql.command.ddl.stored.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.ArithmeticOperator;
import io.arrowraft.sql.parser.tree.query.ComparisonOperator;
import io.arrowraft.sql.parser.tree.query.ComparisonPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Translates one call of a MySQL function for {@link MySqlExpressions}. */
record StoredFunctions(
    MySqlExpressions expressions, StoredConversions to, String name, List<Expr> arguments) {
  /** Named classes, set subtraction, and the classes and flags that cover Unicode in MySQL. */
  private static final Pattern ICU_SYNTAX =
      Pattern.compile("\\[:|--\\[|\\\\[dDsSwWpP]|\\(\\?[a-zA-Z]*i");

  private static final Pattern JSON_PATH =
      Pattern.compile("\\$(\\.[\\p{L}_$][\\p{L}\\d_$]*|\\.\"[^\"\\\\]*\"|\\[\\d+])*");
  private static final Pattern DATE_FORMAT = Pattern.compile("(%[Yymd][-/. ]*)+");

  /** The type to which a function converts an argument. */
  private enum Operand {
    NUMBER,
    INTEGER,
    TEXT,
    TEXT_OR_BYTES,
    DATE,
    JSON,
    ANY
  }

  RowExpression translate() {
    return switch (name) {
      case "if" -> ifElse(exactly(3).get(0), arguments.get(1), arguments.get(2));
      case "coalesce", "ifnull" -> new RowExpression.Call(RowOperator.COALESCE, branches());
      case "nullif" ->
          nullIf(
              asOperator(
                  new ComparisonPredicate(
                      ComparisonOperator.EQUAL, exactly(2).get(0), arguments.get(1))),
              get(0));
      case "greatest", "least" ->
          nullIf(
              MySqlExpressions.combine(
                  RowOperator.OR, expressions.values(arguments, RowExpression::isNull)),
              new RowExpression.Call(sameName(), branches()));
      case "mod" -> arithmetic(ArithmeticOperator.REMAINDER);
      case "abs", "floor", "ceil" -> apply(sameName(), Operand.NUMBER);
      case "ceiling" -> apply(RowOperator.CEIL, Operand.NUMBER);
      case "round" ->
          to.rounded(get(0), arguments.size() == 1 ? 0 : constant(last(2), Integer.class));
      case "sqrt" -> nullIf(to.number(get(0)).lessThan(0), apply(RowOperator.SQRT, Operand.NUMBER));
      case "pow", "power" -> {
        require(constant(1, Integer.class) >= 0, "Pass an exponent that is not negative.");
        yield apply(RowOperator.POWER, Operand.NUMBER);
      }
      case "uuid" -> apply(RowOperator.UUID);
      default -> stringFunction();
    };
  }

  private RowExpression stringFunction() {
    return switch (name) {
      case "concat", "concat_ws", "trim", "ltrim", "rtrim", "replace", "instr" ->
          apply(sameName(), Operand.TEXT);
      case "lower", "lcase" -> apply(RowOperator.SIMPLE_LOWER, Operand.TEXT);
      case "upper", "ucase" -> apply(RowOperator.SIMPLE_UPPER, Operand.TEXT);
      case "char_length", "character_length" -> apply(RowOperator.LENGTH, Operand.TEXT_OR_BYTES);
      case "length", "octet_length" -> apply(RowOperator.OCTET_LENGTH, Operand.TEXT_OR_BYTES);
      case "md5", "sha2" -> apply(sameName(), Operand.TEXT_OR_BYTES, Operand.ANY);
      case "substring_index" -> apply(sameName(), Operand.TEXT, Operand.TEXT, Operand.INTEGER);
      case "locate" -> call(RowOperator.INSTR, text(last(2)), text(0));
      case "left" -> call(RowOperator.SUBSTRING, text(0), 1, integer(last(2)));
      case "right" -> {
        RowExpression count = integer(last(2));
        yield call(RowOperator.SUBSTRING, text(0), call(RowOperator.NEGATE, count), count);
      }
      case "substring", "substr", "mid" -> substring();
      case "lpad", "rpad" -> {
        require(!constant(2, String.class).isEmpty(), "Pass a padding that is not empty.");
        yield nullIf(
            integer(1).lessThan(0), apply(sameName(), Operand.TEXT, Operand.INTEGER, Operand.TEXT));
      }
      case "regexp_like" -> {
        require(
            !ICU_SYNTAX.matcher(constant(1, String.class)).find(),
            "List the characters, as in [0-9] or [a-zA-Z], instead of using a class or (?i).");
        yield apply(RowOperator.RLIKE, Operand.TEXT);
      }
      default -> dateFunction();
    };
  }

  /** The result is empty if the position is 0, or before the start of the string. */
  private RowExpression substring() {
    List<RowExpression> parts =
        new ArrayList<>(apply(RowOperator.SUBSTRING, Operand.TEXT, Operand.INTEGER).operands());
    RowExpression position = integer(1);
    if (!(position instanceof RowExpression.Constant constant
        && constant.value().orElse(null) instanceof Integer start
        && start > 0)) {
      RowExpression first = call(RowOperator.NEGATE, call(RowOperator.LENGTH, parts.get(0)));
      parts.set(
          1,
          call(
              RowOperator.CASE,
              position.equalTo(0).or(position.lessThan(first)),
              Integer.MAX_VALUE,
              position));
    }
    return new RowExpression.Call(RowOperator.SUBSTRING, parts);
  }

  private RowExpression dateFunction() {
    return switch (name) {
      case "year", "quarter", "month", "day", "hour", "minute", "second" ->
          apply(sameName(), Operand.DATE);
      case "dayofmonth" -> apply(RowOperator.DAY, Operand.DATE);
      case "dayofweek" -> apply(RowOperator.DAY_OF_WEEK, Operand.DATE);
      case "dayofyear" -> apply(RowOperator.DAY_OF_YEAR, Operand.DATE);
      case "weekofyear" -> apply(RowOperator.WEEK_OF_YEAR, Operand.DATE);
      case "datediff" -> apply(RowOperator.DATE_DIFF, Operand.DATE);
      case "date" -> to.as(to.temporal(get(last(1))), DataType.DATE);
      case "date_add" -> shifted(ArithmeticOperator.ADD);
      case "date_sub" -> shifted(ArithmeticOperator.SUBTRACT);
      case "date_format" -> {
        String format = constant(last(2), String.class);
        require(DATE_FORMAT.matcher(format).matches(), "Use only %Y, %y, %m, %d and punctuation.");
        yield call(
            RowOperator.DATE_FORMAT,
            to.temporal(get(0)),
            format
                .replace("%Y", "yyyy")
                .replace("%y", "yy")
                .replace("%m", "MM")
                .replace("%d", "dd"));
      }
      case "curdate", "current_date" -> apply(RowOperator.CURRENT_DATE);
      case "unix_timestamp" ->
          arguments.isEmpty()
              ? call(RowOperator.UNIX_TIMESTAMP, RowExpression.currentTimestamp())
              : apply(sameName(), Operand.DATE);
      default -> jsonFunction();
    };
  }

  private RowExpression jsonFunction() {
    return switch (name) {
      case "json_valid" -> apply(RowOperator.JSON_VALID, Operand.TEXT);
      case "json_type", "json_length" -> apply(sameName(), Operand.JSON);
      case "json_unquote" -> {
        require(type(get(0)).equals(DataType.VARIANT), "Pass a JSON value.");
        yield apply(sameName(), Operand.JSON);
      }
      case "json_extract" -> {
        String path = constant(last(2), String.class);
        require(
            JSON_PATH.matcher(path).matches(), "Use a path of names and indexes, as in $.a[0].");
        yield call(
            RowOperator.JSON_EXTRACT, to.json(get(0)), path.replaceAll("\\.(\"[^\"]*\")", "[$1]"));
      }
      default -> throw UnsupportedDdl.expression("the function " + name);
    };
  }

  /** Translates the operator for which this function is another spelling. */
  private RowExpression asOperator(Expr equivalent) {
    return equivalent.accept(new StoredOperators(expressions, to));
  }

  private RowExpression ifElse(Expr condition, Expr result, Expr otherwise) {
    return asOperator(
        new SearchedCaseExpression(List.of(new WhenClause(condition, result)), otherwise));
  }

  private RowExpression arithmetic(ArithmeticOperator operator) {
    return asOperator(new ArithmeticExpression(operator, exactly(2).get(0), arguments.get(1)));
  }

  private RowExpression shifted(ArithmeticOperator operator) {
    require(exactly(2).get(1) instanceof IntervalExpression, "Pass an INTERVAL.");
    return arithmetic(operator);
  }

  private RowOperator sameName() {
    return RowOperator.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /**
   * Applies an operator to all arguments.
   *
   * @param kinds the conversion of each argument, of which the last one repeats
   */
  private RowExpression apply(RowOperator operator, Operand... kinds) {
    List<RowExpression> operands = new ArrayList<>();
    for (Expr argument : kinds.length == 0 ? exactly(0) : arguments) {
      RowExpression value = expressions.value(argument);
      operands.add(
          switch (kinds[Math.min(operands.size(), kinds.length - 1)]) {
            case NUMBER -> to.widenedNumber(value);
            case INTEGER -> to.rounded(value, 0);
            case TEXT -> to.text(value);
            case TEXT_OR_BYTES ->
                type(value).kind() == DataType.Kind.BINARY ? value : to.text(value);
            case DATE -> to.temporal(value);
            case JSON -> to.json(value);
            case ANY -> value;
          });
    }
    return new RowExpression.Call(operator, operands);
  }

  private RowExpression nullIf(RowExpression condition, RowExpression value) {
    return call(RowOperator.CASE, condition, to.as(StoredConversions.NULL, type(value)), value);
  }

  private List<RowExpression> branches() {
    return to.unify(expressions.values(arguments, each -> each), false);
  }

  private List<Expr> exactly(int count) {
    if (arguments.size() != count) {
      throw UnsupportedDdl.expression(name + " with " + arguments.size() + " arguments");
    }
    return arguments;
  }

  /** Requires a number of arguments, and returns the position of the last one. */
  private int last(int count) {
    return exactly(count).size() - 1;
  }

  private RowExpression get(int position) {
    return expressions.value(
        (position < arguments.size() ? arguments : exactly(position + 1)).get(position));
  }

  private RowExpression text(int position) {
    return to.text(get(position));
  }

  private RowExpression integer(int position) {
    return to.rounded(get(position), 0);
  }

  private <T> T constant(int position, Class<T> kind) {
    Object value =
        get(position) instanceof RowExpression.Constant constant
            ? constant.value().orElse(null)
            : null;
    require(
        kind.isInstance(value),
        "Pass a constant %s as argument %d."
            .formatted(kind.getSimpleName().toLowerCase(Locale.ROOT), position + 1));
    return kind.cast(value);
  }

  private void require(boolean holds, String remedy) {
    if (!holds) {
      throw UnsupportedDdl.expression("this call of " + name, remedy);
    }
  }
}
