package io.arrowraft.cli.transfer;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.types.variant.Variant;
import org.apache.spark.types.variant.VariantUtil;
import org.apache.spark.unsafe.types.VariantVal;

/** Rejects the variants that would be imported from their JSON text as different values. */
final class TextVariants {
  private TextVariants() {}

  /** Checks a row of a JSON Lines file, in which a column that is {@code null} is SQL's NULL. */
  static void checkRow(InternalRow row, StructType schema) {
    for (int i = 0; i < schema.size(); i++) {
      if (!row.isNullAt(i)) {
        StructField column = schema.fields()[i];
        Object value = row.get(i, column.dataType());
        if (value instanceof VariantVal variant && of(variant).getType() == VariantUtil.Type.NULL) {
          throw rejected("JSON's null, which would be imported as SQL's NULL");
        }
        check(value, column.dataType());
      }
    }
  }

  /** Checks a value, within which a variant that is {@code null} is JSON's null. */
  static void check(Object value, DataType type) {
    if (type instanceof VariantType) {
      if (value == null) {
        throw rejected("SQL's NULL inside another value, which would be imported as JSON's null");
      }
      check(of((VariantVal) value));
    } else if (value == null || !type.existsRecursively(VariantType.class::isInstance)) {
      return;
    } else if (type instanceof ArrayType array) {
      checkElements((ArrayData) value, array.elementType());
    } else if (type instanceof MapType map) {
      checkElements(((MapData) value).valueArray(), map.valueType());
    } else if (type instanceof StructType struct && value instanceof InternalRow row) {
      for (int i = 0; i < struct.size(); i++) {
        DataType field = struct.fields()[i].dataType();
        check(row.isNullAt(i) ? null : row.get(i, field), field);
      }
    }
  }

  private static void checkElements(ArrayData elements, DataType type) {
    for (int i = 0; i < elements.numElements(); i++) {
      check(elements.isNullAt(i) ? null : elements.get(i, type), type);
    }
  }

  private static void check(Variant variant) {
    switch (variant.getType()) {
      case OBJECT -> {
        for (int i = 0; i < variant.objectSize(); i++) {
          check(variant.getFieldAtIndex(i).value);
        }
      }
      case ARRAY -> {
        for (int i = 0; i < variant.arraySize(); i++) {
          check(variant.getElementAtIndex(i));
        }
      }
      case NULL, BOOLEAN, LONG, DECIMAL, STRING -> {}
      case FLOAT -> requireFinite(variant.getFloat());
      case DOUBLE -> requireFinite(variant.getDouble());
      default -> throw rejected("a " + variant.getType() + ", which would be imported as a string");
    }
  }

  private static void requireFinite(double number) {
    if (!Double.isFinite(number)) {
      throw rejected(number + ", which JSON cannot represent");
    }
  }

  private static Variant of(VariantVal value) {
    return new Variant(value.getValue(), value.getMetadata());
  }

  private static IllegalArgumentException rejected(String content) {
    return new IllegalArgumentException(
        "A VARIANT contains %s. Export to Parquet, or convert the column with to_json in --query."
            .formatted(content));
  }
}
