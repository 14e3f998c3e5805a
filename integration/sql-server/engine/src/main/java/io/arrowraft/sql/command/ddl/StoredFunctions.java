package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.command.ddl.MySqlExpressions.unsupported;
import static io.arrowraft.sql.command.ddl.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.sql.parser.tree.query.Expr;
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

  RowExpression translate() {
    return switch (name) {
      case "isnull" -> apply(RowOperator.IS_NULL, "*");
      case "if" -> expressions.choice(exactly(3));
      case "coalesce", "ifnull" -> new RowExpression.Call(RowOperator.COALESCE, branches());
      case "nullif" ->
          call(
              RowOperator.CASE,
              expressions.compare(RowOperator.EQUAL, exactly(2)),
              to.as(StoredConversions.NULL, type(get(0))),
              get(0));
      case "greatest", "least" ->
          nullIf(
              MySqlExpressions.combine(
                  RowOperator.OR, expressions.values(arguments, RowExpression::isNull)),
              new RowExpression.Call(sameName(), branches()));
      case "mod" -> expressions.arithmetic("%", exactly(2).get(0), arguments.get(1));
      case "abs", "floor", "ceil" -> apply(sameName(), "n");
      case "ceiling" -> apply(RowOperator.CEIL, "n");
      case "round" ->
          to.rounded(get(0), arguments.size() == 1 ? 0 : constant(last(2), Integer.class));
      case "sqrt" -> nullIf(to.number(get(0)).lessThan(0), apply(RowOperator.SQRT, "n"));
      case "pow", "power" -> {
        require(constant(1, Integer.class) >= 0, "Pass an exponent that is not negative.");
        yield apply(RowOperator.POWER, "n");
      }
      case "uuid" -> apply(RowOperator.UUID, "");
      default -> stringFunction();
    };
  }

  private RowExpression stringFunction() {
    return switch (name) {
      case "concat", "concat_ws", "trim", "ltrim", "rtrim", "replace", "instr" ->
          apply(sameName(), "s");
      case "lower", "lcase" -> apply(RowOperator.SIMPLE_LOWER, "s");
      case "upper", "ucase" -> apply(RowOperator.SIMPLE_UPPER, "s");
      case "char_length", "character_length" -> apply(RowOperator.LENGTH, "b");
      case "length", "octet_length" -> apply(RowOperator.OCTET_LENGTH, "b");
      case "md5", "sha2" -> apply(sameName(), "b*");
      case "substring_index" -> apply(sameName(), "ssi");
      case "locate" -> call(RowOperator.INSTR, text(last(2)), text(0));
      case "left" -> call(RowOperator.SUBSTRING, text(0), 1, integer(last(2)));
      case "right" -> {
        RowExpression count = integer(last(2));
        yield call(RowOperator.SUBSTRING, text(0), call(RowOperator.NEGATE, count), count);
      }
      case "substring", "substr", "mid" -> substring();
      case "lpad", "rpad" -> {
        require(!constant(2, String.class).isEmpty(), "Pass a padding that is not empty.");
        yield nullIf(integer(1).lessThan(0), apply(sameName(), "sis"));
      }
      case "regexp", "regexp_like" -> {
        require(
            !ICU_SYNTAX.matcher(constant(1, String.class)).find(),
            "List the characters, as in [0-9] or [a-zA-Z], instead of using a class or (?i).");
        yield apply(RowOperator.RLIKE, "s");
      }
      default -> dateFunction();
    };
  }

  /** The result is empty if the position is 0, or before the start of the string. */
  private RowExpression substring() {
    List<RowExpression> parts = new ArrayList<>(apply(RowOperator.SUBSTRING, "si").operands());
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
      case "year", "quarter", "month", "day", "hour", "minute", "second" -> apply(sameName(), "d");
      case "dayofmonth" -> apply(RowOperator.DAY, "d");
      case "dayofweek" -> apply(RowOperator.DAY_OF_WEEK, "d");
      case "dayofyear" -> apply(RowOperator.DAY_OF_YEAR, "d");
      case "weekofyear" -> apply(RowOperator.WEEK_OF_YEAR, "d");
      case "datediff" -> apply(RowOperator.DATE_DIFF, "d");
      case "extract" ->
          new StoredFunctions(
                  expressions, to, MySqlText.word(arguments.get(0)), arguments.subList(1, 2))
              .translate();
      case "date" -> to.as(to.temporal(get(last(1))), DataType.DATE);
      case "date_add", "date_sub" -> {
        require(
            exactly(2).get(1) instanceof Expr.Call call
                && call.name().equals(Expr.OPERATOR + "interval"),
            "Pass an INTERVAL.");
        yield expressions.arithmetic(
            name.equals("date_add") ? "+" : "-", arguments.get(0), arguments.get(1));
      }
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
      case "curdate", "current_date" -> apply(RowOperator.CURRENT_DATE, "");
      case "unix_timestamp" ->
          arguments.isEmpty()
              ? call(RowOperator.UNIX_TIMESTAMP, RowExpression.currentTimestamp())
              : apply(sameName(), "d");
      default -> jsonFunction();
    };
  }

  private RowExpression jsonFunction() {
    return switch (name) {
      case "json_valid" -> apply(RowOperator.JSON_VALID, "s");
      case "json_type", "json_length" -> apply(sameName(), "j");
      case "json_unquote" -> {
        require(type(get(0)).equals(DataType.VARIANT), "Pass a JSON value.");
        yield apply(sameName(), "j");
      }
      case "json_extract" -> {
        String path = constant(last(2), String.class);
        require(
            JSON_PATH.matcher(path).matches(), "Use a path of names and indexes, as in $.a[0].");
        yield call(
            RowOperator.JSON_EXTRACT, to.json(get(0)), path.replaceAll("\\.(\"[^\"]*\")", "[$1]"));
      }
      default -> throw unsupported("the function or operator " + name);
    };
  }

  private RowOperator sameName() {
    return RowOperator.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /**
   * Applies an operator to all arguments.
   *
   * @param kinds a letter for the conversion of each argument, of which the last one repeats
   */
  private RowExpression apply(RowOperator operator, String kinds) {
    List<RowExpression> operands = new ArrayList<>();
    for (Expr argument : kinds.isEmpty() ? exactly(0) : arguments) {
      RowExpression value = expressions.value(argument);
      operands.add(
          switch (kinds.charAt(Math.min(operands.size(), kinds.length() - 1))) {
            case 'n' -> expressions.widened(to.number(value));
            case 'i' -> to.rounded(value, 0);
            case 's' -> to.text(value);
            case 'b' -> type(value).kind() == DataType.Kind.BINARY ? value : to.text(value);
            case 'd' -> to.temporal(value);
            case 'j' -> to.json(value);
            default -> value;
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
      throw unsupported(name + " with " + arguments.size() + " arguments");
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
      throw unsupported("this call of " + name, remedy);
    }
  }
}
