package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.dml.ChangePlanner;
import io.arrowraft.sql.bind.dml.ChangedTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.query.ColumnAssignment;
import io.arrowraft.sql.parser.tree.query.DeleteStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.SearchClauses;
import io.arrowraft.sql.parser.tree.query.UpdateStatement;
import io.arrowraft.sql.plan.WritePlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Plans an {@code UPDATE} or {@code DELETE} as {@code SELECT keys, values FROM tables WHERE ... FOR
 * UPDATE OF targets}.
 */
final class ChangeBinder {
  private final QueryBinder queries;
  private final Planning planning;
  private final Query.Select select;
  private final Scope scope;
  private final boolean joined;
  private final List<From.Table> tables = new ArrayList<>();

  ChangeBinder(QueryBinder queries, SearchClauses search) {
    this.queries = queries;
    this.planning = queries.planning();
    this.select = Query.Select.all(search.tables(), search.where(), search.trailing());
    this.scope = queries.scopeOf(search.with(), Scope.EMPTY);
    this.joined = select.from() instanceof From.Join;
    findTables(select.from());
  }

  private void findTables(From from) {
    if (from instanceof From.Join join) {
      findTables(join.left());
      findTables(join.right());
    } else if (from instanceof From.Table table
        && !table.isTimeTravel()
        && scope.table(table.name()).isEmpty()) {
      tables.add(table);
    }
  }

  WritePlan plan(DeleteStatement delete) {
    List<From.Table> changed =
        delete.targets().isEmpty()
            ? List.of(onlyTable())
            : delete.targets().stream().map(name -> tableNamed(name.parts())).toList();
    ChangePlanner planner = ChangePlanner.forDelete(planning);
    return planner.plan(queries.optimize(selectKeys(changed, planner).plan()), delete.ignore());
  }

  WritePlan plan(UpdateStatement update) {
    List<ColumnAssignment> assignments = update.assignments();
    List<From.Table> owners =
        assignments.stream()
            .map(assignment -> joined ? owner(assignment.column()) : onlyTable())
            .toList();
    ChangePlanner planner = ChangePlanner.forUpdate(planning);
    Selection selection = selectKeys(owners, planner);
    ColumnValues values = selection.values();
    int keyCount = values.size();
    for (int i = 0; i < assignments.size(); i++) {
      ChangedTable target = selection.targets().get(owners.get(i));
      target.assign(values.update(target.schema(), assignments.get(i), joined));
    }
    if (selection.columns().all().stream()
        .anyMatch(column -> values.read(keyCount, column.value()))) {
      planner.requireSelectPrivilege();
    }
    return planner.plan(queries.optimize(selection.plan()), update.ignore());
  }

  /** The rows to change, with a select list that starts with the key of each changed table. */
  private record Selection(
      LogicalPlan rows,
      FromColumns columns,
      ColumnValues values,
      Map<From.Table, ChangedTable> targets) {
    /**
     * The values are computed above the limit, so that only the changed rows can make them fail.
     */
    LogicalPlan plan() {
      return values.plan(rows);
    }
  }

  private Selection selectKeys(List<From.Table> changed, ChangePlanner planner) {
    Map<From.Table, ChangedTable> targets = new LinkedHashMap<>();
    for (From.Table table : tables) {
      if (changed.contains(table)) {
        targets.put(table, planner.addTarget(table.name().parts()));
      }
    }
    if (joined || select.where() != null || select.trailing().sortsOrLimits()) {
      planner.requireSelectPrivilege();
    }
    SelectBinder binder = new SelectBinder(queries, select, scope);
    Relation from = binder.from(targets);
    LogicalPlan rows = binder.selection(from);
    ColumnValues values = new ColumnValues(queries, binder.block());
    targets.forEach(
        (table, target) -> target.selectKey(key -> values.add(columnOf(table, key, from))));
    return new Selection(rows, from.columns(), values, targets);
  }

  private Attribute columnOf(From.Table table, String column, Relation from) {
    List<String> name = List.of(databaseOf(table), table.alias(), column);
    return from.columns().find(name, Clause.VALUES).value();
  }

  private From.Table onlyTable() {
    return tableNamed(List.of());
  }

  private String databaseOf(From.Table table) {
    return planning.qualify(table.name().parts()).namespace();
  }

  /** Returns the table of an assigned column. It is needed before the join is bound, to lock it. */
  private From.Table owner(Expr.Name name) {
    List<String> parts = name.parts();
    List<From.Table> candidates =
        tables.stream()
            .filter(
                table ->
                    parts.size() == 1
                        ? planning
                            .relation(table.name().parts(), null, null)
                            .output()
                            .exists(column -> column.name().equalsIgnoreCase(name.last()))
                        : parts.size() == 2 && table.alias().equalsIgnoreCase(parts.get(0)))
            .toList();
    if (candidates.size() == 1) {
      return candidates.get(0);
    }
    // Only the join can distinguish a column of USING from an ambiguous, unknown or derived one.
    FromColumns.Entry column =
        ColumnValues.target(
            new SelectBinder(queries, select, scope).from(Map.of()).columns(), name);
    return tableNamed(
        Stream.of(column.database(), column.table()).filter(Objects::nonNull).toList());
  }

  /** Among tables of one name, an unqualified name means the one in the session's database. */
  private boolean isKnownAs(From.Table table, List<String> name) {
    return name.size() != 1
        || tables.stream().filter(other -> other.alias().equalsIgnoreCase(table.alias())).count()
            == 1
        || planning.qualify(name).namespace().equalsIgnoreCase(databaseOf(table));
  }

  private From.Table tableNamed(List<String> name) {
    return tables.stream()
        .filter(table -> FromColumns.refersTo(name, databaseOf(table), table.alias()))
        .filter(table -> isKnownAs(table, name))
        .findFirst()
        .orElseThrow(
            () ->
                SqlError.NOT_UPDATABLE.exception(
                    "%s is not a stored table of the statement. Only stored tables can be changed; if a table has an alias, use that.",
                    name.isEmpty() ? "The target" : "'" + String.join(".", name) + "'"));
  }
}
