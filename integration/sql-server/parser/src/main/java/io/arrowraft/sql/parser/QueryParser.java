package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.LockingClause;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SelectStatement;
import io.arrowraft.sql.parser.tree.query.TrailingClauses;
import io.arrowraft.sql.parser.tree.query.WithClause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Parses query expressions and their clauses. */
final class QueryParser {
  private static final Set<String> STARTS = Set.of("SELECT", "WITH", "TABLE");
  private static final Set<String> CONTINUATIONS =
      Set.of(")", "UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT");
  private static final Set<String> MODIFIERS =
      Set.of(
          "ALL",
          "DISTINCT",
          "DISTINCTROW",
          "HIGH_PRIORITY",
          "STRAIGHT_JOIN",
          "SQL_SMALL_RESULT",
          "SQL_BIG_RESULT",
          "SQL_BUFFER_RESULT",
          "SQL_CACHE",
          "SQL_NO_CACHE",
          "SQL_CALC_FOUND_ROWS");
  private static final int LABEL_LENGTH_MAX = 255;

  private final TokenCursor in;
  private final ExpressionParser values;
  private final FromParser tables;
  private final TrailingClausesParser trailing;
  private final WindowParser windows;

  /** Whether {@code INTO} may occur: once in a {@code SELECT} statement, outside parentheses. */
  private boolean allowsInto;

  private List<String> intoVariables = List.of();

  QueryParser(TokenCursor in) {
    this.in = in;
    this.values = new ExpressionParser(in, this);
    this.tables = new FromParser(in, this, values);
    this.trailing = new TrailingClausesParser(in, values);
    this.windows = new WindowParser(in, values, trailing);
  }

  TrailingClausesParser trailing() {
    return trailing;
  }

  WindowParser windows() {
    return windows;
  }

  ExpressionParser values() {
    return values;
  }

  FromParser tables() {
    return tables;
  }

  /**
   * Returns whether a query in parentheses starts some tokens ahead. {@code ((SELECT 1) + 2)} is
   * not one, but {@code ((SELECT 1) LIMIT 2)} is.
   */
  boolean startsSubquery(int ahead) {
    if (!in.peek(ahead).is("(")) {
      return false;
    }
    Token first = in.peek(ahead + 1);
    if (!first.is("(")) {
      return STARTS.contains(first.keyword())
          || (first.is("VALUES") && in.peek(ahead + 2).is("ROW"));
    }
    return startsSubquery(ahead + 1)
        && CONTINUATIONS.contains(in.afterParentheses(ahead + 1).keyword());
  }

  Query subquery() {
    in.expect("(");
    boolean allowed = allowsInto;
    allowsInto = false;
    Query query = query();
    allowsInto = allowed;
    in.expect(")");
    return query;
  }

  /** Parses the rest of a {@code SELECT} statement after its {@code WITH} clause. */
  SelectStatement statement(WithClause with) {
    allowsInto = true;
    Query query = with.before(body());
    return new SelectStatement(query, intoVariables);
  }

  private void into() {
    if (allowsInto && in.accept("INTO")) {
      if (in.at("OUTFILE") || in.at("DUMPFILE")) {
        throw SqlError.DISABLED_BY_SETTING.exception(
            "The server does not write files. Save the result in the client.");
      }
      intoVariables = in.commaSeparated(in::userVariable);
      allowsInto = false;
    }
  }

  Query query() {
    return with().before(body());
  }

  /** Parses an optional {@code WITH} clause. */
  WithClause with() {
    if (!in.accept("WITH")) {
      return WithClause.NONE;
    }
    boolean recursive = in.accept("RECURSIVE");
    return new WithClause(recursive, in.commaSeparated(this::commonTable));
  }

  private WithClause.Definition commonTable() {
    String name = Keywords.name(in);
    List<String> columns = Keywords.names(in);
    in.expect("AS");
    return new WithClause.Definition(name, columns, subquery());
  }

  private Query body() {
    Query rows = setOperations(this::intersection, "UNION", "EXCEPT");
    Query ordered =
        withOrderAndLimit(
            rows, new TrailingClauses(trailing.orderBy(), trailing.limit(), List.of()));
    into();
    List<LockingClause> locks = trailing.locks();
    into();
    return locks.isEmpty() ? ordered : withLocks(ordered, locks);
  }

  /**
   * Attaches the clauses to a query block that has no such clauses, even if it is in parentheses:
   * {@code (SELECT a FROM t) ORDER BY b} can read any column of {@code t}.
   */
  private static Query withOrderAndLimit(Query query, TrailingClauses clauses) {
    if (!clauses.sortsOrLimits()) {
      return query;
    } else if (query instanceof Query.Select select && !select.trailing().sortsOrLimits()) {
      return select.withTrailing(clauses.plusLocks(select.trailing().locks()));
    }
    return new Query.Ordered(query, clauses);
  }

  /**
   * Gives the clauses to the last query block: {@code a UNION b FOR UPDATE} locks only {@code b}.
   */
  private Query withLocks(Query query, List<LockingClause> locks) {
    if (query instanceof Query.Select select) {
      return select.withTrailing(select.trailing().plusLocks(locks));
    } else if (query instanceof Query.Ordered ordered) {
      return new Query.Ordered(withLocks(ordered.input(), locks), ordered.trailing());
    } else if (query instanceof Query.SetOperation set) {
      List<Query> operands = new ArrayList<>(set.operands());
      int last = operands.size() - 1;
      operands.set(last, withLocks(operands.get(last), locks));
      return new Query.SetOperation(set.operator(), set.all(), operands);
    }
    throw in.error("a locking clause must follow a SELECT");
  }

  private Query intersection() {
    return setOperations(this::primary, "INTERSECT");
  }

  /** Parses set operators of one precedence. A run of the same operator becomes one node. */
  private Query setOperations(Supplier<Query> operand, String... keywords) {
    Query left = operand.get();
    while (List.of(keywords).contains(in.peek().keyword())) {
      String keyword = in.peek().keyword();
      boolean all = in.at(keyword, "ALL");
      List<Query> operands = new ArrayList<>(List.of(left));
      while (in.at(keyword, "ALL") == all && in.accept(keyword)) {
        in.acceptAny("ALL", "DISTINCT");
        operands.add(operand.get());
      }
      left = new Query.SetOperation(Query.SetOperator.valueOf(keyword), all, operands);
    }
    return left;
  }

  private Query primary() {
    if (in.at("(")) {
      return subquery();
    } else if (in.accept("TABLE")) {
      return Query.Select.all(
          From.Table.named(tables.tableName()), /* where= */ null, TrailingClauses.NONE);
    } else if (in.accept("VALUES")) {
      return new Query.Values(in.commaSeparated(this::row));
    } else if (!in.accept("SELECT")) {
      throw in.error("expected a query");
    }
    return select();
  }

  private RowConstructor row() {
    in.expect("ROW");
    return new RowConstructor(values.parenthesizedList());
  }

  /** Parses a query block after its first keyword, up to its trailing clauses. */
  Query select() {
    Set<String> modifiers = new HashSet<>();
    while (MODIFIERS.contains(in.peek().keyword())) {
      modifiers.add(in.next().keyword());
    }
    List<Query.Item> items = in.commaSeparated(() -> atStar() ? star() : singleColumn());
    into();
    From from = !in.accept("FROM") || in.accept("DUAL") ? null : tables.references();
    return new Query.Select(
        modifiers.contains("DISTINCT") || modifiers.contains("DISTINCTROW"),
        modifiers.contains("SQL_CALC_FOUND_ROWS"),
        items,
        from,
        condition("WHERE"),
        groupBy(),
        condition("HAVING"),
        windows.definitions(),
        TrailingClauses.NONE);
  }

  /** Parses an optional clause that consists of a keyword and a condition. */
  @Nullable Expr condition(String keyword) {
    return in.accept(keyword) ? values.expression() : null;
  }

  private Query.GroupBy groupBy() {
    return in.accept("GROUP", "BY")
        ? new Query.GroupBy(values.expressions(), in.accept("WITH", "ROLLUP"))
        : Query.GroupBy.NONE;
  }

  private boolean atStar() {
    int ahead = 0;
    while (in.peek(ahead).isName() && in.peek(ahead + 1).is(".")) {
      ahead += 2;
    }
    return in.peek(ahead).is("*");
  }

  private Query.Item star() {
    int start = in.peek().start();
    List<String> qualifier = in.at("*") ? List.of() : in.qualifiedName();
    in.accept(".");
    return new Query.Star(qualifier, start, in.next().end());
  }

  private Query.Item singleColumn() {
    Token first = in.peek();
    Expr value = values.expression();
    if (in.accept("AS") || Keywords.isName(in.peek()) || in.peek().kind() == Kind.STRING) {
      String alias = in.peek().kind() == Kind.STRING ? in.string() : Keywords.name(in);
      return new Query.SingleColumn(value, alias, /* hasAlias= */ true);
    }
    String label = value instanceof Expr.Name name ? name.last() : truncated(labelOf(value, first));
    return new Query.SingleColumn(value, label, /* hasAlias= */ false);
  }

  /** The labels of {@code SELECT 'a', null, 1 +2} are {@code a}, {@code NULL} and {@code 1 +2}. */
  private String labelOf(Expr value, Token first) {
    if (value instanceof Expr.Constant constant) {
      if (constant.value() instanceof LiteralValue.Text text) {
        return text.value();
      } else if (first.is("NULL")) {
        return "NULL";
      }
    }
    return in.text().source().substring(first.start(), in.peek(-1).end());
  }

  private static String truncated(String label) {
    return label.substring(0, Math.min(label.length(), LABEL_LENGTH_MAX));
  }
}
