package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.PathReference;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Maps Spark's reads of ARRAY, MAP, STRUCT and VARIANT columns to column paths.
 *
 * <p>A struct is read as separate columns, so that each field has a column chunk of its own. For
 * {@code SELECT address.city, tags} the stores return the presence of {@code address}, then {@code
 * address.city}, then {@code tags}. The reader reassembles the struct.
 */
public final class NestedColumns {
  /**
   * Maximum number of columns into which one scan splits structs. Further structs are each read as
   * one value, which keeps the plan within the limit on columns.
   */
  private static final int SPLIT_COLUMNS_MAX = 256;

  private NestedColumns() {}

  /** Returns a reference to the entire value of a column, as the given subset of its type. */
  static PathReference whole(TableSchema schema, Column column, DataType type) {
    return new PathReference(
        schema.indexOf(column.id()),
        ColumnPath.WHOLE,
        type,
        QuotingUtils.quoteIfNeeded(column.name()));
  }

  /**
   * Returns a reference to a field of a struct.
   *
   * @throws NotPushableException if the struct is computed instead of stored
   */
  static PathReference field(Expression struct, String name) {
    if (struct instanceof PathReference parent
        && parent.path().extraction() instanceof ColumnPath.Value
        && parent.type() instanceof DataType.StructType type) {
      return field(
          parent,
          type.field(name)
              .orElseThrow(() -> new NotPushableException(name + " is not a stored field")));
    }
    throw new NotPushableException(name + " is not a field of a stored struct");
  }

  private static PathReference field(PathReference parent, DataType.Field field) {
    return new PathReference(
        parent.index(),
        parent.path().field(field.id()),
        field.type(),
        parent.name() + "." + QuotingUtils.quoteIfNeeded(field.name()));
  }

  /**
   * Returns an expression that is NULL exactly if {@code value} is. For a nested value, it does not
   * read the contents.
   */
  static Expression presence(Expression value) {
    return value instanceof PathReference reference && isWholeDocument(reference)
        ? new PathReference(
            reference.index(),
            reference.path().extracting(new ColumnPath.Presence()),
            DataType.BOOLEAN,
            reference.name())
        : value;
  }

  private static boolean isWholeDocument(PathReference reference) {
    ColumnPath.Extraction extraction = reference.path().extraction();
    return extraction instanceof ColumnPath.JsonText
        || (extraction instanceof ColumnPath.Value && !reference.type().isScalar());
  }

  /**
   * Returns a declared type with only those struct fields, at any depth, that Spark requires. They
   * have Spark's order and spelling, which a Dataset keeps when the table's fields are moved.
   */
  public static DataType pruned(DataType declared, org.apache.spark.sql.types.DataType required) {
    if (declared instanceof DataType.ArrayType array && required instanceof ArrayType wanted) {
      return new DataType.ArrayType(
          pruned(array.element(), wanted.elementType()), array.containsNull());
    }
    if (declared instanceof DataType.MapType map && required instanceof MapType wanted) {
      return new DataType.MapType(
          pruned(map.key(), wanted.keyType()),
          pruned(map.value(), wanted.valueType()),
          map.valueContainsNull());
    }
    if (declared instanceof DataType.StructType struct && required instanceof StructType wanted) {
      return new DataType.StructType(
          Arrays.stream(wanted.fields()).map(field -> pruned(struct, field)).toList(),
          struct.lastFieldId());
    }
    return declared;
  }

  private static DataType.Field pruned(DataType.StructType struct, StructField required) {
    DataType.Field field =
        struct
            .field(required.name())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        struct.sql() + " has no field " + required.name() + "."));
    return new DataType.Field(
        field.id(),
        required.name(),
        pruned(field.type(), required.dataType()),
        field.nullable(),
        field.comment());
  }

  /**
   * Returns the columns that the stores send for a scan's output.
   *
   * @param positions the table positions of the output columns
   * @param pruned the types of the columns of which Spark requires only some fields, by position
   */
  public static List<Expression> outputs(
      TableMapping mapping, List<Integer> positions, Map<Integer, DataType> pruned) {
    TableSchema schema = mapping.table();
    List<Expression> outputs = new ArrayList<>();
    int splitColumns = 0;
    for (int position : positions) {
      if (position >= schema.columns().size()) {
        outputs.add(
            NativeColumn.at(schema, position)
                .map(metadata -> TikvExpressions.stored(schema, metadata.column()))
                .orElseGet(
                    () ->
                        Expression.column(
                            position, HiddenColumn.at(schema, position).orElseThrow().type())));
        continue;
      }
      Column column = schema.columns().get(position);
      if (!mapping.isStored(column)) {
        outputs.add(MappedValues.of(mapping, column).orElseThrow());
        continue;
      }
      if (column.type().isScalar()) {
        outputs.add(Expression.column(position, column.type()));
        continue;
      }
      PathReference whole = whole(schema, column, pruned.getOrDefault(position, column.declared()));
      List<Expression> parts = new ArrayList<>();
      split(whole, parts);
      if (splitColumns + parts.size() <= SPLIT_COLUMNS_MAX) {
        splitColumns += parts.size();
        outputs.addAll(parts);
      } else {
        outputs.add(whole);
      }
    }
    return outputs;
  }

  private static void split(PathReference value, List<Expression> parts) {
    if (value.type() instanceof DataType.StructType struct) {
      parts.add(presence(value));
      struct.fields().forEach(field -> split(field(value, field), parts));
    } else {
      parts.add(value);
    }
  }

  /**
   * Describes for EXPLAIN what a scan reads of a nested column, such as {@code address.city},
   * {@code null flag of address} or {@code items as array<struct<sku:string>>}.
   */
  public static String describe(TableSchema schema, Column column, ScanColumn scanned) {
    PathReference part = whole(schema, column, column.declared());
    for (int id : scanned.path().fieldIds()) {
      part = field(part, ((DataType.StructType) part.type()).fieldById(id).orElseThrow());
    }
    if (scanned.path().extraction() instanceof ColumnPath.Presence) {
      return "null flag of " + part.name();
    }
    if (scanned.path().entersVariant()) {
      return part.name() + VariantColumns.suffix(scanned.path().extraction(), scanned.type());
    }
    return part.type().equals(scanned.type())
        ? part.name()
        : part.name() + " as " + SparkTypes.toSpark(scanned.type()).simpleString();
  }
}
