package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names that a query inherits from the queries around it.
 *
 * @param outer the block in whose expression the query is located, or null
 * @param tables the visible {@code WITH} queries, innermost last
 */
record Scope(QueryBlock outer, List<CommonTable> tables) {
  static final Scope EMPTY = new Scope(null, List.of());

  Scope with(CommonTable table) {
    return new Scope(outer, Stream.concat(tables.stream(), Stream.of(table)).toList());
  }

  Optional<CommonTable> table(QualifiedName name) {
    if (name.qualifier().isPresent()) {
      return Optional.empty();
    }
    return tables.stream()
        .filter(table -> table.name().equalsIgnoreCase(name.last()))
        .reduce((hidden, inner) -> inner);
  }
}
