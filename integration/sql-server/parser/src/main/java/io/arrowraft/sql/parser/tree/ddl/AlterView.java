package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.Optional;

/**
 * {@code ALTER VIEW v AS SELECT 1}, or {@code ALTER VIEW v SET TBLPROPERTIES ('team' = 'a')}.
 *
 * @param query empty if the view keeps its query
 */
public record AlterView(QualifiedName name, ViewClauses clauses, Optional<SqlText> query)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitAlterView(this);
  }
}
