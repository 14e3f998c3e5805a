package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** A table reference. */
public sealed interface From {
  /**
   * A table, a view or a {@code WITH} query.
   *
   * @param alias the last part of the name if none is given
   * @param version the operand of {@code VERSION AS OF}, or null
   * @param time the operand of {@code TIMESTAMP AS OF}, or null
   */
  record Table(List<String> name, String alias, String version, Expr time) implements From {}

  record Derived(Query query, String alias, List<String> columns, boolean lateral)
      implements From {}

  /** A table function of Spark, such as {@code range(10)}. */
  record Generated(Expr.Call call, String alias, List<String> columns) implements From {}

  enum JoinKind {
    INNER,
    LEFT,
    RIGHT
  }

  /** A join. At most one of {@code on}, {@code using} and {@code natural} is given. */
  record Join(JoinKind kind, From left, From right, Expr on, List<String> using, boolean natural)
      implements From {}
}
