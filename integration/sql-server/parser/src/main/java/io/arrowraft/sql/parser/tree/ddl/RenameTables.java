package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/** {@code RENAME TABLE t TO old, new TO t}. The steps are applied in order, and may name views. */
public record RenameTables(List<Step> steps) implements DdlStatement {
  public RenameTables {
    steps = List.copyOf(steps);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitRenameTables(this);
  }

  /** {@code from TO to}. */
  public record Step(QualifiedName from, QualifiedName to) {}
}
