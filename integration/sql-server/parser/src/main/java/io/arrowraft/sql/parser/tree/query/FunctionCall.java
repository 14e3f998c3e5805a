package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** A call that can be an aggregate, and that an {@code OVER} clause can follow. */
public sealed interface FunctionCall extends Expr permits Expr.Call, GroupConcat {
  /** Returns the name of the function in lower case. */
  String name();

  List<Expr> arguments();

  /** Returns whether {@code DISTINCT} precedes the arguments. */
  boolean distinct();
}
