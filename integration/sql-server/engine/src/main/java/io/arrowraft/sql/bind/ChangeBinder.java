package io.arrowraft.sql.bind;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.WritePlan;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Plans an {@code UPDATE} or {@code DELETE} as {@code SELECT keys, values FROM tables WHERE ... FOR
 * UPDATE OF targets}.
 */
final class ChangeBinder {
  private final QueryBinder queries;
  private final Planning planning;
  private final DataStatement.Change change;
  private final Query.Select select;
  private final Scope scope;
  private final boolean joined;
  private final List<From.Table> tables = new ArrayList<>();

  ChangeBinder(QueryBinder queries, DataStatement.Change change) {
    this.queries = queries;
    this.planning = queries.planning();
    this.change = change;
    this.select =
        (Query.Select) (change.rows() instanceof Query.With with ? with.body() : change.rows());
    this.scope =
        change.rows() instanceof Query.With with ? queries.scopeOf(with, Scope.EMPTY) : Scope.EMPTY;
    this.joined = select.from() instanceof From.Join;
    findTables(select.from());
  }

  private void findTables(From from) {
    if (from instanceof From.Join join) {
      findTables(join.left());
      findTables(join.right());
    } else if (from instanceof From.Table table
        && table.time() == null
        && table.version() == null
        && (table.name().size() > 1 || scope.table(table.name().get(0)).isEmpty())) {
      tables.add(table);
    }
  }

  WritePlan plan() {
    boolean delete = change.assignments().isEmpty();
    List<From.Table> owners = delete ? deletedTables() : assignedTables();
    Map<From.Table, TableSchema> schemas = new LinkedHashMap<>();
    Map<From.Table, LogicalPlan> locked = new HashMap<>();
    for (From.Table table : tables.stream().filter(owners::contains).toList()) {
      TableSchema schema =
          planning.table(table.name(), delete ? Privilege.DELETE : Privilege.UPDATE);
      schemas.put(table, schema);
      locked.put(
          table,
          planning.relation(
              SqlTable.of(schema).locked(LockWaitPolicy.WAIT, /* withChildren= */ false)));
      if (joined || select.where() != null || !select.tail().equals(Query.Tail.NONE)) {
        planning.require(Privilege.SELECT, schema.tableName());
      }
    }
    SelectBinder binder = new SelectBinder(queries, select, scope);
    Relation from = binder.from(locked);
    // The values are computed above the limit, so that only the changed rows can make them fail.
    LogicalPlan rows = binder.selection(from);
    ColumnValues values = new ColumnValues(queries, binder.block());
    Map<From.Table, WritePlan.Target> targets = new LinkedHashMap<>();
    schemas.forEach(
        (table, schema) -> {
          targets.put(table, new WritePlan.Target(schema, values.size(), new ArrayList<>()));
          for (String key : RowIdColumn.rowId(schema).fieldNames()) {
            values.add(
                from.columns()
                    .find(
                        List.of(planning.qualify(table.name()).namespace(), table.alias(), key),
                        "field list")
                    .value());
          }
        });
    int keys = values.size();
    for (int i = 0; i < change.assignments().size(); i++) {
      WritePlan.Target target = targets.get(owners.get(i));
      values.update(target.table(), change.assignments().get(i), target.inputs(), joined);
    }
    if (from.columns().all().stream().anyMatch(column -> values.read(keys, column.value()))) {
      schemas.values().forEach(schema -> planning.require(Privilege.SELECT, schema.tableName()));
    }
    return new WritePlan.Change(
        queries.optimize(values.plan(rows)), List.copyOf(targets.values()), change.ignore());
  }

  private List<From.Table> deletedTables() {
    return change.deleted().isEmpty()
        ? List.of(tableNamed(List.of()))
        : change.deleted().stream().map(this::tableNamed).toList();
  }

  private List<From.Table> assignedTables() {
    return change.assignments().stream()
        .map(assignment -> joined ? owner(assignment.column()) : tableNamed(List.of()))
        .toList();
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
                            .relation(table.name(), null, null)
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
        || planning
            .qualify(name)
            .namespace()
            .equalsIgnoreCase(planning.qualify(table.name()).namespace());
  }

  private From.Table tableNamed(List<String> name) {
    return tables.stream()
        .filter(
            table ->
                new FromColumns.Entry(
                        planning.qualify(table.name()).namespace(),
                        table.alias(),
                        "",
                        null,
                        false,
                        null)
                    .belongsTo(name))
        .filter(table -> isKnownAs(table, name))
        .findFirst()
        .orElseThrow(
            () ->
                SqlError.NOT_UPDATABLE.exception(
                    "%s is not a stored table of the statement. Only stored tables can be changed; if a table has an alias, use that.",
                    name.isEmpty() ? "The target" : "'" + String.join(".", name) + "'"));
  }
}
