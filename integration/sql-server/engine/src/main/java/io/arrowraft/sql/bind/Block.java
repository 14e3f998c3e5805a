package io.arrowraft.sql.bind;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.SortOrder;

/** The names of one query block while its clauses are bound, and the results that they need. */
final class Block {
  /** The place of an expression, which determines what it may refer to. */
  enum Clause {
    ON("on clause"),
    OUTER_ON("on clause"),
    WHERE("where clause"),
    VALUES("field list"),
    GROUP("group statement"),
    SELECT("field list"),
    HAVING("having clause"),
    ORDER("order clause");

    final String label;

    Clause(String label) {
      this.label = label;
    }

    boolean allowsAggregates() {
      return compareTo(SELECT) >= 0;
    }
  }

  /** An entry of the select list. */
  static final class Item {
    final Expr written;
    final String label;
    Expression value;

    /** Set if another expression uses the item, which is then computed before {@code HAVING}. */
    Attribute computed;

    Item(Expr written, String label, Expression value) {
      this.written = written;
      this.label = label;
      this.value = value;
    }

    Expression result() {
      return computed == null ? value : computed;
    }
  }

  final Scope scope;
  final List<Item> items = new ArrayList<>();
  final List<Expression> groups = new ArrayList<>();
  final List<Alias> aggregates = new ArrayList<>();
  final List<Alias> windows = new ArrayList<>();

  /** The values that subqueries have referred to, by the id in their outer references. */
  final Map<ExprId, Expression> exported = new HashMap<>();

  /** The columns in the arguments of {@code ANY_VALUE}, which need not be grouped. */
  final Set<ExprId> anyValues = new HashSet<>();

  /** The columns that cannot be NULL in their own table, although an outer join may add NULL. */
  final Set<ExprId> notNull = new HashSet<>();

  FromColumns columns = FromColumns.NONE;

  /** The {@link ImplicitOrder} of the tables' rows. */
  List<SortOrder> inputOrder = List.of();

  Map<String, Expr.Window> namedWindows = Map.of();
  Clause clause = Clause.VALUES;
  boolean inAggregate;
  boolean hasGroupBy;
  boolean readsUnion;

  /** The row that {@code VALUES(column)} reads; null outside {@code ON DUPLICATE KEY UPDATE}. */
  FromColumns proposed;

  /** The table whose row this block inserts or upserts, or null. */
  TableSchema written;

  Block(Scope scope) {
    this.scope = scope;
  }

  /** Returns the scope of a subquery in one of this block's expressions. */
  Scope inner() {
    return new Scope(this, scope.tables());
  }

  /** Returns the value of a name in this block or the nearest one around it, or null. */
  Expression resolve(List<String> name) {
    Expression own = find(name, inAggregate, false);
    for (Block outer = scope.outer(); own == null && outer != null; outer = outer.scope.outer()) {
      Expression found = outer.find(name, inAggregate || outer.inAggregate, true);
      if (found != null) {
        return outer.export(found);
      }
    }
    return own;
  }

  private Expression find(List<String> name, boolean aggregated, boolean fromSubquery) {
    if (clause == Clause.HAVING && !aggregated) {
      return findInHaving(name, fromSubquery);
    }
    FromColumns.Entry column = columns.find(name, clause.label);
    if (column != null) {
      return column.read();
    }
    boolean seesAliases =
        clause == Clause.SELECT ? fromSubquery : clause.compareTo(Clause.GROUP) >= 0;
    Item item = seesAliases ? item(name) : null;
    if (item == null) {
      return null;
    }
    return aggregated || clause.compareTo(Clause.HAVING) < 0 ? item.value : use(item);
  }

  /** {@code HAVING} sees the grouping columns, then aliases, and then the selected columns. */
  private Expression findInHaving(List<String> name, boolean fromSubquery) {
    Expression grouped = among(groups, name);
    if (grouped != null) {
      return grouped;
    }
    Item item = item(name);
    if (item != null) {
      return use(item);
    }
    Expression selected = among(items.stream().map(each -> each.value).toList(), name);
    FromColumns.Entry any =
        selected == null && fromSubquery ? columns.find(name, clause.label) : null;
    return any == null ? selected : any.read();
  }

  private Expression among(List<Expression> values, List<String> name) {
    List<Expression> found =
        columns.all().stream()
            .filter(column -> column.isNamed(name) && values.contains(column.read()))
            .map(FromColumns.Entry::read)
            .toList();
    if (found.size() > 1) {
      throw FromColumns.ambiguous(String.join(".", name), clause.label);
    }
    return found.isEmpty() ? null : found.get(0);
  }

  /** Returns the item whose label is an unqualified name, or null. An alias beats a column. */
  Item item(List<String> name) {
    Item found = null;
    for (Item item : name.size() == 1 ? items : List.<Item>of()) {
      if (item.label.equalsIgnoreCase(name.get(0))) {
        if (!(item.written instanceof Expr.Name)) {
          return item;
        } else if (found != null && !found.value.equals(item.value)) {
          throw FromColumns.ambiguous(name.get(0), clause.label);
        }
        found = item;
      }
    }
    return found;
  }

  /** Returns the value of an item without computing it a second time. */
  private Expression use(Item item) {
    if (item.computed == null
        && Projection.needsOwnColumn(item.value)
        && !dependsOn(item.value, windows)) {
      item.computed = Trees.attribute(item.label, item.value.dataType(), true);
    }
    return item.result();
  }

  static boolean dependsOn(Expression value, List<Alias> results) {
    return results.stream().anyMatch(result -> value.references().contains(result.toAttribute()));
  }

  /** Returns the form in which a subquery refers to a value of this block. */
  Expression export(Expression value) {
    if (value.references().isEmpty() && !Projection.needsOwnColumn(value)) {
      return value;
    }
    Attribute name =
        value instanceof Attribute column
            ? column
            : Trees.attribute("outer", value.dataType(), value.nullable());
    exported.put(name.exprId(), value);
    return new OuterReference(name);
  }

  /** Registers an aggregate or window function once, and returns the attribute of its result. */
  static Attribute register(Expression function, List<Alias> results) {
    for (Alias known : results) {
      if (known.child().semanticEquals(function)) {
        return MySqlFunctions.resultOf(known);
      }
    }
    results.add(PlanTrees.alias(function, Projection.nameOf(function)));
    return MySqlFunctions.resultOf(results.get(results.size() - 1));
  }
}
