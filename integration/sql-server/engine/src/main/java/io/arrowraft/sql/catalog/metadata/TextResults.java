package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/** Builds results whose columns are all strings. */
public final class TextResults {
  private TextResults() {}

  /** Returns a result. Its values may be null. */
  public static QueryResult of(List<String> columns, List<List<String>> rows) {
    return QueryResult.of(
        columns.stream().map(name -> ResultColumn.of(name, DataTypes.StringType)).toList(),
        rows.stream()
            .map(row -> new GenericInternalRow(row.stream().map(UTF8String::fromString).toArray()))
            .toList());
  }
}
