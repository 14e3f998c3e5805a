package io.arrowraft.spark.planner.ddl;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.types.DataTypes;

/** Builds the query of a view that Spark can list, describe and drop, but must not read. */
public final class FailingQuery {
  private FailingQuery() {}

  /** Returns a query that fails whichever of its columns are read. */
  public static String of(String message, List<String> columns) {
    String failure = "raise_error(" + Literal.create(message, DataTypes.StringType).sql() + ")";
    return columns.stream()
        .map(name -> failure + " AS " + QuotingUtils.quoteIdentifier(name))
        .collect(Collectors.joining(", ", "SELECT ", " WHERE " + failure + " IS NULL"));
  }
}
