package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Parses operators. The methods are in ascending order of precedence. */
final class ExpressionParser {
  private static final Set<String> COMPARISONS =
      Set.of("=", "<=>", "<>", "!=", "<", "<=", ">", ">=");
  private static final Set<String> PREDICATES = Set.of("IN", "BETWEEN", "LIKE", "REGEXP", "RLIKE");

  /** The precedence of the arithmetic and bit operators. */
  private static final Map<String, Integer> LEVELS =
      Map.ofEntries(
          Map.entry("|", 1),
          Map.entry("&", 2),
          Map.entry("<<", 3),
          Map.entry(">>", 3),
          Map.entry("+", 4),
          Map.entry("-", 4),
          Map.entry("*", 5),
          Map.entry("/", 5),
          Map.entry("%", 5),
          Map.entry("MOD", 5),
          Map.entry("DIV", 5),
          Map.entry("^", 6));

  private static final int NESTING_MAX = 100;

  private final TokenCursor in;
  private final QueryParser queries;
  private final CallParser calls;

  private int nesting;

  ExpressionParser(TokenCursor in, QueryParser queries) {
    this.in = in;
    this.queries = queries;

    this.calls = new CallParser(in, this, queries);
  }

  Expr expression() {
    return junction(false, this::exclusiveOr, "OR", "||");
  }

  List<Expr> expressions() {
    return in.commaSeparated(this::expression);
  }

  private Expr junction(boolean isAnd, Supplier<Expr> operand, String... symbols) {
    List<Expr> operands = new ArrayList<>(2);
    do {
      operands.add(operand.get());
    } while (!in.acceptAny(symbols).isEmpty());
    return operands.size() == 1 ? operands.get(0) : new Expr.Junction(isAnd, operands);
  }

  private Expr exclusiveOr() {
    Expr left = junction(true, this::negation, "AND", "&&");
    while (in.accept("XOR")) {
      left = Expr.operator("xor", left, junction(true, this::negation, "AND", "&&"));
    }
    return left;
  }

  private Expr negation() {
    return !in.has(SyntaxOption.HIGH_NOT_PRECEDENCE) && in.accept("NOT")
        ? not(true, nested(this::negation))
        : comparison();
  }

  /** Limits the recursion for operators that nest without parentheses. */
  private Expr nested(Supplier<Expr> operand) {
    if (++nesting > NESTING_MAX) {
      throw SqlError.UNSUPPORTED.exception(
          "The statement is too complex: more than %d operators are nested. Simplify it, or split it.",
          NESTING_MAX);
    }
    Expr parsed = operand.get();
    nesting--;
    return parsed;
  }

  private static Expr not(boolean negated, Expr operand) {
    return negated ? Expr.operator("not", operand) : operand;
  }

  private Expr comparison() {
    Expr left = predicate();
    while (true) {
      if (in.accept("IS")) {
        boolean negated = in.accept("NOT");
        String value = in.expectAny("NULL", "UNKNOWN", "TRUE", "FALSE");
        left =
            not(
                negated,
                value.equals("TRUE") || value.equals("FALSE")
                    ? Expr.operator(
                        "<=>", Expr.operator("truth", left), Expr.of(value.equals("TRUE")))
                    : new Expr.Call("isnull", List.of(left)));
      } else if (COMPARISONS.contains(in.peek().keyword())) {
        left = compare(left, in.next().keyword().replace("!=", "<>"));
      } else {
        return left;
      }
    }
  }

  private Expr compare(Expr left, String comparison) {
    String quantifier =
        queries.startsSubquery(1) && !comparison.equals("<=>")
            ? in.acceptAny("ALL", "ANY", "SOME")
            : "";
    return quantifier.isEmpty()
        ? Expr.operator(comparison, left, predicate())
        : new Expr.Quantified(left, comparison, quantifier.equals("ALL"), queries.subquery());
  }

  private Expr predicate() {
    Expr left = arithmetic();
    if (in.accept("MEMBER", "OF")) {
      return new Expr.Call(
          "json_contains", List.of(primary(), new Expr.Call("json_array", List.of(left))));
    }
    boolean negated = PREDICATES.contains(in.peek(1).keyword()) && in.accept("NOT");
    if (!PREDICATES.contains(in.peek().keyword())) {
      return left;
    }
    return not(
        negated,
        switch (in.next().keyword()) {
          case "IN" -> in(left);
          case "BETWEEN" -> between(left);
          case "LIKE" -> like(left);
          default -> Expr.operator("regexp", left, arithmetic());
        });
  }

  private Expr in(Expr left) {
    if (queries.startsSubquery(0)) {
      return new Expr.Quantified(left, "=", false, queries.subquery());
    }
    in.expect("(");
    List<Expr> operands = new ArrayList<>(List.of(left));
    operands.addAll(expressions());
    in.expect(")");
    return new Expr.Call(Expr.OPERATOR + "in", operands);
  }

  private Expr between(Expr value) {
    Expr low = arithmetic();
    in.expect("AND");
    return new Expr.Call("between", List.of(value, low, nested(this::predicate)));
  }

  private Expr like(Expr value) {
    // As a cast, BINARY would keep the pattern from selecting a range of a key.
    boolean binary = in.accept("BINARY");
    Expr pattern = concatenation();
    return Expr.operator(
        "like",
        value,
        pattern,
        in.accept("ESCAPE")
            ? concatenation()
            : Expr.of(in.has(SyntaxOption.NO_BACKSLASH_ESCAPES) ? "" : "\\"),
        Expr.of(binary));
  }

  /** Parses an operand of a comparison. */
  Expr arithmetic() {
    return arithmetic(1);
  }

  private Expr arithmetic(int levelMin) {
    Expr left = concatenation();
    for (int level; (level = LEVELS.getOrDefault(in.peek().keyword(), 0)) >= levelMin; ) {
      String symbol = in.next().keyword();
      left =
          Expr.operator(
              symbol.equals("MOD") ? "%" : symbol.toLowerCase(Locale.ROOT),
              left,
              arithmetic(level + 1));
    }
    return left;
  }

  private Expr concatenation() {
    Expr left = unary();
    while (in.has(SyntaxOption.PIPES_AS_CONCAT) && in.accept("||")) {
      left = new Expr.Call("concat", List.of(left, unary()));
    }
    return left;
  }

  Expr unary() {
    if (in.at("-") && in.peek(1).kind() == Kind.NUMBER) {
      return number();
    } else if (in.has(SyntaxOption.HIGH_NOT_PRECEDENCE) && in.accept("NOT")) {
      return not(true, nested(this::unary));
    }
    return switch (in.acceptAny("-", "+", "~", "!", "BINARY")) {
      case "-" -> Expr.operator("negate", nested(this::unary));
      case "+" -> nested(this::unary);
      case "~" -> Expr.operator("~", nested(this::unary));
      case "!" -> not(true, nested(this::unary));
      case "BINARY" -> Expr.operator("cast", nested(this::unary), Expr.of("BINARY"));
      default -> collated();
    };
  }

  private Expr collated() {
    Expr value = primary();
    while (in.accept("COLLATE")) {
      value = Expr.operator("collate", value, Expr.of(in.identifierOrString()));
    }
    return value;
  }

  private Expr primary() {
    return switch (in.peek().kind()) {
      case NUMBER -> number();
      case STRING, BINARY -> new Expr.Constant(in.literal());
      case PLACEHOLDER -> new Expr.Placeholder(Integer.parseInt(in.next().text()));
      case PARAMETER -> new Expr.Parameter(Integer.parseInt(in.next().text()));
      case VARIABLE ->
          in.peek().text().startsWith("@@")
              ? new Expr.SystemVariable(in.next().text())
              : new Expr.Variable(
                  in.userVariable(), in.accept(":=") ? nested(this::expression) : null);
      case WORD, QUOTED_NAME -> word();
      default -> parentheses();
    };
  }

  private Expr number() {
    LiteralValue value = in.literal();
    return value instanceof LiteralValue.WideDecimal wide
        ? Expr.operator("wide_literal", Expr.of(wide.digits()))
        : new Expr.Constant(value);
  }

  private Expr parentheses() {
    if (queries.startsSubquery(0)) {
      return new Expr.Subquery(queries.subquery());
    }
    if (!in.accept("(")) {
      throw in.error("expected an expression");
    }
    List<Expr> values = expressions();
    in.expect(")");
    return values.size() == 1 ? values.get(0) : new Expr.Row(values);
  }

  private Expr word() {
    Expr special = in.peek(1).is(".") ? null : keyword();
    if (special != null) {
      return special;
    }
    if (in.peek().kind() == Kind.WORD && !Keywords.isName(in.peek()) && !in.peek(1).is(".")) {
      throw in.error("expected an expression; a name that is a reserved word needs backquotes");
    }
    Expr.Name name = new Expr.Name(in.qualifiedName());
    if (in.at("(")) {
      throw SqlError.UNKNOWN_FUNCTION.exception("FUNCTION %s does not exist", name);
    }
    String arrow = in.acceptAny("->", "->>");
    if (arrow.isEmpty()) {
      return name;
    }
    Expr part = new Expr.Call("json_extract", List.of(name, Expr.of(in.string())));
    return arrow.equals("->") ? part : new Expr.Call("json_unquote", List.of(part));
  }

  /** Parses an expression that starts with a keyword or a function's name, or returns null. */
  private Expr keyword() {
    if (in.at("NULL") || in.at("TRUE") || in.at("FALSE")) {
      return new Expr.Constant(in.literal());
    } else if (in.accept("EXISTS")) {
      return new Expr.Exists(queries.subquery());
    } else if (in.accept("CASE")) {
      return caseExpression();
    } else if (in.accept("ROW", "(")) {
      Expr row = new Expr.Row(expressions());
      in.expect(")");
      return row;
    } else if (!in.peek(1).is("(") && in.accept("DEFAULT")) {
      return new Expr.Default();
    }
    return calls.call();
  }

  private Expr caseExpression() {
    boolean hasOperand = !in.at("WHEN");
    List<Expr> parts = new ArrayList<>(hasOperand ? List.of(expression()) : List.of());
    do {
      in.expect("WHEN");
      parts.add(expression());
      in.expect("THEN");
      parts.add(expression());
    } while (in.at("WHEN"));
    parts.add(in.accept("ELSE") ? expression() : new Expr.Constant(LiteralValue.NULL));
    in.expect("END");
    return new Expr.Call(Expr.OPERATOR + (hasOperand ? "case_of" : "case"), parts);
  }
}
