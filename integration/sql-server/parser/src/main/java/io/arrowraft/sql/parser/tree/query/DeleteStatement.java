package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/**
 * {@code DELETE [IGNORE] [targets] FROM tables WHERE ...}.
 *
 * @param targets the {@code a} of {@code DELETE a FROM a JOIN b} or {@code DELETE FROM a USING a
 *     JOIN b}; empty for the single-table form
 */
public record DeleteStatement(boolean ignore, List<QualifiedName> targets, SearchClauses search)
    implements DataStatement {
  public DeleteStatement {
    targets = List.copyOf(targets);
  }
}
