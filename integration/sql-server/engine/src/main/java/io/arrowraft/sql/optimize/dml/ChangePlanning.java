package io.arrowraft.sql.optimize.dml;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.WritePlan;
import io.arrowraft.sql.optimize.WritePlan.ColumnInput;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;

/**
 * Plans one {@code UPDATE} or {@code DELETE} as {@code SELECT keys, values FROM tables WHERE ...
 * FOR UPDATE OF targets}.
 */
final class ChangePlanning {
  private static final Set<String> CONSTANTS = Set.of("NULL", "TRUE", "FALSE", "DEFAULT");

  private final Planning planning;
  private final ChangeSyntax syntax;

  /** The statement's WITH clause around its query; null if it has none. */
  private final UnresolvedWith with;

  /** The query without a select list. */
  private final LogicalPlan rows;

  private final List<FromTable> tables = new ArrayList<>();
  private boolean joined;

  /** A name in the FROM clause. */
  private static final class FromTable {
    private final UnresolvedRelation relation;

    /** The alias, or else the name as it was written. */
    private final List<String> qualifier;

    private final List<ColumnInput> inputs = new ArrayList<>();

    /** Null unless the table is a target. */
    private TableSchema schema;

    private int firstKeyOrdinal;

    FromTable(UnresolvedRelation relation, List<String> qualifier) {
      this.relation = relation;
      this.qualifier = qualifier;
    }
  }

  ChangePlanning(Planning planning, List<Token> withClause, ChangeSyntax syntax) {
    this.planning = planning;
    this.syntax = syntax;
    List<Token> query = new ArrayList<>(withClause);
    query.addAll(SqlText.fragment("SELECT * FROM"));
    query.addAll(syntax.from());
    query.addAll(syntax.selection());
    LogicalPlan parsed = planning.parseQuery(query);
    this.with = parsed instanceof UnresolvedWith clause ? clause : null;
    this.rows = withoutSelectList(with == null ? parsed : with.child());
    findTables(rows);
  }

  /** The new select list goes above the limit, so that only the changed rows can make it fail. */
  private static LogicalPlan withoutSelectList(LogicalPlan query) {
    if (query instanceof Project select) {
      return select.child();
    }
    if (isOrdering(query)) {
      return query.mapChildren(ChangePlanning::withoutSelectList);
    }
    throw SqlError.SYNTAX.exception(
        "UPDATE and DELETE accept only WHERE, ORDER BY and LIMIT without an offset.");
  }

  private static boolean isOrdering(LogicalPlan node) {
    return node instanceof GlobalLimit || node instanceof LocalLimit || node instanceof Sort;
  }

  private static boolean isAboveTables(LogicalPlan node) {
    return isOrdering(node) || node instanceof Filter || node instanceof Join;
  }

  private void findTables(LogicalPlan node) {
    joined |= node instanceof Join;
    if (isAboveTables(node)) {
      list(node.children()).forEach(this::findTables);
    } else if (node instanceof UnresolvedRelation relation) {
      addTable(relation, list(relation.multipartIdentifier()));
    } else if (node instanceof SubqueryAlias alias
        && alias.child() instanceof UnresolvedRelation relation) {
      addTable(relation, List.of(alias.alias()));
    }
  }

  private void addTable(UnresolvedRelation relation, List<String> qualifier) {
    String name = relation.multipartIdentifier().mkString(".");
    if (with == null || !with.cteRelations().exists(each -> each._1().equalsIgnoreCase(name))) {
      tables.add(new FromTable(relation, qualifier));
    }
  }

  WritePlan plan() {
    SelectList select = new SelectList(planning);
    if (syntax.isDelete()) {
      syntax.deleted().forEach(name -> target(tableNamed(name), select));
      if (syntax.deleted().isEmpty()) {
        target(onlyTable(), select);
      }
    } else {
      List<FromTable> owners = assignedTables();
      for (int i = 0; i < owners.size(); i++) {
        FromTable table = target(owners.get(i), select);
        select.update(table.schema, syntax.assignments().get(i), table.inputs);
      }
    }
    List<WritePlan.Target> targets = new ArrayList<>();
    for (FromTable table : tables) {
      if (table.schema != null) {
        targets.add(
            new WritePlan.Target(table.schema, table.firstKeyOrdinal, List.copyOf(table.inputs)));
        if (mayReadColumns()) {
          planning.require(Privilege.SELECT, table.schema.tableName());
        }
      }
    }
    LogicalPlan locked = lockTargets(rows);
    return new WritePlan.Change(
        planning.query(selecting(select.items(), locked)), List.copyOf(targets), syntax.ignore());
  }

  private boolean mayReadColumns() {
    return joined
        || !syntax.selection().isEmpty()
        || syntax.assignments().stream()
            .flatMap(assignment -> assignment.value().stream())
            .anyMatch(token -> token.isName() && !CONSTANTS.contains(token.keyword()));
  }

  private LogicalPlan selecting(List<NamedExpression> items, LogicalPlan input) {
    LogicalPlan query = new Project(seq(items), input);
    return with == null
        ? query
        : new UnresolvedWith(query, with.cteRelations(), with.allowRecursion());
  }

  /** Makes a table a target, and selects its key. */
  private FromTable target(FromTable table, SelectList select) {
    if (table.schema == null) {
      table.schema =
          planning.table(
              list(table.relation.multipartIdentifier()),
              syntax.isDelete() ? Privilege.DELETE : Privilege.UPDATE);
      table.firstKeyOrdinal = select.size();
      for (String column : RowIdColumn.rowId(table.schema).fieldNames()) {
        select.add(SelectList.attribute(table.qualifier, column));
      }
    }
    return table;
  }

  @SuppressWarnings("ReferenceEquality") // A table may occur twice.
  private LogicalPlan lockTargets(LogicalPlan node) {
    for (FromTable table : tables) {
      if (table.relation == node && table.schema != null) {
        return planning.relation(
            SqlTable.of(table.schema).locked(LockWaitPolicy.WAIT, /* withChildren= */ false));
      }
    }
    return isAboveTables(node) || node instanceof SubqueryAlias
        ? node.mapChildren(this::lockTargets)
        : node;
  }

  /** Returns the table of each assignment. */
  private List<FromTable> assignedTables() {
    if (!joined) {
      FromTable table = onlyTable();
      String name = table.qualifier.get(table.qualifier.size() - 1);
      syntax.assignments().forEach(assignment -> requireQualifier(assignment, name));
      return syntax.assignments().stream().map(assignment -> table).toList();
    }
    List<NamedExpression> columns = new ArrayList<>();
    syntax.assignments().forEach(each -> columns.add(new UnresolvedAttribute(seq(each.name()))));
    List<Attribute> resolved = list(planning.analyze(selecting(columns, rows)).output());
    return resolved.stream().map(column -> tableNamed(list(column.qualifier()))).toList();
  }

  static void requireQualifier(Assignment assignment, String table) {
    List<String> qualifier = assignment.qualifier();
    if (!qualifier.isEmpty() && !qualifier.get(qualifier.size() - 1).equalsIgnoreCase(table)) {
      throw SqlError.UNKNOWN_COLUMN.exception(
          "Unknown column '%s'. Only whole columns of %s can be assigned.",
          String.join(".", assignment.name()), table);
    }
  }

  private FromTable onlyTable() {
    if (joined) {
      throw SqlError.SYNTAX.exception(
          "A DELETE with a join must list its targets, as in DELETE a FROM a JOIN b.");
    }
    if (tables.isEmpty()) {
      throw notUpdatable("The target");
    }
    return tables.get(0);
  }

  /** Returns the table whose qualifier agrees with a name, preferring one of the same length. */
  private FromTable tableNamed(List<String> name) {
    return tables.stream()
        .filter(table -> !name.isEmpty() && agree(table.qualifier, name))
        .min(Comparator.comparingInt(table -> Math.abs(table.qualifier.size() - name.size())))
        .orElseThrow(() -> notUpdatable("'" + String.join(".", name) + "'"));
  }

  private static boolean agree(List<String> first, List<String> second) {
    for (int i = 1; i <= Math.min(first.size(), second.size()); i++) {
      if (!first.get(first.size() - i).equalsIgnoreCase(second.get(second.size() - i))) {
        return false;
      }
    }
    return true;
  }

  private static RuntimeException notUpdatable(String what) {
    return SqlError.NOT_UPDATABLE.exception(
        "%s is not a stored table of the statement. Only stored tables can be changed; if a table has an alias, use that.",
        what);
  }
}
