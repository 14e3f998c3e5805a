package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code WITH [RECURSIVE] definition, ...}. */
public record WithClause(boolean recursive, List<Definition> definitions) {
  public WithClause {
    definitions = List.copyOf(definitions);
  }

  public static final WithClause NONE = new WithClause(/* recursive= */ false, List.of());

  /** A common table expression: {@code name [(columns)] AS (query)}. */
  public record Definition(String name, List<String> columns, Query query) {
    public Definition {
      columns = List.copyOf(columns);
    }
  }

  /** Returns a query with this clause before it. */
  public Query before(Query body) {
    return definitions.isEmpty() ? body : new Query.With(this, body);
  }
}
