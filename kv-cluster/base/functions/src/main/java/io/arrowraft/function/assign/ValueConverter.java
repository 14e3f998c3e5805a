package io.arrowraft.function.assign;

import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IntervalType;
import java.time.ZoneId;
import java.util.Optional;
import java.util.Set;

/** MySQL's conversion of values for one column. All values have the Java types of the client. */
public interface ValueConverter {
  /**
   * Returns the conversion for a column, or empty for JSON and for Spark's own types.
   *
   * @param zone the time zone in which a TIMESTAMP has its local time
   */
  static Optional<ValueConverter> of(Column column, ZoneId zone, Set<ZeroDateMode> modes) {
    Target target =
        new Target(column.name(), AssignedType.of(column), column.type(), column.collation());
    if (column.type() instanceof IntervalType || column.type().equals(DataType.VOID)) {
      return target.is("time") ? Optional.of(new TimeConverter(target)) : Optional.empty();
    }
    return switch (column.type().kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT, DECIMAL, FLOAT, DOUBLE ->
          Optional.of(new NumberConverter(target));
      case STRING, JSON, BINARY ->
          Optional.of(
              target.declared().hasMembers()
                  ? new MemberConverter(target)
                  : new StringConverter(target));
      case DATE, TIMESTAMP, TIMESTAMP_NTZ -> Optional.of(new DateConverter(target, zone, modes));
      case ARRAY, MAP, STRUCT, VARIANT -> Optional.empty();
    };
  }

  /** Converts a value that is not null. */
  Object convert(Object value, Adjustments adjustments);

  /** Returns the value that replaces a missing one in a {@code NOT NULL} column. */
  Object implicitDefault();

  /** Returns the value that replaces NULL in a {@code NOT NULL} column. */
  default Object replacementOfNull() {
    return implicitDefault();
  }
}
