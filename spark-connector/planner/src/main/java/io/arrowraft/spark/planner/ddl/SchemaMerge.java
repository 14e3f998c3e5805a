package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Implements the option {@code mergeSchema}: finds the columns and struct fields that a table lacks
 * for some rows, and the types that are too narrow for them. Names are matched ignoring case.
 */
public final class SchemaMerge {
  private final TableSchema table;
  private final List<TableChange> changes = new ArrayList<>();

  private SchemaMerge(TableSchema table) {
    this.table = table;
  }

  /**
   * Returns the schema that the {@link #changes} would give the table, without changing the table.
   * Fails if a type can be neither widened nor cast without loss.
   */
  public static TableSchema preview(TableSchema table, StructType rows) {
    return AlterTableTranslator.preview(table, changes(table, rows));
  }

  /** Renames the columns and fields of rows that are written by position to those of the table. */
  public static StructType namedByPosition(StructType rows, StructType table) {
    StructField[] fields = rows.fields().clone();
    for (int i = 0; i < Math.min(fields.length, table.size()); i++) {
      StructField target = table.fields()[i];
      fields[i] =
          DataTypes.createStructField(
              target.name(), renamed(fields[i].dataType(), target.dataType()), true);
    }
    return new StructType(fields);
  }

  private static DataType renamed(DataType source, DataType target) {
    if (source instanceof StructType from && target instanceof StructType to) {
      return namedByPosition(from, to);
    }
    if (source instanceof ArrayType from && target instanceof ArrayType to) {
      return new ArrayType(renamed(from.elementType(), to.elementType()), true);
    }
    if (source instanceof MapType from && target instanceof MapType to) {
      return new MapType(
          renamed(from.keyType(), to.keyType()), renamed(from.valueType(), to.valueType()), true);
    }
    return source;
  }

  /** Returns the changes after which the table can store the rows. */
  public static TableChange[] changes(TableSchema table, StructType rows) {
    SchemaMerge merge = new SchemaMerge(table);
    merge.compare(List.of(), rows, SparkTypes.schema(table));
    return merge.changes.toArray(TableChange[]::new);
  }

  private void compare(List<String> path, DataType source, DataType target) {
    if (source instanceof StructType from && target instanceof StructType to) {
      for (StructField field : from.fields()) {
        List<String> inner = child(path, field.name());
        Arrays.stream(to.fields())
            .filter(known -> known.name().equalsIgnoreCase(field.name()))
            .findFirst()
            .ifPresentOrElse(
                known -> compare(inner, field.dataType(), known.dataType()),
                () ->
                    changes.add(
                        TableChange.addColumn(
                            inner.toArray(String[]::new), field.dataType().asNullable())));
      }
    } else if (source instanceof ArrayType from && target instanceof ArrayType to) {
      compare(child(path, "element"), from.elementType(), to.elementType());
    } else if (source instanceof MapType from && target instanceof MapType to) {
      compare(child(path, "key"), from.keyType(), to.keyType());
      compare(child(path, "value"), from.valueType(), to.valueType());
    } else if (!source.equals(target) && !(source instanceof NullType)) {
      TableChange change =
          TableChange.updateColumnType(path.toArray(String[]::new), covering(source, target));
      if (SchemaEvolution.requests(table, (TableChange.ColumnChange) change)) {
        changes.add(change);
      }
    }
  }

  /** For two decimals, returns the type that holds the values of both, if there is one. */
  private static DataType covering(DataType source, DataType target) {
    if (source instanceof DecimalType from && target instanceof DecimalType to) {
      int scale = Math.max(from.scale(), to.scale());
      int precision =
          scale + Math.max(from.precision() - from.scale(), to.precision() - to.scale());
      return precision <= DecimalType.MAX_PRECISION() ? new DecimalType(precision, scale) : source;
    }
    return source;
  }

  private static List<String> child(List<String> path, String name) {
    return Stream.concat(path.stream(), Stream.of(name)).toList();
  }
}
