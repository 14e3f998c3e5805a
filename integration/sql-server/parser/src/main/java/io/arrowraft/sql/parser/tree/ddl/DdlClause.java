package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;

/** A part of a statement that occurs in a list, in which its kind may be missing or repeated. */
public sealed interface DdlClause
    permits AlterAction, ColumnAttribute, IndexOption, SchemaOption, TableElement {
  /** Returns the clauses of one kind, in order. */
  static <T extends DdlClause> List<T> all(List<? extends DdlClause> clauses, Class<T> kind) {
    return clauses.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the last clause of a kind, which takes effect in {@code COMMENT 'a' COMMENT 'b'}. */
  static <T extends DdlClause> Optional<T> last(List<? extends DdlClause> clauses, Class<T> kind) {
    return all(clauses, kind).stream().reduce((earlier, later) -> later);
  }

  /** Returns whether there is a clause of a kind. */
  static boolean contains(List<? extends DdlClause> clauses, Class<? extends DdlClause> kind) {
    return clauses.stream().anyMatch(kind::isInstance);
  }
}
