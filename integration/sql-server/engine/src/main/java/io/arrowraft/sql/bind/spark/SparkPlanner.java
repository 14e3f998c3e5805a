package io.arrowraft.sql.bind.spark;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.StatementPlanner;
import io.arrowraft.sql.bind.analysis.SparkParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.PlannedStatement;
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
