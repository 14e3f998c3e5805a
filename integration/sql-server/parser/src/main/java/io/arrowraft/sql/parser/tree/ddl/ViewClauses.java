package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;

/**
 * The clauses that {@code CREATE VIEW} and {@code ALTER VIEW} have in common.
 *
 * @param columns empty if the query names the columns
 * @param options the comment and the properties
 */
public record ViewClauses(
    List<ViewColumn> columns,
    List<SchemaOption> options,
    Optional<Security> security,
    Optional<SchemaMode> schemaMode) {
  public ViewClauses {
    columns = List.copyOf(columns);
    options = List.copyOf(options);
  }

  /** {@code n COMMENT 'text'}. */
  public record ViewColumn(String name, Optional<String> comment) {}

  /** {@code SQL SECURITY}: the account whose privileges apply to the query. */
  public enum Security {
    DEFINER,
    INVOKER
  }

  /** {@code WITH SCHEMA}: how Spark adapts the view to changes of its tables. */
  public enum SchemaMode {
    BINDING,
    COMPENSATION,
    TYPE_EVOLUTION,
    EVOLUTION
  }
}
