package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/**
 * {@code ANALYZE TABLE t, u}, or {@code ANALYZE TABLE t COMPUTE STATISTICS FOR COLUMNS a, b}.
 *
 * @param computeStatistics whether the statement has {@code COMPUTE STATISTICS}, and thus no result
 * @param columns the columns of {@link Target#LISTED_COLUMNS} and {@link Target#HISTOGRAMS}
 */
public record AnalyzeTables(
    List<QualifiedName> names, boolean computeStatistics, Target target, List<String> columns)
    implements DdlStatement {
  public AnalyzeTables {
    names = List.copyOf(names);
    columns = List.copyOf(columns);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitAnalyzeTables(this);
  }

  /** The scope of the analysis. */
  public enum Target {
    /** The server chooses the columns. */
    DEFAULT_COLUMNS,
    /** {@code FOR ALL COLUMNS}. */
    ALL_COLUMNS,
    /** {@code FOR COLUMNS a, b}. */
    LISTED_COLUMNS,
    /** {@code NOSCAN}. */
    NO_SCAN,
    /** {@code UPDATE HISTOGRAM ON a, b} or {@code DROP HISTOGRAM ON a, b}. */
    HISTOGRAMS
  }
}
