package io.arrowraft.spark.planner.catalyst;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Text;
import io.arrowraft.function.value.ValueCall;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** Converts Catalyst's types and values to those of a {@link ValueCall}, and back. */
final class LibraryValues {
  private LibraryValues() {}

  /** Returns the type as which a function sees a value. It ignores collations and lengths. */
  static io.arrowraft.table.DataType typeOf(DataType type) {
    if (type instanceof StringType) {
      return io.arrowraft.table.DataType.STRING;
    } else if (type instanceof VariantType) {
      return io.arrowraft.table.DataType.VARIANT;
    }
    return SparkTypes.scalarFromSpark(type)
        .orElseThrow(
            () ->
                EvaluationError.INVALID_ARGUMENT.exception(
                    "A value of the type %s cannot be passed to this function. Cast it.",
                    type.sql()))
        .valueType();
  }

  static Object fromCatalyst(Object value) {
    if (value instanceof UTF8String text) {
      // Spark reuses the buffers of rows and batches, and a result may share the bytes of an
      // argument.
      return Text.wrap(text.copy().getBytes());
    } else if (value instanceof Decimal decimal) {
      return decimal.toJavaBigDecimal();
    }
    return value instanceof VariantVal variant
        ? Variant.wrap(variant.getMetadata(), variant.getValue())
        : value;
  }

  /** Like {@link #fromCatalyst}, but widens numbers, as the constants of a signature require. */
  static Object constant(Object value) {
    if (value instanceof Float || value instanceof Double) {
      return ((Number) value).doubleValue();
    }
    return value instanceof Number number ? (Object) number.longValue() : fromCatalyst(value);
  }

  static Object toCatalyst(Object value, io.arrowraft.table.DataType type) {
    if (value instanceof Text text) {
      return UTF8String.fromBytes(text.array(), text.offset(), text.length());
    } else if (value instanceof Variant variant) {
      return new VariantVal(variant.value(), variant.metadata());
    } else if (type instanceof io.arrowraft.table.DataType.Decimal decimal) {
      return Decimal.apply((BigDecimal) value, decimal.precision(), decimal.scale());
    }
    return switch (type.kind()) {
      case TINYINT -> ((Number) value).byteValue();
      case SMALLINT -> ((Number) value).shortValue();
      case INTEGER, DATE -> ((Number) value).intValue();
      case FLOAT -> ((Number) value).floatValue();
      default -> value;
    };
  }
}
