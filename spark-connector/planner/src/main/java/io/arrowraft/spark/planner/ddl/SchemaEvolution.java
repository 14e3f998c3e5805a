package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.DataType.Field;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;

/**
 * Decides which changes of {@code WITH SCHEMA EVOLUTION} apply to a table. Spark proposes the type
 * of the source for every column whose type differs, even if that type is narrower.
 */
public final class SchemaEvolution {
  private SchemaEvolution() {}

  /**
   * Returns whether Spark should request the column change. If this returns false, Spark casts the
   * source values to the column's current type instead. If that cast would round values, even an
   * unsupported change is requested, so that the statement fails.
   */
  public static boolean requests(TableSchema table, TableChange.ColumnChange change) {
    Optional<io.arrowraft.table.DataType> current =
        new FieldChanges(table, change).field().map(Field::type);
    if (!(change instanceof TableChange.UpdateColumnType update) || current.isEmpty()) {
      return true;
    }
    DataType source = update.newDataType();
    if (source instanceof StringType && current.get().kind() == Kind.STRING) {
      return false; // keep the column's length and collation
    }
    if (isConvertedByWriters(table, update)) {
      return false;
    }
    return SparkTypes.fromSpark(source)
            .filter(type -> SchemaStep.isWider(current.get(), type))
            .isPresent()
        || !castKeepsValues(source, SparkTypes.toSpark(current.get().valueType()));
  }

  /** Returns whether the proposed type is the one in which Spark sees a MySQL column. */
  private static boolean isConvertedByWriters(
      TableSchema table, TableChange.UpdateColumnType update) {
    return table
        .column(update.fieldNames()[0])
        .flatMap(
            column ->
                SparkTypes.scalarFromSpark(update.newDataType())
                    .filter(type -> TableMapping.isConvertedType(column, type)))
        .isPresent();
  }

  /**
   * Returns whether the cast preserves values. Casts that fail on overflow and casts that Spark
   * regards as widening qualify.
   */
  private static boolean castKeepsValues(DataType source, DataType column) {
    if (source instanceof DecimalType decimal) {
      int scale = column instanceof DecimalType target ? target.scale() : 0;
      if (decimal.scale() <= scale
          || column.equals(DataTypes.DoubleType)
          || column.equals(DataTypes.FloatType)) {
        return true;
      }
    }
    return source instanceof IntegralType || Cast.canUpCast(source, column);
  }
}
