package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.AggregateCalls;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.FunctionCall;
import io.arrowraft.sql.parser.tree.query.GroupConcat;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Grouping;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** Binds the calls of aggregate functions, and registers each with the block that computes it. */
record AggregateBinder(ExpressionBinder binder, QueryBlock block, Planning planning) {
  static SqlException misplaced() {
    return SqlError.MISPLACED_AGGREGATE.exception("Invalid use of group function");
  }

  /** Returns the expression that reads the result of an aggregate. */
  Expression bind(FunctionCall call) {
    Expression whole = block.withinAggregate(() -> function(call, block.inputOrder()));
    return AggregateCalls.finish(
        block.hasGroupBy() ? whole : AggregateCalls.withoutGroups(whole), this::register);
  }

  /**
   * Binds an aggregate or window function without registering it.
   *
   * @param inputOrder the order in which a function such as {@code JSON_ARRAYAGG(a)} lists its
   *     values
   */
  Expression function(FunctionCall call, List<SortOrder> inputOrder) {
    List<Expression> arguments = binder.values(call.arguments());
    List<SortOrder> defaultOrder = dependsOnInputOrder(call, arguments) ? inputOrder : List.of();
    if (call instanceof GroupConcat concat) {
      List<SortOrder> order = concat.orderBy().isEmpty() ? defaultOrder : explicitOrder(concat);
      return AggregateCalls.groupConcat(
          concat.distinct(),
          arguments,
          order,
          OperatorCalls.literal(concat.separator()),
          planning.groupConcatLengthMax());
    }
    return AggregateCalls.call(call.name(), arguments, call.distinct(), defaultOrder);
  }

  private static boolean dependsOnInputOrder(FunctionCall call, List<Expression> arguments) {
    return AggregateCalls.collectsValues(call.name())
        && !call.distinct()
        && arguments.stream().anyMatch(argument -> !argument.references().isEmpty());
  }

  /** A position refers to an argument: {@code GROUP_CONCAT(a, b ORDER BY 2)} sorts by {@code b}. */
  private List<SortOrder> explicitOrder(GroupConcat call) {
    List<SortItem> items = new ArrayList<>();
    for (SortItem item : call.orderBy()) {
      OptionalInt position = ExpressionBinder.position(item.key());
      Expr key =
          position.isPresent()
              ? ExpressionBinder.atPosition(position.getAsInt(), call.arguments(), Clause.ORDER)
              : item.key();
      items.add(new SortItem(key, item.ascending()));
    }
    return binder.order(items);
  }

  /**
   * {@code GROUPING(a, b)} is {@code 2 * GROUPING(a) + GROUPING(b)}. {@link Aggregation} computes
   * the bits.
   */
  Expression grouping(List<Expr> keys) {
    if (!block.acceptsAggregate()) {
      throw misplaced();
    }
    Expression bits = PlanTrees.literal(0L);
    for (Expression key : binder.values(keys)) {
      Expression bit = new Cast(new Grouping(key), DataTypes.LongType, Option.empty());
      bits = new Add(new Multiply(bits, PlanTrees.literal(2L)), bit);
    }
    return bits;
  }

  private Expression register(Expression aggregate) {
    QueryBlock owner = ownerOf(aggregate);
    if (owner.equals(block)) {
      return registerIn(block, aggregate);
    }
    return owner.exported().export(registerIn(owner, owner.exported().inline(aggregate)));
  }

  private static Expression registerIn(QueryBlock owner, Expression aggregate) {
    if (!owner.acceptsAggregate() || owner.readsAggregateOrWindow(aggregate)) {
      throw misplaced();
    }
    return owner.aggregates().register(aggregate);
  }

  /**
   * An aggregate that reads only outer columns belongs to the nearest of their blocks, if it is
   * allowed there. {@code SELECT (SELECT SUM(t.a)) FROM t} therefore returns one row.
   */
  private QueryBlock ownerOf(Expression aggregate) {
    if (!aggregate.references().isEmpty()) {
      return block;
    }
    for (QueryBlock outer = block.outer(); outer != null; outer = outer.outer()) {
      if (aggregate.exists(outer.exported()::contains)) {
        return outer.acceptsAggregate() ? outer : block;
      }
    }
    return block;
  }
}
