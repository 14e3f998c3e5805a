package io.arrowraft.spark.planner.types;

import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IntervalType;
import io.arrowraft.table.IntervalType.Unit;
import io.arrowraft.table.TextType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VarcharType;
import org.apache.spark.sql.types.YearMonthIntervalType;

/** Converts CHAR, VARCHAR, collated strings, intervals and VOID for {@link SparkTypes}. */
final class DomainSparkTypes {
  /** The units of intervals, indexed by Spark's field numbers. */
  private static final List<Unit> YEAR_MONTH = List.of(Unit.YEAR, Unit.MONTH);

  private static final List<Unit> DAY_TIME = List.of(Unit.DAY, Unit.HOUR, Unit.MINUTE, Unit.SECOND);

  private DomainSparkTypes() {}

  static org.apache.spark.sql.types.DataType toSpark(DataType.Domain type) {
    if (type instanceof TextType text) {
      return toSpark(text);
    }
    if (type instanceof IntervalType interval) {
      List<Unit> units = interval.isYearMonth() ? YEAR_MONTH : DAY_TIME;
      byte start = (byte) units.indexOf(interval.start());
      byte end = (byte) units.indexOf(interval.end());
      return interval.isYearMonth()
          ? DataTypes.createYearMonthIntervalType(start, end)
          : DataTypes.createDayTimeIntervalType(start, end);
    }
    return DataTypes.NullType;
  }

  private static StringType toSpark(TextType text) {
    int length = text.length().orElse(0);
    if (text.valueType().equals(DataType.STRING)) {
      if (text.length().isEmpty()) {
        return (StringType) DataTypes.StringType;
      }
      return text.padded() ? CharType.apply(length) : VarcharType.apply(length);
    }
    String collation = text.collation().orElseThrow();
    return text.length().isEmpty()
        ? StringType.apply(collation)
        : SparkInternals.collatedString(length, text.padded(), collation);
  }

  /** Returns empty if the type is none of the above and not STRING. */
  static Optional<DataType> fromSpark(org.apache.spark.sql.types.DataType type) {
    if (type instanceof StringType string) {
      OptionalInt length =
          type instanceof CharType fixed
              ? OptionalInt.of(fixed.length())
              : type instanceof VarcharType varying
                  ? OptionalInt.of(varying.length())
                  : OptionalInt.empty();
      return Optional.of(
          TextType.of(length, type instanceof CharType, Optional.of(string.collationName())));
    }
    if (type instanceof YearMonthIntervalType months) {
      return Optional.of(
          new IntervalType(YEAR_MONTH.get(months.startField()), YEAR_MONTH.get(months.endField())));
    }
    if (type instanceof DayTimeIntervalType micros) {
      return Optional.of(
          new IntervalType(DAY_TIME.get(micros.startField()), DAY_TIME.get(micros.endField())));
    }
    return type instanceof NullType ? Optional.of(DataType.VOID) : Optional.empty();
  }
}
