package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.tree.Statement;
import java.util.List;

/** A statement that needs a plan. */
public sealed interface DataStatement extends Statement {
  /**
   * A query.
   *
   * @param into the variables of {@code INTO}; an empty list for {@code DO}, and otherwise null
   */
  record Read(Query query, List<String> into) implements DataStatement {}

  record Assignment(Expr.Name column, Expr value) {}

  /**
   * An {@code INSERT} or {@code REPLACE}, which has either rows or a query.
   *
   * @param columns empty for all columns
   * @param rowAlias the name of the proposed row in {@code updates}, or null
   * @param updates the assignments of {@code ON DUPLICATE KEY UPDATE}
   */
  record Insert(
      boolean replace,
      boolean ignore,
      List<String> table,
      List<String> columns,
      List<List<Expr>> rows,
      Query query,
      String rowAlias,
      List<String> columnAliases,
      List<Assignment> updates)
      implements DataStatement {}

  /**
   * An {@code UPDATE} or {@code DELETE}.
   *
   * @param rows selects all columns of the rows to change, possibly within a {@code WITH}
   * @param deleted the tables or aliases that a multi-table {@code DELETE} lists
   * @param assignments empty for a {@code DELETE}
   */
  record Change(
      boolean ignore, Query rows, List<List<String>> deleted, List<Assignment> assignments)
      implements DataStatement {}
}
