package io.arrowraft.sql.optimize.dml;

import io.arrowraft.sql.optimize.PlannedStatement;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.SparkParser;
import io.arrowraft.sql.optimize.StatementPlanner;
import io.arrowraft.sql.parser.text.SqlText;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;

/** Plans the queries and DML of Spark's dialect. Thread-safe. */
public final class SparkPlanner implements StatementPlanner {
  @Override
  public PlannedStatement plan(SqlText statement, Planning planning) {
    SparkParser parser = planning.sparkParser(statement);
    if (!statement.isWrite()) {
      return planning.query(parser.query());
    }
    LogicalPlan parsed = parser.statement();
    return parsed instanceof UnresolvedWith with
        ? new SparkDmlBinder(planning, Optional.of(with)).bind(with.child())
        : new SparkDmlBinder(planning, Optional.empty()).bind(parsed);
  }
}
