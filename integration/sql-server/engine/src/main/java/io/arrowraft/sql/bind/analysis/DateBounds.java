package io.arrowraft.sql.bind.analysis;

import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Between;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/** Recognizes the comparisons of a date column with constants, for {@link MappedColumnUses}. */
final class DateBounds {
  private static final long MICROS_PER_DAY = TimeUnit.DAYS.toMicros(1);
  private static final long FIRST_DAY = LocalDate.of(1000, 1, 1).toEpochDay();

  private DateBounds() {}

  /** Returns the column of a condition that has the same result in Spark, except for zero dates. */
  static Optional<Attribute> columnOf(Expression condition) {
    List<Expression> operands =
        condition instanceof Between between
            ? List.of(between.input(), between.lower(), between.upper())
            : condition instanceof BinaryComparison comparison
                ? List.of(comparison.left(), comparison.right())
                : List.of();
    return !operands.isEmpty()
            && operands.get(0) instanceof Attribute column
            && operands.stream().skip(1).allMatch(bound -> isSafeBound(condition, column, bound))
        ? Optional.of(column)
        : Optional.empty();
  }

  /** Returns whether such a condition removes a zero date, as it removes Spark's NULL. */
  static boolean excludesZero(Expression condition) {
    return !(condition instanceof LessThan || condition instanceof LessThanOrEqual);
  }

  private static boolean isSafeBound(Expression condition, Attribute column, Expression bound) {
    Expression constant = bound instanceof Cast cast ? cast.child() : bound;
    if (!(constant instanceof Literal)
        || !bound.dataType().equals(column.dataType())
        || !(bound.eval(null) instanceof Number value)) {
      return false;
    }
    if (column.dataType() instanceof DateType) {
      return value.longValue() >= FIRST_DAY;
    }
    // Spark moves a DATETIME that the session's time zone skips, so only whole days are safe.
    boolean startsDay =
        value.longValue() % MICROS_PER_DAY == 0
            && (condition instanceof GreaterThanOrEqual || condition instanceof LessThan);
    return value.longValue() >= FIRST_DAY * MICROS_PER_DAY
        && (column.dataType() instanceof TimestampType
            || (column.dataType() instanceof TimestampNTZType && startsDay));
  }
}
