package io.arrowraft.sql.bind.spark;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.dml.ChangePlanner;
import io.arrowraft.sql.bind.dml.ChangedTable;
import io.arrowraft.sql.bind.dml.InsertPlanner;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.plan.WritePlan.Values;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedInlineTable;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.Assignment;
import org.apache.spark.sql.catalyst.plans.logical.DeleteFromTable;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;
import org.apache.spark.sql.catalyst.plans.logical.UpdateTable;

/**
 * Binds Spark's parsed {@code INSERT INTO}, {@code UPDATE} and {@code DELETE} for the DML planner.
 * Catalyst analyzes only their queries, because its rules for DML need a connector's batch write,
 * which cannot join the session's transaction.
 */
final class SparkDmlBinder {
  private final Planning planning;

  /** The clause before the verb, as in {@code WITH old AS (...) DELETE FROM t WHERE ...}. */
  private final Optional<UnresolvedWith> with;

  SparkDmlBinder(Planning planning, Optional<UnresolvedWith> with) {
    this.planning = planning;
    this.with = with;
  }

  WritePlan bind(LogicalPlan statement) {
    if (statement instanceof InsertIntoStatement insert && isPlainAppend(insert)) {
      return insert(insert);
    } else if (statement instanceof UpdateTable update) {
      Expression condition =
          update.condition().isDefined() ? update.condition().get() : Literal.TrueLiteral();
      return change(
          ChangePlanner.forUpdate(planning), update.table(), list(update.assignments()), condition);
    } else if (statement instanceof DeleteFromTable delete) {
      return change(
          ChangePlanner.forDelete(planning), delete.table(), List.of(), delete.condition());
    } else if (statement instanceof MergeIntoTable) {
      throw SqlError.UNSUPPORTED.exception(
          "MERGE INTO is not supported in the SQL server. Use INSERT ... ON DUPLICATE KEY UPDATE in MySQL's dialect, or a Spark application.");
    }
    throw SqlError.UNSUPPORTED.exception(
        "INSERT with OVERWRITE, REPLACE, PARTITION, BY NAME or WITH SCHEMA EVOLUTION is not supported in the SQL server. Use DELETE and INSERT INTO in a transaction, or a Spark application.");
  }

  private static boolean isPlainAppend(InsertIntoStatement insert) {
    return !insert.overwrite()
        && !insert.byName()
        && !insert.withSchemaEvolution()
        && insert.partitionSpec().isEmpty()
        && insert.replaceCriteriaOpt().isEmpty();
  }

  private WritePlan insert(InsertIntoStatement insert) {
    InsertPlanner planner =
        new InsertPlanner(
            planning,
            nameOf(insert.table()),
            list(insert.userSpecifiedCols()),
            OnDuplicate.FAIL,
            /* ignore= */ false);
    if (insert.query() instanceof UnresolvedInlineTable table) {
      List<Values> rows = list(table.rows()).stream().map(row -> row(planner, list(row))).toList();
      return planner.plan(rows, /* fromQuery= */ false, /* upsert= */ null);
    }
    LogicalPlan source = planning.analyze(withCommonTables(insert.query()));
    SparkColumnValues values = new SparkColumnValues();
    List<ColumnInput> inputs = planner.bindValues(list(source.output()), values::addForColumn);
    // Analyzing the source again would rewrite it a second time.
    QueryPlan query = planning.optimize(values.selectFrom(source));
    return planner.plan(
        List.of(new Values(query, inputs)), /* fromQuery= */ true, /* upsert= */ null);
  }

  private Values row(InsertPlanner planner, List<Expression> row) {
    SparkColumnValues values = new SparkColumnValues();
    List<ColumnInput> inputs = planner.bindValues(row, values::addForColumn);
    return new Values(
        planning.query(withCommonTables(values.selectFrom(new OneRowRelation()))), inputs);
  }

  /** All assignments read the old row, so {@code SET a = b, b = a} swaps the columns. */
  private WritePlan change(
      ChangePlanner planner,
      LogicalPlan table,
      List<Assignment> assignments,
      Expression condition) {
    List<String> name = nameOf(table instanceof SubqueryAlias aliased ? aliased.child() : table);
    rejectCommonTable(name);
    ChangedTable target = planner.addTarget(name);
    if (!(condition instanceof Literal)
        || assignments.stream()
            .map(Assignment::value)
            .anyMatch(SparkColumnValues::mayReadColumns)) {
      planner.requireSelectPrivilege();
    }

    SparkColumnValues values = new SparkColumnValues();
    target.selectKey(column -> values.add(UnresolvedAttribute.quoted(column)));
    String alias =
        table instanceof SubqueryAlias aliased ? aliased.alias() : name.get(name.size() - 1);
    for (Assignment assignment : assignments) {
      int column = assignedColumn(target, alias, (UnresolvedAttribute) assignment.key());
      target.assign(values.addForColumn(target.schema(), column, assignment.value()));
    }

    LogicalPlan rows =
        table instanceof SubqueryAlias
            ? table.mapChildren(unresolved -> target.lockedRows())
            : target.lockedRows();
    LogicalPlan source = withCommonTables(values.selectFrom(new Filter(condition, rows)));
    return planner.plan(planning.query(source), /* ignore= */ false);
  }

  /**
   * Returns the position of {@code a} or {@code alias.a}. A field of a struct cannot be assigned.
   */
  private static int assignedColumn(ChangedTable target, String alias, UnresolvedAttribute name) {
    List<String> parts = list(name.nameParts());
    String columnName = parts.get(parts.size() - 1);
    if (parts.size() > 1 && !parts.get(parts.size() - 2).equalsIgnoreCase(alias)) {
      throw SqlError.UNKNOWN_COLUMN.exception(
          "Unknown column '%s'. Only whole columns of %s can be assigned.", name.name(), alias);
    }
    int column = InsertPlanner.position(target.schema(), columnName);
    if (target.isAssigned(column)) {
      throw SqlError.DUPLICATE_COLUMN.exception(
          "Column '%s' is assigned twice. Remove one assignment.", columnName);
    }
    return column;
  }

  private static List<String> nameOf(LogicalPlan target) {
    if (target instanceof UnresolvedRelation table
        && table.clearWritePrivileges().options().isEmpty()) {
      return list(table.multipartIdentifier());
    }
    throw SqlError.UNSUPPORTED.exception(
        "The target of a write cannot have options or a computed name in the SQL server. Use the name of a table.");
  }

  private void rejectCommonTable(List<String> target) {
    String name = String.join(".", target);
    if (with.isPresent()
        && with.get().cteRelations().exists(table -> table._1().equalsIgnoreCase(name))) {
      throw SqlError.NOT_UPDATABLE.exception(
          "'%s' is a WITH query. Only stored tables can be changed.", name);
    }
  }

  private LogicalPlan withCommonTables(LogicalPlan query) {
    return with.map(clause -> clause.mapChildren(statement -> query)).orElse(query);
  }
}
