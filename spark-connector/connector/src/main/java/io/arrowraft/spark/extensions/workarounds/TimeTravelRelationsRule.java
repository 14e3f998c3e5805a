package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.options.ConnectorOption;
import org.apache.spark.sql.catalyst.plans.logical.AnalysisHelper$;
import org.apache.spark.sql.catalyst.plans.logical.Command;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;
import scala.runtime.AbstractPartialFunction;

/**
 * Preserves time travel on the source relations of a statement. In a transaction, Spark 4.2 reloads
 * the tables of a Dataset by name only, which would make {@code VERSION AS OF} and {@code CHANGES}
 * read the current rows. It would also apply the {@code timestamp} option to other references to
 * the table. Spark does not reload a relation without a name, so this rule removes the name.
 *
 * <p>Affects Spark 4.2; Spark 4.1 has no transactions. No Spark ticket is known.
 */
public final class TimeTravelRelationsRule extends Rule<LogicalPlan> {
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
          && relation.catalog().get().getClass().getName().equals(ConnectorCatalog.TRANSACTIONAL)
          && (!(relation.table() instanceof TikvTable table)
              || table.usesTimeTravel()
              || ConnectorOption.TIMESTAMP.isSet(relation.options()));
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
