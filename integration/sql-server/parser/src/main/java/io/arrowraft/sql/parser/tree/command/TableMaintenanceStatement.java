package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/**
 * {@code CHECK TABLE orders}, {@code OPTIMIZE TABLE} or {@code REPAIR TABLE}. Options for MyISAM,
 * such as {@code QUICK}, are not retained.
 */
public record TableMaintenanceStatement(Operation operation, List<QualifiedName> tables)
    implements CommandStatement {
  public TableMaintenanceStatement {
    tables = List.copyOf(tables);
  }

  /** The first word of the statement. */
  public enum Operation {
    CHECK,
    OPTIMIZE,
    REPAIR
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitTableMaintenance(this);
  }
}
