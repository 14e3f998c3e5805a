package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;

/**
 * A sample that is pushed down to the stores. A row's membership depends only on the seed, the
 * table name and the row's key. The sample is therefore independent of region and task boundaries,
 * and samples with adjacent bounds are disjoint.
 *
 * @param draw an expression over the table's columns that assigns each row a number in [0, 1)
 * @param lower lower bound of the draw, inclusive
 * @param upper upper bound of the draw, exclusive
 */
public record TikvSample(Expression draw, double lower, double upper, long seed) {
  public static TikvSample of(TableSchema table, double lower, double upper, long seed) {
    List<Expression> arguments =
        new ArrayList<>(List.of(Expression.Literal.of(seedIn(table, seed))));
    for (Column column : table.primaryKeyColumns()) {
      arguments.add(Expression.column(table.indexOf(column.id()), column.type()));
    }
    if (table.primaryKeyColumns().isEmpty()) {
      arguments.add(Expression.column(RowIdColumn.position(table), RowIdColumn.typeIn(table)));
    }
    return new TikvSample(
        new Expression.Call(ScalarFunction.SAMPLE, arguments, DataType.DOUBLE), lower, upper, seed);
  }

  /**
   * Mixes the table name into a seed. Otherwise, sampling a stored sample with the same seed would
   * return all of its rows. The table id is unsuitable, because an overwrite changes it.
   */
  public static long seedIn(TableSchema table, long seed) {
    return seed + ((long) table.tableName().toString().hashCode() << Integer.SIZE);
  }

  public List<Expression> conditions() {
    Expression below = bound(ScalarFunction.LESS, upper);
    return lower > 0
        ? List.of(below, bound(ScalarFunction.GREATER_OR_EQUAL, lower))
        : List.of(below);
  }

  private Expression bound(ScalarFunction comparison, double value) {
    return Expression.predicate(comparison, draw, Expression.Literal.of(DataType.DOUBLE, value));
  }

  public double fraction() {
    return upper - lower;
  }

  /** Describes the sample for EXPLAIN. */
  public String text() {
    return fraction() + " by seed " + seed;
  }
}
