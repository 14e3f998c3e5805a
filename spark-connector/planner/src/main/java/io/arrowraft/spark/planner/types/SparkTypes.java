package io.arrowraft.spark.planner.types;

import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import org.apache.spark.sql.types.CalendarIntervalType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;

/** Converts between table column types and Spark types. */
public final class SparkTypes {
  private SparkTypes() {}

  /** Returns the Spark type of a column type's values. JSON, CHAR and VARCHAR map to STRING. */
  public static org.apache.spark.sql.types.DataType toSpark(DataType type) {
    return type.isNested()
        ? NestedSparkTypes.toSpark(type, SparkTypes::toSpark)
        : declared(type.valueType());
  }

  /**
   * Returns the Spark type with which a table declares a column type. It retains CHAR and VARCHAR
   * at every level, so that Spark checks lengths and pads the operands of comparisons.
   */
  public static org.apache.spark.sql.types.DataType declared(DataType declared) {
    if (declared instanceof DataType.Domain domain) {
      return DomainSparkTypes.toSpark(domain);
    }
    DataType type = declared.valueType();
    return switch (type.kind()) {
      case BOOLEAN -> DataTypes.BooleanType;
      case TINYINT -> DataTypes.ByteType;
      case SMALLINT -> DataTypes.ShortType;
      case INTEGER -> DataTypes.IntegerType;
      case BIGINT -> DataTypes.LongType;
      case FLOAT -> DataTypes.FloatType;
      case DOUBLE -> DataTypes.DoubleType;
      case DECIMAL -> {
        DataType.Decimal decimal = (DataType.Decimal) type;
        yield DataTypes.createDecimalType(decimal.precision(), decimal.scale());
      }
      case STRING, JSON -> DataTypes.StringType;
      case BINARY -> DataTypes.BinaryType;
      case DATE -> DataTypes.DateType;
      case TIMESTAMP -> DataTypes.TimestampType;
      case TIMESTAMP_NTZ -> DataTypes.TimestampNTZType;
      case VARIANT -> DataTypes.VariantType;
      case ARRAY, MAP, STRUCT -> NestedSparkTypes.toSpark(type, SparkTypes::declared);
    };
  }

  /**
   * Returns the column type for a Spark type, or empty if it contains an unsupported type. Struct
   * fields are numbered from 1.
   */
  public static Optional<DataType> fromSpark(org.apache.spark.sql.types.DataType type) {
    if (type instanceof UserDefinedType<?> defined) {
      return fromSpark(defined.sqlType());
    }
    if (NestedSparkTypes.isNested(type)) {
      return NestedSparkTypes.fromSpark(type);
    }
    if (type instanceof DecimalType decimal) {
      return decimal.scale() < 0 || decimal.scale() > decimal.precision()
          ? Optional.empty()
          : Optional.of(DataType.decimal(decimal.precision(), decimal.scale()));
    }
    for (DataType.Kind kind : DataType.Kind.values()) {
      if (!kind.hasParameters()
          && kind != DataType.Kind.JSON
          && toSpark(DataType.of(kind)).equals(type)) {
        return Optional.of(DataType.of(kind));
      }
    }
    return DomainSparkTypes.fromSpark(type);
  }

  /** Returns advice on what to use instead of a type for which {@link #fromSpark} is empty. */
  public static String alternative(org.apache.spark.sql.types.DataType type) {
    // Some of these classes do not exist in all supported Spark versions.
    if (contains(type, "time(")) {
      return "Store a time of day as INTERVAL HOUR TO SECOND or as a STRING.";
    }
    if (contains(type, "geo")) {
      return "Store it as BINARY with st_asbinary, or as GeoJSON in a VARIANT.";
    }
    if (type.existsRecursively(part -> part instanceof CalendarIntervalType)) {
      return "Use INTERVAL YEAR TO MONTH or INTERVAL DAY TO SECOND, for example with make_ym_interval or make_dt_interval.";
    }
    if (type.existsRecursively(part -> part instanceof DecimalType of && of.scale() < 0)) {
      return "Cast it to a DECIMAL whose scale is not negative.";
    }
    return "Cast it to STRING, or serialize it to BINARY.";
  }

  private static boolean contains(org.apache.spark.sql.types.DataType type, String namePrefix) {
    return type.existsRecursively(part -> part.typeName().startsWith(namePrefix));
  }

  /**
   * Returns the scalar column type for a Spark type, or empty for any other type. Unlike {@link
   * #fromSpark}, it never fails on a nested type that a table cannot have.
   */
  public static Optional<DataType> scalarFromSpark(org.apache.spark.sql.types.DataType type) {
    return NestedSparkTypes.isNested(type) || type instanceof UserDefinedType<?>
        ? Optional.empty()
        : fromSpark(type).filter(DataType::isScalar);
  }

  /** Returns the Spark schema of a table. */
  public static StructType schema(TableSchema table) {
    StructType result = new StructType();
    for (Column column : table.columns()) {
      result = result.add(field(column));
    }
    return result;
  }

  /** Returns the Spark field for a column. */
  public static StructField field(Column column) {
    return DataTypes.createStructField(column.name(), toSpark(column.type()), column.nullable());
  }
}
