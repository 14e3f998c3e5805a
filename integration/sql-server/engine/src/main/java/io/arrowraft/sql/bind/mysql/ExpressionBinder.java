package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.LogicalExpression;
import io.arrowraft.sql.parser.tree.query.NotExpression;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.parser.tree.query.SubqueryValue;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.table.ZeroDates;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BinaryOperator;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Ascending$;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CreateStruct;
import org.apache.spark.sql.catalyst.expressions.Descending$;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.expressions.SortDirection;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.TimestampNTZType;

/**
 * Binds the expressions of one query block as values, rows, conditions or sort keys, within the
 * limits on their size. {@link ScalarBinder} has the rule for each kind of node.
 */
final class ExpressionBinder {
  private final QueryBinder queries;
  private final QueryBlock block;
  private final SubqueryBinder subqueries;
  private final ScalarBinder scalars;

  ExpressionBinder(QueryBinder queries, QueryBlock block) {
    this.queries = queries;
    this.block = block;
    this.subqueries = new SubqueryBinder(queries, block);
    this.scalars = new ScalarBinder(queries, block, this);
  }

  /** Binds an expression that has one value. */
  Expression value(Expr written) {
    List<Expression> row = row(written);
    SubqueryBinder.requireColumns(1, row.size());
    return row.get(0);
  }

  List<Expression> values(List<Expr> written) {
    // A stream would triple the stack that each level of nesting takes.
    List<Expression> values = new ArrayList<>(written.size());
    for (Expr each : written) {
      values.add(value(each));
    }
    return values;
  }

  /**
   * Binds an expression that may have several values, such as {@code (a, b)} or {@code (SELECT a, b
   * FROM t)}.
   */
  List<Expression> row(Expr written) {
    return queries.nested(
        () -> {
          List<Expression> row;
          if (written instanceof RowConstructor constructor) {
            row = constructor.values().stream().map(field -> asOperand(row(field))).toList();
          } else if (written instanceof SubqueryValue subquery) {
            row = subqueries.row(subquery.query());
          } else {
            row = List.of(written.accept(scalars));
          }
          row.forEach(queries.planning()::checkSize);
          return row;
        });
  }

  /** The comparison operators take a row as a struct. */
  static Expression asOperand(List<Expression> row) {
    return row.size() == 1 ? row.get(0) : CreateStruct.create(seq(row));
  }

  /** Binds a condition for which unknown and false have the same effect, as in {@code WHERE}. */
  Expression condition(Expr written) {
    return test(written, /* wanted= */ true);
  }

  /**
   * Returns an expression that is true exactly if a condition has the wanted value. Negations move
   * down to the predicates, so that the subquery of {@code NOT (a OR b IN (SELECT ...))} can become
   * an anti join.
   */
  private Expression test(Expr written, boolean wanted) {
    if (written instanceof LogicalExpression logical) {
      boolean needsAll = (logical.operator() == LogicalExpression.Operator.AND) == wanted;
      return balanced(
          needsAll ? And::new : Or::new,
          logical.operands().stream().map(operand -> test(operand, wanted)).toList());
    } else if (written instanceof NotExpression not) {
      return queries.nested(() -> test(not.operand(), !wanted));
    } else if (written instanceof QuantifiedComparison quantified) {
      return queries.nested(() -> subqueries.test(quantified, row(quantified.value()), wanted));
    }
    Expression truth = OperatorCalls.truth(value(written));
    return wanted ? findingZeroDates(truth) : new Not(truth);
  }

  /**
   * In MySQL, {@code WHERE day IS NULL} finds {@code '0000-00-00'} if the column is {@code NOT
   * NULL}.
   */
  private Expression findingZeroDates(Expression condition) {
    if (block.clause() == Clause.WHERE
        && condition instanceof IsNull isNull
        && isNull.child() instanceof Attribute column
        && block.isDeclaredNotNull(column)
        && (column.dataType() instanceof DateType
            || column.dataType() instanceof TimestampNTZType)) {
      Expression isZero = OperatorCalls.equal(column, PlanTrees.literal(ZeroDates.TEXT));
      return column.nullable() ? new Or(isNull, isZero) : isZero;
    }
    return condition;
  }

  /** Combines conditions to a balanced tree, because Catalyst recurses into it. */
  static Expression balanced(BinaryOperator<Expression> operator, List<Expression> conditions) {
    int half = conditions.size() / 2;
    if (half == 0) {
      return conditions.get(0);
    }
    return operator.apply(
        balanced(operator, conditions.subList(0, half)),
        balanced(operator, conditions.subList(half, conditions.size())));
  }

  List<SortOrder> order(List<SortItem> items) {
    return items.stream().map(item -> sortOrder(value(item.key()), item.ascending())).toList();
  }

  /**
   * Returns the 2 of {@code ORDER BY 2}. A negative or huge number is a constant, not a position.
   */
  static OptionalInt position(Expr key) {
    return key instanceof Expr.Constant constant
            && constant.value() instanceof LiteralValue.Int number
            && number.value() >= 0
            && number.value() <= Integer.MAX_VALUE
        ? OptionalInt.of((int) number.value())
        : OptionalInt.empty();
  }

  /** Returns the element at a {@link #position}, which starts at 1, or fails. */
  static <T> T atPosition(int position, List<T> elements, Clause clause) {
    if (position < 1 || position > elements.size()) {
      throw FromColumns.unknown(position, clause);
    }
    return elements.get(position - 1);
  }

  /** NULL is the smallest value. */
  static SortOrder sortOrder(Expression value, boolean ascending) {
    Expression key = MySqlFunctions.sortKey(value);
    if (!OrderUtils.isOrderable(key.dataType())) {
      throw SqlError.UNSUPPORTED.exception(
          "Rows cannot be sorted by a value of type %s.", key.dataType().sql());
    }
    SortDirection direction = ascending ? Ascending$.MODULE$ : Descending$.MODULE$;
    return new SortOrder(key, direction, direction.defaultNullOrdering(), seq(List.of()));
  }
}
