package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.JoinCriteria;
import io.arrowraft.sql.parser.tree.query.Query;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses table references. A comma binds less tightly than {@code JOIN}. */
final class FromParser {
  private static final Set<String> JOINS =
      Set.of("JOIN", "INNER", "CROSS", "STRAIGHT_JOIN", "LEFT", "RIGHT", "NATURAL");

  private final TokenCursor in;
  private final QueryParser queries;
  private final ExpressionParser values;

  FromParser(TokenCursor in, QueryParser queries, ExpressionParser values) {
    this.in = in;
    this.queries = queries;
    this.values = values;
  }

  From references() {
    From left = reference();
    while (in.accept(",")) {
      // A LATERAL table can refer to the tables before the comma.
      left = in.at("LATERAL") ? joins(cross(left, factor())) : cross(left, reference());
    }
    return left;
  }

  private static From cross(From left, From right) {
    return new From.Join(From.JoinKind.INNER, left, right, new JoinCriteria.None());
  }

  private From reference() {
    return joins(factor());
  }

  private From joins(From first) {
    From left = first;
    while (JOINS.contains(in.peek().keyword())) {
      left = join(left);
    }
    return left;
  }

  /**
   * A condition belongs to the nearest join that has none, as in {@code a JOIN b JOIN c ON x ON y}.
   */
  private From join(From left) {
    boolean natural = in.accept("NATURAL");
    String side = in.acceptAny("LEFT", "RIGHT");
    From.JoinKind kind = side.isEmpty() ? From.JoinKind.INNER : From.JoinKind.valueOf(side);
    if (side.isEmpty()) {
      in.acceptAny("INNER", "CROSS");
    } else {
      in.accept("OUTER");
    }
    in.expectAny("JOIN", "STRAIGHT_JOIN");
    From first = factor();
    if (natural) {
      return new From.Join(kind, left, first, new JoinCriteria.Natural());
    }
    From right = joins(first);
    if (in.at("ON") && !in.peek(1).is("DUPLICATE") && in.accept("ON")) {
      return new From.Join(kind, left, right, new JoinCriteria.On(values.expression()));
    } else if (in.peek(1).is("(") && in.accept("USING")) {
      return new From.Join(kind, left, right, new JoinCriteria.Using(Keywords.names(in)));
    } else if (kind != From.JoinKind.INNER) {
      throw in.error("an outer join needs ON or USING");
    }
    return crossFirst(left, first, right);
  }

  /** Joins {@code left} with the first table of {@code right}, whose conditions may refer to it. */
  @SuppressWarnings("ReferenceEquality") // A table may occur twice.
  private static From crossFirst(From left, From first, From right) {
    return right != first && right instanceof From.Join join
        ? new From.Join(
            join.kind(), crossFirst(left, first, join.left()), join.right(), join.criteria())
        : cross(left, right);
  }

  private From factor() {
    boolean lateral = in.accept("LATERAL");
    if (lateral || queries.startsSubquery(0)) {
      Query query = queries.subquery();
      String alias = requiredAlias();
      return new From.Derived(query, alias, Keywords.names(in), lateral);
    } else if (in.accept("(")) {
      From nested = references();
      in.expect(")");
      return nested;
    } else if (in.accept("JSON_TABLE")) {
      in.parenthesized();
      return new From.JsonTable(requiredAlias());
    } else if (in.peek().isName() && in.peek(1).is("(")) {
      String name = in.identifier();
      return new From.TableFunction(
          name, values.possiblyEmptyList(), alias().orElse(name), Keywords.names(in));
    }
    return table();
  }

  QualifiedName tableName() {
    return new QualifiedName(Keywords.qualifiedName(in));
  }

  /** Parses an optional {@code PARTITION (p0, p1)}. */
  List<String> partitions() {
    return in.peek(1).is("(") && in.accept("PARTITION") ? Keywords.names(in) : List.of();
  }

  private From table() {
    QualifiedName name = tableName();
    List<String> partitions = partitions();
    String version = null;
    Expr time = null;
    if (in.accept("VERSION", "AS", "OF") || in.accept("FOR", "VERSION", "AS", "OF")) {
      version = in.peek().kind() == Kind.STRING ? in.string() : Long.toString(in.integer());
    } else if (in.accept("TIMESTAMP", "AS", "OF") || in.accept("FOR", "TIMESTAMP", "AS", "OF")) {
      time = values.arithmetic();
    }
    From table = new From.Table(name, alias().orElse(name.last()), partitions, version, time);
    skipIndexHints();
    return table;
  }

  private String requiredAlias() {
    return alias()
        .orElseThrow(
            () -> SqlError.ALIAS_REQUIRED.exception("Every derived table must have its own alias"));
  }

  private Optional<String> alias() {
    if (in.at("FULL", "OUTER")) {
      throw in.error("MySQL has no full outer join; combine a left and a right join with UNION");
    }
    return in.accept("AS") || Keywords.isName(in.peek())
        ? Optional.of(Keywords.name(in))
        : Optional.empty();
  }

  /** Skips {@code USE INDEX (...)} and its variants, which never change a result. */
  private void skipIndexHints() {
    while (!in.acceptAny("USE", "FORCE", "IGNORE").isEmpty()) {
      in.expectAny("INDEX", "KEY");
      if (in.accept("FOR") && !in.expectAny("JOIN", "ORDER", "GROUP").equals("JOIN")) {
        in.expect("BY");
      }
      in.parenthesized();
    }
  }
}
