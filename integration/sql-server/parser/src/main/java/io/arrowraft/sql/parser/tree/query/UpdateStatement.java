package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code UPDATE [IGNORE] tables SET assignments WHERE ...}, of one table or of a join. */
public record UpdateStatement(
    boolean ignore, SearchClauses search, List<ColumnAssignment> assignments)
    implements DataStatement {
  public UpdateStatement {
    assignments = List.copyOf(assignments);
  }
}
