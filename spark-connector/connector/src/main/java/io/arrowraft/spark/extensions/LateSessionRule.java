package io.arrowraft.spark.extensions;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.spark.planner.scan.TimestampedScan;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.AbstractPartialFunction;

/**
 * Assigns one read timestamp to all scans of a query in a session that started without {@link
 * ReadTimestampRule}. This happens if the jar was added later ({@code ADD JAR} or a Spark Connect
 * artifact), or if extensions are not loaded from the class path.
 *
 * <p>Such a session only accepts rules at the end of its optimizer. At that point each scan has a
 * separate timestamp that has not been used for reading, so the timestamps can still be unified.
 */
final class LateSessionRule extends Rule<LogicalPlan> {

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    List<QueryTimestamp> first = new ArrayList<>();
    for (TimestampedScan scan :
        CollectionConverters.asJava(plan.collectWithSubqueries(new Scans()))) {
      QueryTimestamp timestamp = scan.timestamp();
      if (!timestamp.isUserSpecified()) {
        first.stream()
            .filter(each -> each.cluster().isSameAs(timestamp.cluster()))
            .findFirst()
            .ifPresentOrElse(each -> share(scan, each), () -> first.add(timestamp));
      }
    }
    return plan;
  }

  private static void share(TimestampedScan scan, QueryTimestamp timestamp) {
    if (scan.timestamp().isSameAs(timestamp)) {
      return;
    }
    scan.timestamp().share(timestamp);
    if (scan instanceof TikvScan table) {
      requireUnchanged(table.schema(), timestamp);
    }
  }

  private static void requireUnchanged(TableSchema planned, QueryTimestamp timestamp) {
    if (!timestamp.cluster().schemaAt(planned.tableName(), timestamp.value()).equals(planned)) {
      throw TikvException.of(
          TikvException.Code.INVALID_TIMESTAMP,
          "Table "
              + planned.tableName()
              + " was altered while the query was being planned. Run the query again.");
    }
  }

  private static final class Scans extends AbstractPartialFunction<LogicalPlan, TimestampedScan> {
    @Override
    public boolean isDefinedAt(LogicalPlan plan) {
      return plan instanceof DataSourceV2ScanRelation relation
          && relation.scan() instanceof TimestampedScan;
    }

    @Override
    public <A1 extends LogicalPlan, B1> B1 applyOrElse(A1 plan, scala.Function1<A1, B1> otherwise) {
      if (!isDefinedAt(plan)) {
        return otherwise.apply(plan);
      }
      LogicalPlan relation = plan;
      @SuppressWarnings(
          "unchecked") // B1 is a supertype of TimestampedScan by the function's bounds
      B1 scan = (B1) ((DataSourceV2ScanRelation) relation).scan();
      return scan;
    }
  }
}
