package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * An {@code INSERT} or {@code REPLACE}. {@code INSERT t SET a = 1} is {@code INSERT t (a) VALUES
 * (1)}.
 *
 * @param partitions the names in {@code PARTITION (p0, p1)}
 * @param columns empty for all columns
 * @param updates the assignments of {@code ON DUPLICATE KEY UPDATE}
 */
public record InsertStatement(
    Verb verb,
    QualifiedName table,
    List<String> partitions,
    List<String> columns,
    Source source,
    List<ColumnAssignment> updates)
    implements DataStatement {
  public InsertStatement {
    partitions = List.copyOf(partitions);
    columns = List.copyOf(columns);
    updates = List.copyOf(updates);
  }

  /** The first keywords. */
  public enum Verb {
    INSERT,
    INSERT_IGNORE,
    REPLACE
  }

  /** The new rows. */
  public sealed interface Source {}

  /** {@code VALUES (1, 2), (3, 4) [AS alias]}. */
  public record ListedRows(List<RowConstructor> rows, Optional<RowAlias> alias) implements Source {
    public ListedRows {
      rows = List.copyOf(rows);
    }
  }

  /** The query of {@code INSERT ... SELECT}. */
  public record SelectedRows(Query query) implements Source {}

  /** {@code AS name [(columns)]}, by which the updates refer to the proposed row. */
  public record RowAlias(String name, List<String> columns) {
    public RowAlias {
      columns = List.copyOf(columns);
    }
  }

  public boolean ignore() {
    return verb == Verb.INSERT_IGNORE;
  }
}
