package io.arrowraft.spark;

import io.arrowraft.spark.options.TikvReadOptions;
import org.apache.spark.sql.catalyst.plans.logical.AnalysisHelper$;
import org.apache.spark.sql.catalyst.plans.logical.Command;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;
import scala.runtime.AbstractPartialFunction;

/**
 * Rule that keeps a statement's sources in the past. In a transaction Spark 4.2 loads the tables of
 * a Dataset again by their names alone, which would turn {@code VERSION AS OF} and {@code CHANGES}
 * into the rows of now. It would also pass option {@code timestamp} on to other references to the
 * table. It leaves alone a relation that has no name.
 */
final class PastRelationsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan instanceof Command || plan instanceof InsertIntoStatement || plan.isStreaming()
        ? AnalysisHelper$.MODULE$.allowInvokingTransformsInAnalyzer(
            () -> plan.transformDownWithSubqueries(new DropName()))
        : plan;
  }

  private static final class DropName extends AbstractPartialFunction<LogicalPlan, LogicalPlan> {
    @Override
    public boolean isDefinedAt(LogicalPlan plan) {
      return plan instanceof DataSourceV2Relation relation
          && relation.catalog().isDefined()
          && relation.catalog().get().getClass().getName().equals(TikvCatalog.TRANSACTIONAL)
          && (!(relation.table() instanceof TikvTable table)
              || table.isOfThePast()
              || relation.options().containsKey(TikvReadOptions.TIMESTAMP));
    }

    @Override
    public <A1 extends LogicalPlan, B1> B1 applyOrElse(A1 plan, scala.Function1<A1, B1> otherwise) {
      if (!isDefinedAt(plan)) {
        return otherwise.apply(plan);
      }
      DataSourceV2Relation named = (DataSourceV2Relation) (LogicalPlan) plan;
      @SuppressWarnings("unchecked") // B1 is a supertype of LogicalPlan by PartialFunction's bounds
      B1 result =
          (B1)
              named.copy(
                  named.table(),
                  named.output(),
                  Option.empty(),
                  Option.empty(),
                  named.options(),
                  named.timeTravelSpec());
      return result;
    }
  }
}
