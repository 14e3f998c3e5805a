package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Parses query expressions and their clauses. */
final class QueryParser {
  private static final Set<String> STARTS = Set.of("SELECT", "WITH", "TABLE");
  private static final Set<String> CONTINUATIONS =
      Set.of(")", "UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT");
  private static final String[] MODIFIERS = {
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
    "SQL_CALC_FOUND_ROWS"
  };
  private static final int LABEL_LENGTH_MAX = 255;
  private static final int COUNT_DIGITS_MAX = 20;

  private final String source;
  private final TokenCursor in;
  private final ExpressionParser values;
  private final FromParser tables;
  private boolean allowsInto;

  /** The variables of {@code INTO}, or null. */
  private List<String> targets;

  QueryParser(TokenCursor in) {
    this.source = in.text().source();
    this.in = in;
    this.values = new ExpressionParser(in, this);
    this.tables = new FromParser(in, this, values);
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

  /** Accepts one {@code INTO} clause outside parentheses. */
  void allowInto() {
    allowsInto = true;
  }

  List<String> targets() {
    return targets;
  }

  private void into() {
    if (allowsInto && in.accept("INTO")) {
      if (in.at("OUTFILE") || in.at("DUMPFILE")) {
        throw SqlError.DISABLED_BY_SETTING.exception(
            "The server does not write files. Save the result in the client.");
      }
      targets = in.commaSeparated(in::userVariable);
      allowsInto = false;
    }
  }

  Query query() {
    return with().apply(queryWithoutWith());
  }

  /** Parses an optional {@code WITH} clause, and returns the function that applies it. */
  UnaryOperator<Query> with() {
    if (!in.accept("WITH")) {
      return body -> body;
    }
    boolean recursive = in.accept("RECURSIVE");
    List<Query.CommonTable> definitions =
        in.commaSeparated(
            () -> {
              String name = Keywords.name(in);
              List<String> columns = Keywords.names(in);
              in.expect("AS");
              return new Query.CommonTable(name, columns, subquery());
            });
    return body -> new Query.With(recursive, definitions, body);
  }

  Query queryWithoutWith() {
    Query body = setOperation(() -> setOperation(this::primary, "INTERSECT"), "UNION", "EXCEPT");
    List<Query.Order> order = order();
    Query.Tail tail = limit(order, /* withOffset= */ true);
    into();
    List<Query.Lock> locks = locks();
    into();
    if (order.isEmpty() && !tail.isLimited()) {
      return locked(body, locks);
    }
    // Parentheses around a query block without an order or a limit have no effect.
    return locked(
        body instanceof Query.Select select
                && select.tail().order().isEmpty()
                && !select.tail().isLimited()
            ? select.withTail(
                new Query.Tail(order, tail.offset(), tail.limit(), select.tail().locks()))
            : new Query.Ordered(body, tail),
        locks);
  }

  /** Adds locking clauses to the last query block. */
  private Query locked(Query query, List<Query.Lock> locks) {
    if (locks.isEmpty()) {
      return query;
    } else if (query instanceof Query.Select select) {
      Query.Tail own = select.tail();
      return select.withTail(
          new Query.Tail(
              own.order(),
              own.offset(),
              own.limit(),
              Stream.concat(own.locks().stream(), locks.stream()).toList()));
    } else if (query instanceof Query.Ordered ordered) {
      return new Query.Ordered(locked(ordered.input(), locks), ordered.tail());
    } else if (query instanceof Query.SetOperation set) {
      List<Query> operands = new ArrayList<>(set.operands());
      operands.add(locked(operands.remove(operands.size() - 1), locks));
      return new Query.SetOperation(set.operator(), set.all(), operands);
    }
    throw in.error("a locking clause must follow a SELECT");
  }

  private Query setOperation(Supplier<Query> operand, String... keywords) {
    Query left = operand.get();
    List<Query> chain = null;
    for (String keyword; !(keyword = in.acceptAny(keywords)).isEmpty(); ) {
      Query.SetOperator operator = Query.SetOperator.valueOf(keyword);
      boolean all = in.acceptAny("ALL", "DISTINCT").equals("ALL");
      if (!(chain != null
          && left instanceof Query.SetOperation last
          && last.operator() == operator
          && last.all() == all)) {
        chain = new ArrayList<>(List.of(left));
        left = new Query.SetOperation(operator, all, Collections.unmodifiableList(chain));
      }
      chain.add(operand.get());
    }
    return left;
  }

  private Query primary() {
    if (in.at("(")) {
      return subquery();
    } else if (in.accept("TABLE")) {
      List<String> name = Keywords.qualifiedName(in);
      return Query.Select.all(
          new From.Table(name, name.get(name.size() - 1), null, null), null, Query.Tail.NONE);
    } else if (in.accept("VALUES")) {
      return new Query.Values(in.commaSeparated(this::row));
    } else if (!in.accept("SELECT")) {
      throw in.error("expected a query");
    }
    return select();
  }

  private List<Expr> row() {
    in.expect("ROW", "(");
    List<Expr> row = values.expressions();
    in.expect(")");
    return row;
  }

  Query select() {
    Set<String> modifiers = new HashSet<>();
    for (String modifier; !(modifier = in.acceptAny(MODIFIERS)).isEmpty(); ) {
      modifiers.add(modifier);
    }
    List<Query.Item> items = in.commaSeparated(this::item);
    into();
    From from = !in.accept("FROM") || in.accept("DUAL") ? null : tables.references();
    Expr where = condition("WHERE");
    List<Expr> groups = in.accept("GROUP", "BY") ? values.expressions() : List.of();
    boolean rollup = !groups.isEmpty() && in.accept("WITH", "ROLLUP");
    return new Query.Select(
        modifiers.contains("DISTINCT") || modifiers.contains("DISTINCTROW"),
        modifiers.contains("SQL_CALC_FOUND_ROWS"),
        items,
        from,
        where,
        groups,
        rollup,
        condition("HAVING"),
        windows(),
        Query.Tail.NONE);
  }

  /** Parses an optional clause that consists of a keyword and a condition. */
  Expr condition(String keyword) {
    return in.accept(keyword) ? values.expression() : null;
  }

  private Query.Item item() {
    int names = 0;
    while (in.peek(2 * names).isName() && in.peek(2 * names + 1).is(".")) {
      names++;
    }
    if (in.peek(2 * names).is("*")) {
      int start = in.peek().start();
      List<String> qualifier = names == 0 ? List.of() : in.qualifiedName();
      in.accept(".");
      return new Query.Star(qualifier, start, in.next().end());
    }
    Token first = in.peek();
    Expr value = values.expression();
    if (in.accept("AS") || Keywords.isName(in.peek()) || in.peek().kind() == Kind.STRING) {
      return new Query.Value(
          value, in.peek().kind() == Kind.STRING ? in.string() : Keywords.name(in), true);
    } else if (value instanceof Expr.Name name) {
      return new Query.Value(value, name.last(), false);
    }
    String label =
        value instanceof Expr.Constant constant
                && constant.value() instanceof LiteralValue.Text text
            ? text.value()
            : first.is("NULL") && value instanceof Expr.Constant
                ? "NULL"
                : source.substring(first.start(), in.peek(-1).end());
    return new Query.Value(
        value, label.substring(0, Math.min(label.length(), LABEL_LENGTH_MAX)), false);
  }

  private Map<String, Expr.Window> windows() {
    Map<String, Expr.Window> windows = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (boolean more = in.accept("WINDOW"); more; more = in.accept(",")) {
      String name = Keywords.name(in);
      in.expect("AS");
      if (windows.put(name, window()) != null) {
        throw SqlError.INVALID_WINDOW.exception("Window '%s' is defined twice.", name);
      }
    }
    return windows;
  }

  /** Parses the name of a window, or a definition in parentheses. */
  Expr.Window window() {
    if (!in.accept("(")) {
      return new Expr.Window(Keywords.name(in), List.of(), List.of(), null);
    }
    String base = Keywords.isName(in.peek()) ? in.identifier() : null;
    List<Expr> partition = in.accept("PARTITION", "BY") ? values.expressions() : List.of();
    List<Query.Order> order = order();
    String unit = in.acceptAny("ROWS", "RANGE");
    Expr.Frame frame = null;
    if (!unit.isEmpty()) {
      boolean between = in.accept("BETWEEN");
      Expr.Bound start = bound();
      if (between) {
        in.expect("AND");
      }
      frame =
          new Expr.Frame(unit.equals("ROWS"), start, between ? bound() : new Expr.Bound(0, null));
    }
    in.expect(")");
    return new Expr.Window(base, partition, order, frame);
  }

  private Expr.Bound bound() {
    if (in.accept("CURRENT", "ROW")) {
      return new Expr.Bound(0, null);
    }
    Expr distance = in.accept("UNBOUNDED") ? null : values.arithmetic();
    return new Expr.Bound(
        in.expectAny("PRECEDING", "FOLLOWING").equals("PRECEDING") ? -1 : 1, distance);
  }

  /** Parses an optional {@code ORDER BY}. */
  List<Query.Order> order() {
    return in.accept("ORDER", "BY")
        ? in.commaSeparated(
            () -> new Query.Order(values.expression(), !in.acceptAny("ASC", "DESC").equals("DESC")))
        : List.of();
  }

  /** Parses an optional {@code LIMIT}. Clients mean "all rows" by a huge count. */
  Query.Tail limit(List<Query.Order> order, boolean withOffset) {
    if (!in.accept("LIMIT")) {
      return new Query.Tail(order, 0, Query.Tail.UNLIMITED, List.of());
    }
    int count = count();
    int offset = 0;
    if (withOffset && in.accept(",")) {
      offset = count;
      count = count();
    } else if (withOffset && in.accept("OFFSET")) {
      offset = count();
    }
    return new Query.Tail(
        order,
        offset,
        (long) count + offset < Integer.MAX_VALUE ? count : Query.Tail.UNLIMITED,
        List.of());
  }

  private int count() {
    String digits = in.peek().text();
    if (in.peek().kind() != Kind.NUMBER
        || digits.length() > COUNT_DIGITS_MAX
        || !digits.chars().allMatch(Character::isDigit)) {
      throw in.error("expected a number of rows");
    }
    in.next();
    return new BigInteger(digits).min(BigInteger.valueOf(Integer.MAX_VALUE)).intValue();
  }

  /** There are no shared locks, so {@code FOR SHARE} means {@code FOR UPDATE}. */
  private List<Query.Lock> locks() {
    List<Query.Lock> locks = new ArrayList<>();
    while (in.accept("FOR", "UPDATE")
        || in.accept("FOR", "SHARE")
        || in.accept("LOCK", "IN", "SHARE", "MODE")) {
      List<String> names =
          in.accept("OF")
              ? in.commaSeparated(() -> new Expr.Name(in.qualifiedName()).last())
              : List.of();
      boolean skipLocked = in.accept("SKIP", "LOCKED");
      locks.add(new Query.Lock(names, skipLocked, skipLocked ? null : timeout()));
    }
    return locks;
  }

  private Duration timeout() {
    if (in.accept("NOWAIT")) {
      return Duration.ZERO;
    }
    return in.accept("WAIT") ? Duration.ofSeconds(in.waitSeconds()) : null;
  }
}
