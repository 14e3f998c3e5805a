package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * A query.
 *
 * @param into the variables of {@code SELECT ... INTO @a, @b}; empty if the client receives the
 *     rows
 */
public record SelectStatement(Query query, List<String> into) implements DataStatement {
  public SelectStatement {
    into = List.copyOf(into);
  }
}
