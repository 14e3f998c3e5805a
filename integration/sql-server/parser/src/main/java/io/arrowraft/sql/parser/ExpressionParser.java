package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.ArithmeticOperator;
import io.arrowraft.sql.parser.tree.query.BetweenPredicate;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.CollateExpression;
import io.arrowraft.sql.parser.tree.query.ComparisonOperator;
import io.arrowraft.sql.parser.tree.query.ComparisonPredicate;
import io.arrowraft.sql.parser.tree.query.ExistsPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.InListPredicate;
import io.arrowraft.sql.parser.tree.query.IsNullPredicate;
import io.arrowraft.sql.parser.tree.query.LikePredicate;
import io.arrowraft.sql.parser.tree.query.LogicalExpression;
import io.arrowraft.sql.parser.tree.query.NotExpression;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison.Quantifier;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.SimpleCaseExpression;
import io.arrowraft.sql.parser.tree.query.SubqueryValue;
import io.arrowraft.sql.parser.tree.query.TruthPredicate;
import io.arrowraft.sql.parser.tree.query.UnaryExpression;
import io.arrowraft.sql.parser.tree.query.VariableAssignment;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import io.arrowraft.sql.parser.tree.query.XorExpression;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Parses operators. The methods are in ascending order of precedence. */
final class ExpressionParser {
  private static final Set<String> NEGATABLE_PREDICATES =
      Set.of("IN", "BETWEEN", "LIKE", "REGEXP", "RLIKE");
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
    return chain(LogicalExpression.Operator.OR, "||", this::exclusiveOr);
  }

  /** Parses one or more expressions that are separated by commas. */
  List<Expr> expressions() {
    return in.commaSeparated(this::expression);
  }

  /** Parses {@code (a, b, ...)}. */
  List<Expr> parenthesizedList() {
    in.expect("(");
    List<Expr> values = expressions();
    in.expect(")");
    return values;
  }

  /** Like {@link #parenthesizedList}, but also accepts {@code ()}. */
  List<Expr> possiblyEmptyList() {
    return in.accept("(", ")") ? List.of() : parenthesizedList();
  }

  private Expr chain(LogicalExpression.Operator operator, String symbol, Supplier<Expr> operand) {
    List<Expr> operands = new ArrayList<>(2);
    do {
      operands.add(operand.get());
    } while (in.accept(operator.name()) || in.accept(symbol));
    return operands.size() == 1 ? operands.get(0) : new LogicalExpression(operator, operands);
  }

  private Expr exclusiveOr() {
    Expr left = conjunction();
    while (in.accept("XOR")) {
      left = new XorExpression(left, conjunction());
    }
    return left;
  }

  private Expr conjunction() {
    return chain(LogicalExpression.Operator.AND, "&&", this::negation);
  }

  private Expr negation() {
    return !in.has(SyntaxOption.HIGH_NOT_PRECEDENCE) && in.accept("NOT")
        ? new NotExpression(nested(this::negation))
        : comparison();
  }

  /** Limits the recursion for operators that nest without parentheses, as in {@code NOT NOT a}. */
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

  private Expr comparison() {
    Expr left = predicate();
    while (true) {
      ComparisonOperator operator = InfixOperators.comparison(in.peek());
      if (operator != null) {
        in.next();
        left = comparedWith(left, operator);
      } else if (in.accept("IS")) {
        left = in.accept("NOT") ? new NotExpression(isPredicate(left)) : isPredicate(left);
      } else {
        return left;
      }
    }
  }

  private Expr isPredicate(Expr value) {
    return switch (in.expectAny("NULL", "UNKNOWN", "TRUE", "FALSE")) {
      case "TRUE" -> new TruthPredicate(value, /* expected= */ true);
      case "FALSE" -> new TruthPredicate(value, /* expected= */ false);
      default -> new IsNullPredicate(value);
    };
  }

  private Expr comparedWith(Expr left, ComparisonOperator operator) {
    if (queries.startsSubquery(1) && operator != ComparisonOperator.NULL_SAFE_EQUAL) {
      if (in.accept("ALL")) {
        return new QuantifiedComparison(left, operator, Quantifier.ALL, queries.subquery());
      } else if (in.accept("ANY") || in.accept("SOME")) {
        return new QuantifiedComparison(left, operator, Quantifier.ANY, queries.subquery());
      }
    }
    return new ComparisonPredicate(operator, left, predicate());
  }

  private Expr predicate() {
    Expr value = arithmetic();
    if (in.accept("MEMBER", "OF")) {
      return new Expr.Call(
          "json_contains", List.of(primary(), new Expr.Call("json_array", List.of(value))));
    }
    boolean negated = NEGATABLE_PREDICATES.contains(in.peek(1).keyword()) && in.accept("NOT");
    if (!NEGATABLE_PREDICATES.contains(in.peek().keyword())) {
      return value;
    }
    Expr predicate =
        switch (in.next().keyword()) {
          case "IN" -> inPredicate(value);
          case "BETWEEN" -> between(value);
          case "LIKE" -> like(value);
          default -> new Expr.Call("regexp_like", List.of(value, arithmetic()));
        };
    return negated ? new NotExpression(predicate) : predicate;
  }

  private Expr inPredicate(Expr value) {
    return queries.startsSubquery(0)
        ? new QuantifiedComparison(
            value, ComparisonOperator.EQUAL, Quantifier.ANY, queries.subquery())
        : new InListPredicate(value, parenthesizedList());
  }

  private Expr between(Expr value) {
    Expr min = arithmetic();
    in.expect("AND");
    return new BetweenPredicate(value, min, nested(this::predicate));
  }

  private Expr like(Expr value) {
    boolean binary = in.accept("BINARY");
    Expr pattern = concatenation();
    Expr defaultEscape =
        in.has(SyntaxOption.NO_BACKSLASH_ESCAPES) ? Expr.of("") : LikePredicate.BACKSLASH;
    Expr escape = in.accept("ESCAPE") ? concatenation() : defaultEscape;
    return new LikePredicate(value, pattern, escape, binary);
  }

  /** Parses an operand of a comparison. */
  Expr arithmetic() {
    return arithmeticAbove(0);
  }

  /** Parses the operators that bind more tightly than a precedence, by precedence climbing. */
  private Expr arithmeticAbove(int precedence) {
    Expr left = concatenation();
    while (true) {
      ArithmeticOperator operator = InfixOperators.arithmetic(in.peek());
      if (operator == null || InfixOperators.precedence(operator) <= precedence) {
        return left;
      }
      in.next();
      Expr right = arithmeticAbove(InfixOperators.precedence(operator));
      left = new ArithmeticExpression(operator, left, right);
    }
  }

  private Expr concatenation() {
    Expr left = unary();
    while (in.has(SyntaxOption.PIPES_AS_CONCAT) && in.accept("||")) {
      left = new Expr.Call("concat", List.of(left, unary()));
    }
    return left;
  }

  /**
   * Parses an operand with its prefix operators, such as {@code -1}, {@code NOW()} or {@code ~(a +
   * 1)}.
   */
  Expr unary() {
    if (in.at("-") && in.peek(1).kind() == Kind.NUMBER) {
      return new Expr.Constant(in.literal());
    } else if (in.has(SyntaxOption.HIGH_NOT_PRECEDENCE) && in.accept("NOT")) {
      return new NotExpression(nested(this::unary));
    }
    return switch (in.acceptAny("-", "+", "~", "!", "BINARY")) {
      case "-" -> new UnaryExpression(UnaryExpression.Operator.NEGATE, nested(this::unary));
      case "+" -> nested(this::unary);
      case "~" -> new UnaryExpression(UnaryExpression.Operator.BIT_NOT, nested(this::unary));
      case "!" -> new NotExpression(nested(this::unary));
      case "BINARY" -> new CastExpression(nested(this::unary), CastType.BINARY);
      default -> collated();
    };
  }

  private Expr collated() {
    Expr value = primary();
    while (in.accept("COLLATE")) {
      value = new CollateExpression(value, in.identifierOrString());
    }
    return value;
  }

  /** Parses an operand without any operator. */
  Expr primary() {
    return switch (in.peek().kind()) {
      case NUMBER, BINARY -> new Expr.Constant(in.literal());
      case STRING -> adjacentStrings();
      case PLACEHOLDER -> new Expr.Placeholder(Integer.parseInt(in.next().text()));
      case PARAMETER -> new Expr.Parameter(Integer.parseInt(in.next().text()));
      case VARIABLE -> variable();
      case WORD, QUOTED_NAME -> in.peek(1).is(".") ? column() : startingWithWord();
      case SYMBOL, END -> parentheses();
    };
  }

  /** Joins strings separated by a comment. The lexer joins strings separated only by spaces. */
  private Expr adjacentStrings() {
    StringBuilder joined = new StringBuilder();
    while (in.peek().kind() == Kind.STRING) {
      joined.append(in.string());
    }
    return Expr.of(joined.toString());
  }

  private Expr variable() {
    if (in.peek().text().startsWith("@@")) {
      return new Expr.SystemVariable(in.next().text());
    }
    Expr.Variable variable = new Expr.Variable(in.userVariable());
    return in.accept(":=") ? new VariableAssignment(variable, nested(this::expression)) : variable;
  }

  private Expr parentheses() {
    if (queries.startsSubquery(0)) {
      return new SubqueryValue(queries.subquery());
    } else if (!in.at("(")) {
      throw in.error("expected an expression");
    }
    List<Expr> values = parenthesizedList();
    return values.size() == 1 ? values.get(0) : new RowConstructor(values);
  }

  private Expr startingWithWord() {
    boolean beforeParenthesis = in.peek(1).is("(");
    if (in.at("NULL") || in.at("TRUE") || in.at("FALSE")) {
      return new Expr.Constant(in.literal());
    } else if (in.accept("EXISTS")) {
      return new ExistsPredicate(queries.subquery());
    } else if (in.accept("CASE")) {
      return caseExpression();
    } else if (beforeParenthesis && in.accept("ROW")) {
      return new RowConstructor(parenthesizedList());
    } else if (!beforeParenthesis && in.accept("DEFAULT")) {
      return new Expr.Default();
    } else if (calls.isNext()) {
      return calls.call();
    } else if (!Keywords.isName(in.peek())) {
      throw in.error("expected an expression; a name that is a reserved word needs backquotes");
    }
    return column();
  }

  /** Parses a name, which a JSON path may follow, as in {@code t.document->>'$.city'}. */
  private Expr column() {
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

  private Expr caseExpression() {
    Expr operand = in.at("WHEN") ? null : expression();
    List<WhenClause> whenClauses = new ArrayList<>();
    do {
      whenClauses.add(whenClause());
    } while (in.at("WHEN"));
    Expr otherwise = in.accept("ELSE") ? expression() : new Expr.Constant(LiteralValue.NULL);
    in.expect("END");
    return operand == null
        ? new SearchedCaseExpression(whenClauses, otherwise)
        : new SimpleCaseExpression(operand, whenClauses, otherwise);
  }

  private WhenClause whenClause() {
    in.expect("WHEN");
    Expr operand = expression();
    in.expect("THEN");
    return new WhenClause(operand, expression());
  }
}
