package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.time.DateCasts;
import io.arrowraft.spark.planner.types.MappedColumn;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import java.util.Optional;

/** Builds the expressions with which the stores apply a {@link TableMapping}. */
final class MappedValues {
  private static final Expression EPOCH = Expression.Literal.of(DataType.DATE, 0L);

  private MappedValues() {}

  /** Returns the values that Spark sees in a column, or empty if it sees the stored ones. */
  static Optional<Expression> of(TableMapping mapping, Column column) {
    int position = mapping.table().indexOf(column.id());
    return mapping
        .mapped(column)
        .map(mapped -> converted(mapped, Expression.column(position, column.type())));
  }

  private static Expression converted(MappedColumn column, Expression.ColumnReference stored) {
    if (column.conversion() == null) {
      return withoutZeroDates(column, stored);
    }
    return switch (column.conversion()) {
      case BOOLEAN ->
          Expression.predicate(
              ScalarFunction.NOT_EQUAL, stored, Expression.Literal.of(stored.type(), 0L));
      case JSON_TEXT ->
          new Expression.PathReference(
              stored.index(),
              ColumnPath.WHOLE.extracting(new ColumnPath.JsonText()),
              DataType.STRING,
              column.name());
      case SESSION_TIMESTAMP -> inSessionZone(column, withoutZeroDates(column, stored));
      case EPOCH_TIMESTAMP ->
          inSessionZone(
              column, Expression.call("mysql.timestamp", DataType.TIMESTAMP_NTZ, EPOCH, stored));
      case START_OF_YEAR ->
          withoutZeroDates(column, Expression.call("start_of_year", DataType.DATE, stored));
    };
  }

  private static Expression withoutZeroDates(MappedColumn column, Expression date) {
    return column.hidesZeroDates()
        ? Expression.call(DateCasts.NULL_IF_ZERO, date.type(), date)
        : date;
  }

  private static Expression inSessionZone(MappedColumn column, Expression local) {
    return Casts.of(local, DataType.TIMESTAMP, Optional.of(column.zone()));
  }
}
