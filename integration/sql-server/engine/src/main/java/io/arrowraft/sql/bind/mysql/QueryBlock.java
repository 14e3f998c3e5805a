package io.arrowraft.sql.bind.mysql;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.WindowSpecification;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * The state of one query block while it is bound: what the earlier clauses have defined, and what
 * their expressions need from the block's operators. The binders {@linkplain #enter enter} the
 * clauses in the order {@code FROM}, {@code WHERE}, select list, {@code GROUP BY}, {@code HAVING},
 * {@code ORDER BY}. {@link ColumnResolver} has the rules for names.
 */
final class QueryBlock {
  private final Scope scope;
  private final Map<String, WindowSpecification> namedWindows;
  private final boolean hasGroupBy;

  // The position of the expression that is being bound.
  private Clause clause = Clause.VALUES;
  private boolean inAggregate;

  // Defined by FROM.
  private FromColumns columns = FromColumns.NONE;
  private final Set<ExprId> notNullColumns = new HashSet<>();
  private boolean readsUnion;
  private List<SortOrder> inputOrder = List.of();

  // Defined by the select list and GROUP BY.
  private final List<SelectedColumn> selectList = new ArrayList<>();
  private final List<Expression> groupingKeys = new ArrayList<>();

  // Collected from the expressions of all clauses.
  private final ComputedColumns aggregates = new ComputedColumns();
  private final ComputedColumns windows = new ComputedColumns();
  private final ExportedValues exported = new ExportedValues();
  private final Set<ExprId> anyValueColumns = new HashSet<>();

  // Defined only by DML.
  private FromColumns proposedRow = FromColumns.NONE;
  private TableSchema writtenTable;

  /** Creates a block for expressions outside a {@code SELECT}, for example in {@code VALUES}. */
  QueryBlock(Scope scope) {
    this.scope = scope;
    this.namedWindows = Map.of();
    this.hasGroupBy = false;
  }

  QueryBlock(Scope scope, Query.Select select) {
    this.scope = scope;
    this.namedWindows = select.windows();
    this.hasGroupBy = !select.groupBy().keys().isEmpty();
  }

  Scope scope() {
    return scope;
  }

  /** Returns the block in one of whose expressions this block is located, or null. */
  QueryBlock outer() {
    return scope.outer();
  }

  /** Returns the scope of a subquery in one of this block's expressions. */
  Scope subqueryScope() {
    return new Scope(this, scope.tables());
  }

  Map<String, WindowSpecification> namedWindows() {
    return namedWindows;
  }

  /** Unlike {@link #groupingKeys}, this is already known while the select list is bound. */
  boolean hasGroupBy() {
    return hasGroupBy;
  }

  /** Starts binding the expressions of a clause. */
  void enter(Clause next) {
    clause = next;
  }

  Clause clause() {
    return clause;
  }

  /** Binds the arguments of an aggregate. */
  Expression withinAggregate(Supplier<Expression> binding) {
    boolean wasInAggregate = inAggregate;
    inAggregate = true;
    try {
      return binding.get();
    } finally {
      inAggregate = wasInAggregate;
    }
  }

  boolean inAggregate() {
    return inAggregate;
  }

  /** Returns false for the place of the sum in {@code WHERE SUM(a) > 0} or {@code MAX(SUM(a))}. */
  boolean acceptsAggregate() {
    return clause.allowsAggregates() && !inAggregate;
  }

  /** Records the properties of a table of the {@code FROM} clause, before any join changes them. */
  void addTable(LogicalPlan rows) {
    readsUnion |= SubqueryBinder.exposesUnion(rows);
    for (Attribute column : Trees.list(rows.output())) {
      if (!column.nullable()) {
        notNullColumns.add(column.exprId());
      }
    }
  }

  /**
   * Returns whether a column is {@code NOT NULL} in its table, although an outer join may add NULL.
   */
  boolean isDeclaredNotNull(Attribute column) {
    return notNullColumns.contains(column.exprId());
  }

  boolean readsUnion() {
    return readsUnion;
  }

  /** Returns the visible columns. In {@code ON}, these are only the columns of that join. */
  FromColumns columns() {
    return columns;
  }

  void setColumns(FromColumns visible) {
    columns = visible;
  }

  /** Returns the {@link ImplicitOrder} of the tables' rows. */
  List<SortOrder> inputOrder() {
    return inputOrder;
  }

  void setInputOrder(List<SortOrder> order) {
    inputOrder = order;
  }

  /** Returns the entries that are bound so far, with the stars expanded. */
  List<SelectedColumn> selectList() {
    return Collections.unmodifiableList(selectList);
  }

  void select(SelectedColumn column) {
    selectList.add(column);
  }

  List<Expression> groupingKeys() {
    return Collections.unmodifiableList(groupingKeys);
  }

  void groupBy(Expression key) {
    groupingKeys.add(key);
  }

  ComputedColumns aggregates() {
    return aggregates;
  }

  ComputedColumns windows() {
    return windows;
  }

  /** Returns whether a value is only known after the rows are grouped. */
  boolean readsAggregateOrWindow(Expression value) {
    return aggregates.areReadBy(value) || windows.areReadBy(value);
  }

  ExportedValues exported() {
    return exported;
  }

  /** Exempts the columns of {@code ANY_VALUE(argument)} from {@code ONLY_FULL_GROUP_BY}. */
  void allowAnyValue(Expression argument) {
    Trees.list(argument.references().toSeq())
        .forEach(column -> anyValueColumns.add(column.exprId()));
  }

  boolean allowsAnyValue(Attribute column) {
    return anyValueColumns.contains(column.exprId());
  }

  /**
   * Returns the columns of {@code VALUES(column)}; none outside {@code ON DUPLICATE KEY UPDATE}.
   */
  FromColumns proposedRow() {
    return proposedRow;
  }

  void setProposedRow(FromColumns row) {
    proposedRow = row;
  }

  /** Returns the table whose column is being assigned, or null. */
  TableSchema writtenTable() {
    return writtenTable;
  }

  void setWrittenTable(TableSchema table) {
    writtenTable = table;
  }
}
