package io.arrowraft.sql.execute.route;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.expression.correlation.FirstOccurrence;
import io.arrowraft.sql.expression.correlation.PerRowValue;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.SessionCall;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * The properties of a plan's tables that restrict its routes.
 *
 * @param current the tables that are read at the statement's timestamp
 * @param unlocked those of them that are read without locks
 * @param scanned the rows of the table of each scan; empty if the query has other sources of rows
 * @param locks whether the query locks rows
 * @param perRow whether a subquery runs for each row
 * @param usesSession whether the query has a {@link SessionCall}
 * @param distinctRecursion whether a recursive query removes duplicates
 */
record PlanSources(
    List<TableName> current,
    List<TableName> unlocked,
    List<KeyRange> scanned,
    boolean locks,
    boolean perRow,
    boolean usesSession,
    boolean distinctRecursion) {
  static PlanSources of(LogicalPlan plan) {
    List<LogicalPlan> leaves = new ArrayList<>();
    collect(plan, leaves);
    List<SqlTable> tables = new ArrayList<>();
    for (LogicalPlan leaf : leaves) {
      if (leaf instanceof DataSourceV2Relation relation
          && relation.table() instanceof SqlTable table) {
        tables.add(table);
      }
    }
    List<KeyRange> scanned =
        tables.stream()
            .filter(table -> table.timestamp().isEmpty())
            .map(table -> TableKeys.tableRange(table.tableSchema().tableId()))
            .toList();
    List<Expression> expressions = PlanTrees.expressions(plan);
    return new PlanSources(
        currentOf(tables.stream()),
        currentOf(tables.stream().filter(table -> table.lock().isEmpty())),
        scanned.size() == leaves.size() ? scanned : List.of(),
        tables.stream().anyMatch(table -> table.lock().isPresent()),
        expressions.stream().anyMatch(PerRowValue.class::isInstance),
        expressions.stream().anyMatch(SessionCall.class::isInstance),
        expressions.stream().anyMatch(FirstOccurrence.class::isInstance));
  }

  private static List<TableName> currentOf(Stream<SqlTable> tables) {
    return tables
        .filter(table -> table.timestamp().isEmpty())
        .map(table -> table.tableSchema().tableName())
        .distinct()
        .toList();
  }

  private static void collect(LogicalPlan node, List<LogicalPlan> leaves) {
    if (node.children().isEmpty()) {
      leaves.add(node);
    }
    Trees.list(node.children()).forEach(child -> collect(child, leaves));
    Trees.list(node.subqueries()).forEach(subquery -> collect(subquery, leaves));
  }

  /** Returns why only the server can run the query, or null if other routes can. */
  String localOnly() {
    if (locks) {
      return "the query locks rows";
    } else if (perRow) {
      return "a subquery runs for each row";
    } else if (usesSession) {
      return "the query uses the session's variables or locks";
    } else if (distinctRecursion) {
      return "a recursive query removes duplicates";
    }
    return null;
  }

  /** Returns why Spark, which sees only committed rows, cannot run the query, or null if it can. */
  String notOnSpark(StatementContext context) {
    for (int i = 0; i < current.size(); i++) {
      if (context.hasWritten(current.get(i))) {
        return "the transaction has written to " + current.get(i);
      }
    }
    return null;
  }
}
