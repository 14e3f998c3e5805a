package io.arrowraft.sql.command.ddl;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.RowExpression;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Formats an expression as MySQL shows it in a table's definition, such as {@code ((`a` > 0) and
 * (`b` in (1,2)))}. The columns remain references, so that the text follows a rename.
 */
final class MySqlText {
  private static final Set<String> INFIX =
      Set.of("= <=> <> < <= > >= + - * / % div xor & | ^ << >>".split(" "));

  private final List<RowExpression> parts = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();

  private MySqlText() {}

  /** Returns the operands of {@code RowOperator.MYSQL_TEXT} that hold the text. */
  static List<RowExpression> of(Expr expression) {
    MySqlText printer = new MySqlText();
    printer.print(expression);
    printer.flush();
    return printer.parts;
  }

  private void flush() {
    parts.add(RowExpression.value(text.toString()));
    text.setLength(0);
  }

  /** Appends strings as they are, and expressions and lists of them formatted. */
  private void print(Object... items) {
    for (Object item : items) {
      if (item instanceof Expr.Name name) {
        flush();
        parts.add(RowExpression.column(name.last()));
      } else if (item instanceof Expr.Constant constant) {
        text.append(literal(SqlValue.ofLiteral(constant.value()).value()));
      } else if (item instanceof Expr.Junction junction) {
        enclosed(junction.operands(), junction.isAnd() ? " and " : " or ");
      } else if (item instanceof Expr.Call call) {
        call(call, "");
      } else if (item instanceof List<?> list) {
        enclosed(list, ",");
      } else if (item instanceof String word) {
        text.append(word);
      } else {
        throw MySqlExpressions.unsupported("a row or a subquery");
      }
    }
  }

  private void enclosed(List<?> items, String separator) {
    print("(");
    for (int i = 0; i < items.size(); i++) {
      print(i == 0 ? "" : separator, items.get(i));
    }
    print(")");
  }

  private static String literal(Object value) {
    if (value instanceof UTF8String string) {
      return "_utf8mb4" + SqlQuoting.string(string.toString());
    } else if (value instanceof byte[] bytes) {
      return "X'" + HexFormat.of().formatHex(bytes) + "'";
    }
    String sql =
        value instanceof Decimal number
            ? number.toJavaBigDecimal().toPlainString()
            : Objects.toString(value, "NULL");
    sql += value instanceof Double && !sql.contains("E") ? "e0" : "";
    return sql.startsWith("-") ? "-(" + sql.substring(1) + ")" : sql;
  }

  /** {@code not} is the negation of a predicate that has its own place for it, or "". */
  private void call(Expr.Call call, String not) {
    List<Expr> a = call.arguments();
    boolean isOperator = call.name().startsWith(Expr.OPERATOR);
    String name = call.name().replace(Expr.OPERATOR, "");
    if (isOperator && INFIX.contains(name)) {
      infix(name, a.get(0), a.get(1));
      return;
    }
    switch (isOperator ? "$" + name : name) {
      case "isnull" -> print("(", a.get(0), " is ", not, "null)");
      case "between" ->
          print("(", a.get(0), " ", not, "between ", a.get(1), " and ", a.get(2), ")");
      case "extract" -> print("extract(", word(a.get(0)), " from ", a.get(1), ")");
      case "$in" -> print("(", a.get(0), " ", not, "in ", a.subList(1, a.size()), ")");
      case "$not" -> negation(a.get(0));
      case "$negate", "$~" -> print(name.replace("negate", "-"), a);
      case "$regexp" -> print("regexp_like", a);
      case "$like" -> like(a);
      case "$case", "$case_of" -> choice(a);
      case "$interval" -> print("interval ", a.get(0), " ", word(a.get(1)));
      case "$cast" ->
          print(
              "cast(", a.get(0), " as ", word(a.get(1)), a.size() > 2 ? a.subList(2, 3) : "", ")");
      case "$wide_literal" -> print(word(a.get(0)));
      case "$cast_wide" -> print("cast(", a.get(0), " as decimal", a.subList(1, 3), ")");
      case "$cast_as" -> print("cast(", a.get(0), " as ", word(a.get(1)), ")");
      default -> {
        if (isOperator) {
          throw MySqlExpressions.unsupported("this form of " + name);
        }
        print(name, a);
      }
    }
  }

  private void infix(String symbol, Expr left, Expr right) {
    if (left instanceof Expr.Call test && test.name().equals(Expr.OPERATOR + "truth")) {
      print("(", test.arguments().get(0), " is ", right, ")");
    } else {
      print("(", left, " ", symbol.replace("div", "DIV"), " ", right, ")");
    }
  }

  private void negation(Expr operand) {
    if (operand instanceof Expr.Call call
        && Set.of("isnull", "between", Expr.OPERATOR + "in").contains(call.name())) {
      call(call, "not ");
    } else {
      print("(not(", operand, "))");
    }
  }

  private void like(List<Expr> a) {
    print("(", a.get(0), a.get(3).equals(Expr.of(true)) ? " like binary " : " like ", a.get(1));
    if (!a.get(2).equals(Expr.of("\\"))) {
      print(" escape ", a.get(2));
    }
    print(")");
  }

  /** The parts are an optional operand, pairs of a test and a result, and the default. */
  private void choice(List<Expr> a) {
    int first = 1 - a.size() % 2;
    print("(case", first == 0 ? "" : " ", first == 0 ? "" : a.get(0));
    for (int i = first; i + 1 < a.size(); i += 2) {
      print(" when ", a.get(i), " then ", a.get(i + 1));
    }
    print(" else ", a.get(a.size() - 1), " end)");
  }

  /** Returns the keyword that the parser has passed as a string, in lower case. */
  static String word(Expr keyword) {
    return SqlValue.ofLiteral(((Expr.Constant) keyword).value())
        .value()
        .toString()
        .toLowerCase(Locale.ROOT);
  }
}
