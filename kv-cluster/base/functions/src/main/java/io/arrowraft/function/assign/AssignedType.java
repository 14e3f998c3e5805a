package io.arrowraft.function.assign;

import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IntervalType;
import io.arrowraft.table.MySqlTypeLimits;
import io.arrowraft.table.TextType;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The MySQL type whose limits apply to a column. */
record AssignedType(String name, List<String> arguments, boolean unsigned, boolean zerofill)
    implements MySqlTypeLimits {
  private static final String ZEROFILL = " zerofill";
  private static final DataType TIME =
      new IntervalType(IntervalType.Unit.HOUR, IntervalType.Unit.SECOND);

  /** Returns the declared type, or else the one that has the values of the stored type. */
  static AssignedType of(Column column) {
    return column
        .mysqlType()
        .map(
            type ->
                new AssignedType(
                    type.name().replace(ZEROFILL, ""),
                    type.arguments(),
                    type.unsigned(),
                    type.name().endsWith(ZEROFILL)))
        .orElseGet(() -> closestTo(column));
  }

  private static AssignedType closestTo(Column column) {
    DataType type = column.type();
    if (column.declared() instanceof TextType text && text.length().isPresent()) {
      return named(text.padded() ? "char" : "varchar", text.length().orElseThrow());
    } else if (type instanceof DataType.Decimal decimal) {
      return named("decimal", decimal.precision(), decimal.scale());
    } else if (type.equals(TIME)) {
      return named("time", 6);
    }
    return switch (type.kind()) {
      case BOOLEAN -> named("tinyint", 1);
      case INTEGER -> named("int");
      case STRING, JSON -> named("longtext");
      case BINARY -> named("longblob");
      case TIMESTAMP -> named("timestamp", 6);
      case TIMESTAMP_NTZ -> named("datetime", 6);
      default -> named(type.sql().toLowerCase(Locale.ROOT));
    };
  }

  private static AssignedType named(String name, int... arguments) {
    return new AssignedType(
        name,
        IntStream.of(arguments).mapToObj(Integer::toString).toList(),
        /* unsigned= */ false,
        /* zerofill= */ false);
  }
}
