package io.arrowraft.sql.execute.write;

import io.arrowraft.sql.error.SqlError;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/**
 * Rejects an ingested value whose conversion to its column's type has lost digits or a time of day.
 * A fraction may be rounded for a {@code FLOAT} or {@code DOUBLE} column, which is approximate.
 */
record RoundingCheck(String column, ZoneId zone) {
  void verify(Object input, DataType from, Object stored, DataType to) {
    if (input == null || stored == null || from.equals(to)) {
      return;
    }
    if (from instanceof NumericType && to instanceof NumericType) {
      verifyNumber(input, from, stored, to);
    } else if (to instanceof DateType
        && (from instanceof TimestampType || from instanceof TimestampNTZType)) {
      ZoneId local = from instanceof TimestampType ? zone : ZoneOffset.UTC;
      if (DateTimeUtils.daysToMicros((Integer) stored, local) != (Long) input) {
        throw rejected(
            DateTimeUtils.microsToInstant((Long) input).atZone(local).toLocalDateTime(), to);
      }
    } else if (from instanceof ArrayType source && to instanceof ArrayType target) {
      verifyAll((ArrayData) input, source.elementType(), (ArrayData) stored, target.elementType());
    } else if (from instanceof MapType source && to instanceof MapType target) {
      MapData before = (MapData) input;
      MapData after = (MapData) stored;
      verifyAll(before.keyArray(), source.keyType(), after.keyArray(), target.keyType());
      verifyAll(before.valueArray(), source.valueType(), after.valueArray(), target.valueType());
    } else if (from instanceof StructType source && to instanceof StructType target) {
      for (int i = 0; i < source.size(); i++) {
        DataType before = source.fields()[i].dataType();
        DataType after = target.fields()[i].dataType();
        verify(
            ((InternalRow) input).get(i, before),
            before,
            ((InternalRow) stored).get(i, after),
            after);
      }
    }
  }

  private void verifyAll(ArrayData input, DataType from, ArrayData stored, DataType to) {
    for (int i = 0; i < input.numElements(); i++) {
      verify(input.get(i, from), from, stored.get(i, to), to);
    }
  }

  private void verifyNumber(Object input, DataType from, Object stored, DataType to) {
    boolean exactColumn = to instanceof IntegralType || to instanceof DecimalType;
    boolean integerInput = from instanceof IntegralType;
    // An integer that does not fit an exact column has already failed as an overflow.
    if (exactColumn == integerInput || exact(input).compareTo(exact(stored)) == 0) {
      return;
    }
    // The double 0.1 stands for the decimal 0.1, although its binary value is slightly larger.
    if (!exactColumn || new BigDecimal(input.toString()).compareTo(exact(stored)) != 0) {
      throw rejected(input, to);
    }
  }

  private static BigDecimal exact(Object number) {
    if (number instanceof Decimal decimal) {
      return decimal.toJavaBigDecimal();
    }
    return number instanceof Double || number instanceof Float
        ? new BigDecimal(((Number) number).doubleValue())
        : BigDecimal.valueOf(((Number) number).longValue());
  }

  private RuntimeException rejected(Object value, DataType type) {
    return SqlError.INVALID_VALUE.exception(
        "The value %s would be rounded to %s in column %s. Round the input first, or change the"
            + " column's type.",
        value, type.sql(), column);
  }
}
