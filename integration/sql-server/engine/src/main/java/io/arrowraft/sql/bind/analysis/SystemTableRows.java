package io.arrowraft.sql.bind.analysis;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.sql.catalog.UnsizedTable;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.session.StatementContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.ReturnAnswer;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/**
 * Replaces the system tables in a plan with their current rows. The plan is first optimized to find
 * the namespace, the tables and the columns that the query selects, so that only their part of the
 * catalog is read.
 */
public final class SystemTableRows {
  private static final Set<String> NAME_COLUMNS = Set.of("TABLE_NAME", "VARIABLE_NAME");

  private SystemTableRows() {}

  /** One occurrence of a system table in a statement. It is compared by identity. */
  private static final class Occurrence implements UnsizedTable {
    private final SystemRelation relation;

    Occurrence(SystemRelation relation) {
      this.relation = relation;
    }

    @Override
    public String name() {
      return relation.name();
    }

    @Override
    public Column[] columns() {
      return relation.columns();
    }

    @Override
    public Set<TableCapability> capabilities() {
      return relation.capabilities();
    }
  }

  /** Returns the leaf that stands for a system table until {@link #substitute} replaces it. */
  static LogicalPlan leaf(SystemRelation relation) {
    return DataSourceV2Relation.create(new Occurrence(relation), Option.empty(), Option.empty());
  }

  static boolean isLeaf(LogicalPlan plan) {
    return plan instanceof DataSourceV2Relation leaf && leaf.table() instanceof Occurrence;
  }

  /**
   * The part of a system table that a query reads.
   *
   * @param equalities the required values of some columns
   * @param tables accepts the names of the tables or variables whose rows can be selected
   */
  private record Selection(
      Map<String, String> equalities, Predicate<String> tables, Predicate<String> columns) {
    static final Selection ALL = new Selection(Map.of(), table -> true, column -> true);

    Selection or(Selection other) {
      return new Selection(
          equalities.equals(other.equalities) ? equalities : Map.of(),
          tables.or(other.tables),
          columns.or(other.columns));
    }
  }

  /**
   * Reads the rows.
   *
   * @param optimized the optimized form of {@code analyzed}, with its collations applied and
   *     without parameters
   */
  public static LogicalPlan substitute(
      LogicalPlan analyzed, LogicalPlan optimized, StatementContext context) {
    Set<Table> needed = new HashSet<>();
    Map<Table, Selection> selected = new HashMap<>();
    PlanTrees.transform(
        new ReturnAnswer(optimized),
        node -> {
          if (isLeaf(node)) {
            needed.add(((DataSourceV2Relation) node).table());
          }
          for (LogicalPlan child : list(node.children())) {
            LogicalPlan input = child instanceof Filter filter ? filter.child() : child;
            if (isLeaf(input) && !(node instanceof Filter && isLeaf(child))) {
              // The optimizer copies an occurrence in a WITH query that is used twice.
              selected.merge(
                  ((DataSourceV2Relation) input).table(),
                  new Selection(equalities(child), tables(child), usedColumns(node, child)),
                  Selection::or);
            }
          }
          return node;
        });
    return PlanTrees.transform(
        analyzed,
        node -> {
          if (!(node instanceof DataSourceV2Relation leaf
              && leaf.table() instanceof Occurrence table)) {
            return node;
          }
          Selection selection = selected.getOrDefault(table, Selection.ALL);
          List<InternalRow> rows =
              needed.contains(table)
                  ? table.relation.rows(
                      context, selection.equalities(), selection.tables(), selection.columns())
                  : List.of();
          return SparkInternals.create(LocalRelation.class, leaf.output(), seq(rows));
        });
  }

  /** Returns which columns of a possibly filtered leaf its parent needs. */
  private static Predicate<String> usedColumns(LogicalPlan parent, LogicalPlan scan) {
    if (!(parent instanceof Project || parent instanceof Aggregate)) {
      return Selection.ALL.columns();
    }
    Set<String> used = new HashSet<>();
    for (Attribute column : list(scan.output())) {
      if (parent.references().contains(column)
          || (scan instanceof Filter && scan.references().contains(column))) {
        used.add(column.name());
      }
    }
    return used::contains;
  }

  /** Returns the conditions of a filter that depend only on the name of a table or a variable. */
  private static Predicate<String> tables(LogicalPlan node) {
    Predicate<String> accepted = Selection.ALL.tables();
    if (node instanceof Filter filter) {
      for (Expression condition : Trees.conjuncts(filter.condition())) {
        if (condition.references().size() == 1
            && NAME_COLUMNS.contains(
                list(condition.references().toSeq()).get(0).name().toUpperCase(Locale.ROOT))
            && condition.deterministic()
            && !condition.exists(
                part -> part instanceof Unevaluable && !(part instanceof Attribute))) {
          Expression bound =
              condition.transformUp(
                  Trees.everywhere(
                      part ->
                          part instanceof Attribute
                              ? new BoundReference(0, part.dataType(), false)
                              : part));
          accepted = accepted.and(name -> mayHold(bound, name));
        }
      }
    }
    return accepted;
  }

  /** If the condition fails, the filter decides: its other conditions may exclude the row first. */
  private static boolean mayHold(Expression condition, String name) {
    try {
      return Boolean.TRUE.equals(
          condition.eval(new GenericInternalRow(new Object[] {UTF8String.fromString(name)})));
    } catch (RuntimeException failure) {
      if (failure instanceof SparkThrowable) {
        return true;
      }
      throw failure;
    }
  }

  private static Map<String, String> equalities(LogicalPlan node) {
    Map<String, String> values = new HashMap<>();
    if (node instanceof Filter filter) {
      for (Expression condition : Trees.conjuncts(filter.condition())) {
        if (condition instanceof EqualTo equal
            && equal.left() instanceof Attribute column
            && column.dataType().equals(DataTypes.StringType)
            && equal.right() instanceof Literal literal
            && literal.value() != null) {
          values.put(column.name().toUpperCase(Locale.ROOT), literal.value().toString());
        }
      }
    }
    return values;
  }
}
