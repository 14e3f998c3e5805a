package io.arrowraft.sql.result;

import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;

/** The result of a query. The statement keeps running until its stream is closed. */
public record QueryResult(List<ResultColumn> columns, RowStream rows) implements StatementResult {
  /** Returns a result whose rows are already in memory. */
  public static QueryResult of(List<ResultColumn> columns, List<? extends InternalRow> rows) {
    return new QueryResult(columns, RowStream.of(rows));
  }
}
