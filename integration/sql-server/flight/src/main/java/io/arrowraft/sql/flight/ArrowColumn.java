package io.arrowraft.sql.flight;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.Decimal256Vector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.ExtensionTypeVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.FixedSizeBinaryVector;
import org.apache.arrow.vector.Float2Vector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntervalYearVector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.VariableWidthFieldVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.LargeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.ArrayBasedMapData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimeType;
import org.apache.spark.sql.util.ArrowUtils;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/**
 * Reads the values of an Arrow vector that a client sent, in Catalyst's representation. Each Arrow
 * type maps to an SQL type that holds all of its values; where there is none, as for nanoseconds, a
 * value that would change is rejected. The values are copies, and outlive the batch.
 *
 * @param values returns the value at a position of the vector's current batch, or null
 */
record ArrowColumn(DataType type, IntFunction<Object> values) {
  private static final long MILLIS_PER_DAY = 86_400_000;

  static ArrowColumn of(FieldVector vector, DictionaryProvider dictionaries) {
    return new Mapping(vector.getName(), dictionaries).nullable(vector);
  }

  Object get(int position) {
    return values.apply(position);
  }

  /** The mapping of one top-level column and its children. */
  private record Mapping(String name, DictionaryProvider dictionaries) {
    ArrowColumn nullable(FieldVector vector) {
      ArrowColumn column = nonNull(vector);
      return new ArrowColumn(column.type, i -> vector.isNull(i) ? null : column.get(i));
    }

    private ArrowColumn nonNull(FieldVector vector) {
      DictionaryEncoding encoding = vector.getField().getDictionary();
      if (encoding != null) {
        return dictionary(
            (BaseIntVector) vector, dictionaries.lookup(encoding.getId()).getVector());
      }
      if (vector instanceof ExtensionTypeVector<?> extension) {
        return nonNull(extension.getUnderlyingVector());
      }
      ArrowType type = vector.getField().getType();
      return switch (type.getTypeID()) {
        case Null -> new ArrowColumn(DataTypes.NullType, i -> null);
        case Bool -> new ArrowColumn(DataTypes.BooleanType, i -> ((BitVector) vector).get(i) != 0);
        case Int -> integer((BaseIntVector) vector, (ArrowType.Int) type);
        case FloatingPoint -> floatingPoint(vector);
        case Decimal -> decimal(vector, (ArrowType.Decimal) type);
        case Utf8, LargeUtf8, Utf8View ->
            new ArrowColumn(
                DataTypes.StringType, i -> string((VariableWidthFieldVector) vector, i));
        case Binary, LargeBinary, BinaryView ->
            new ArrowColumn(DataTypes.BinaryType, ((VariableWidthFieldVector) vector)::get);
        case FixedSizeBinary ->
            new ArrowColumn(DataTypes.BinaryType, ((FixedSizeBinaryVector) vector)::get);
        case Date -> date(vector, (ArrowType.Date) type);
        case Time -> time(vector, (ArrowType.Time) type);
        case Timestamp -> timestamp(vector, (ArrowType.Timestamp) type);
        case Duration ->
            micros(
                DataTypes.createDayTimeIntervalType(),
                longs(vector),
                ((ArrowType.Duration) type).getUnit());
        case List, LargeList, FixedSizeList -> list(vector);
        case Map -> map((MapVector) vector);
        case Struct ->
            ArrowUtils.isVariantField(vector.getField())
                ? variant((StructVector) vector)
                : struct((StructVector) vector);
        case Interval -> months(vector);
        default -> throw unsupported(type, "Convert it to another type.");
      };
    }

    private ArrowColumn dictionary(BaseIntVector indices, FieldVector entries) {
      ArrowColumn decoded = nullable(entries);
      return new ArrowColumn(
          decoded.type,
          i -> {
            long index = indices.getValueAsLong(i);
            if (index < 0 || index >= entries.getValueCount()) {
              throw invalid("the index " + index, "Its dictionary has no such entry.");
            }
            return decoded.get((int) index);
          });
    }

    private static ArrowColumn integer(BaseIntVector vector, ArrowType.Int type) {
      return switch (type.getIsSigned() ? type.getBitWidth() : 2 * type.getBitWidth()) {
        case 8 -> new ArrowColumn(DataTypes.ByteType, i -> (byte) vector.getValueAsLong(i));
        case 16 -> new ArrowColumn(DataTypes.ShortType, i -> (short) vector.getValueAsLong(i));
        case 32 -> new ArrowColumn(DataTypes.IntegerType, i -> (int) vector.getValueAsLong(i));
        case 64 -> new ArrowColumn(DataTypes.LongType, vector::getValueAsLong);
        default ->
            new ArrowColumn(
                DataTypes.createDecimalType(20, 0),
                i ->
                    Decimal.apply(
                        new BigDecimal(((UInt8Vector) vector).getObjectNoOverflow(i)), 20, 0));
      };
    }

    private static ArrowColumn floatingPoint(FieldVector vector) {
      if (vector instanceof Float8Vector doubles) {
        return new ArrowColumn(DataTypes.DoubleType, doubles::get);
      }
      return vector instanceof Float2Vector halves
          ? new ArrowColumn(DataTypes.FloatType, halves::getValueAsFloat)
          : new ArrowColumn(DataTypes.FloatType, ((Float4Vector) vector)::get);
    }

    private ArrowColumn decimal(FieldVector vector, ArrowType.Decimal type) {
      int scale = Math.max(type.getScale(), 0);
      int precision = Math.max(type.getPrecision() - Math.min(type.getScale(), 0), scale);
      if (precision > DecimalType.MAX_PRECISION()) {
        throw unsupported(type, "Convert it to a decimal with at most 38 digits.");
      }
      return new ArrowColumn(
          DataTypes.createDecimalType(precision, scale),
          i -> {
            BigDecimal value =
                vector instanceof Decimal256Vector wide
                    ? wide.getObject(i)
                    : ((DecimalVector) vector).getObject(i);
            if (value.setScale(scale).precision() > precision) {
              throw invalid(value, "Its type allows only " + precision + " digits.");
            }
            return Decimal.apply(value, precision, scale);
          });
    }

    private UTF8String string(VariableWidthFieldVector vector, int position) {
      UTF8String value = UTF8String.fromBytes(vector.get(position));
      if (!value.isValid()) {
        throw invalid("a string that is not valid UTF-8", "Send it as binary.");
      }
      return value;
    }

    private ArrowColumn date(FieldVector vector, ArrowType.Date type) {
      if (type.getUnit() == DateUnit.DAY) {
        return new ArrowColumn(DataTypes.DateType, ((DateDayVector) vector)::get);
      }
      IntToLongFunction millis = longs(vector);
      return new ArrowColumn(
          DataTypes.DateType,
          i -> {
            long value = millis.applyAsLong(i);
            int days = (int) (value / MILLIS_PER_DAY);
            if (days * MILLIS_PER_DAY != value) {
              throw invalid(value + " ms", "A date must be a whole number of days.");
            }
            return days;
          });
    }

    private ArrowColumn time(FieldVector vector, ArrowType.Time type) {
      IntToLongFunction units =
          type.getBitWidth() == 32 ? i -> vector.getDataBuffer().getInt(4L * i) : longs(vector);
      ArrowColumn micros = micros(new TimeType(TimeType.MICROS_PRECISION()), units, type.getUnit());
      return new ArrowColumn(
          micros.type,
          i -> {
            long value = (Long) micros.get(i);
            if (value < 0 || value >= MILLIS_PER_DAY * 1_000) {
              throw invalid(value + " microseconds", "A time must be within one day.");
            }
            return value * 1_000;
          });
    }

    private ArrowColumn timestamp(FieldVector vector, ArrowType.Timestamp type) {
      boolean hasZone = type.getTimezone() != null && !type.getTimezone().isEmpty();
      DataType sqlType = hasZone ? DataTypes.TimestampType : DataTypes.TimestampNTZType;
      return micros(sqlType, longs(vector), type.getUnit());
    }

    private static IntToLongFunction longs(FieldVector vector) {
      return i -> vector.getDataBuffer().getLong(8L * i);
    }

    private ArrowColumn micros(DataType type, IntToLongFunction values, TimeUnit unit) {
      long factor =
          switch (unit) {
            case SECOND -> 1_000_000;
            case MILLISECOND -> 1_000;
            case MICROSECOND, NANOSECOND -> 1;
          };
      long divisor = unit == TimeUnit.NANOSECOND ? 1_000 : 1;
      return new ArrowColumn(
          type,
          i -> {
            long value = values.applyAsLong(i);
            if (value % divisor != 0) {
              throw invalid(
                  value + " ns",
                  "The highest supported precision is microseconds. Round the column first.");
            }
            if (value > Long.MAX_VALUE / factor || value < Long.MIN_VALUE / factor) {
              throw invalid(value, "It is outside the range of " + type.sql() + ".");
            }
            return value * factor / divisor;
          });
    }

    private ArrowColumn list(FieldVector vector) {
      ArrowColumn elements = nullable(vector.getChildrenFromFields().get(0));
      IntUnaryOperator offsets;
      if (vector instanceof FixedSizeListVector fixed) {
        offsets = i -> Math.multiplyExact(i, fixed.getListSize());
      } else if (vector instanceof LargeListVector large) {
        offsets = i -> Math.toIntExact(large.getOffsetBuffer().getLong(8L * i));
      } else {
        offsets = offsets((ListVector) vector);
      }
      return new ArrowColumn(
          DataTypes.createArrayType(elements.type), i -> slice(vector, elements, offsets, i));
    }

    private static IntUnaryOperator offsets(ListVector vector) {
      return i -> vector.getOffsetBuffer().getInt(4L * i);
    }

    private ArrowColumn map(MapVector vector) {
      List<FieldVector> entry = vector.getDataVector().getChildrenFromFields();
      ArrowColumn keys = nullable(entry.get(0));
      ArrowColumn values = nullable(entry.get(1));
      IntUnaryOperator offsets = offsets(vector);
      return new ArrowColumn(
          DataTypes.createMapType(keys.type, values.type),
          i ->
              new ArrayBasedMapData(
                  slice(vector, keys, offsets, i), slice(vector, values, offsets, i)));
    }

    private ArrayData slice(
        FieldVector list, ArrowColumn elements, IntUnaryOperator offsets, int position) {
      int start = offsets.applyAsInt(position);
      int end = offsets.applyAsInt(position + 1);
      if (start < 0 || end < start || end > list.getChildrenFromFields().get(0).getValueCount()) {
        throw invalid("the offsets " + start + " to " + end, "The batch is corrupt.");
      }
      Object[] values = new Object[end - start];
      for (int i = 0; i < values.length; i++) {
        values[i] = elements.get(start + i);
      }
      return new GenericArrayData(values);
    }

    private ArrowColumn months(FieldVector vector) {
      if (vector instanceof IntervalYearVector months) {
        return new ArrowColumn(DataTypes.createYearMonthIntervalType(), months::get);
      }
      throw unsupported(vector.getField().getType(), "Convert it to a duration.");
    }

    /** Reads Spark's representation of a variant. */
    private ArrowColumn variant(StructVector vector) {
      ArrowColumn values = nullable(vector.getChild("value"));
      ArrowColumn metadata = nullable(vector.getChild("metadata"));
      return new ArrowColumn(
          DataTypes.VariantType,
          i -> {
            if (values.get(i) instanceof byte[] value && metadata.get(i) instanceof byte[] keys) {
              // The table's validation rejects corrupt bytes, which Spark's readers would trust.
              Variant valid = Variant.of(keys, value);
              return new VariantVal(valid.value(), valid.metadata());
            }
            throw invalid("a variant without its two binary parts", "Send it as JSON text.");
          });
    }

    private ArrowColumn struct(StructVector vector) {
      List<FieldVector> children = vector.getChildrenFromFields();
      List<ArrowColumn> fields = children.stream().map(this::nullable).toList();
      StructType type = new StructType();
      for (int i = 0; i < fields.size(); i++) {
        type = type.add(children.get(i).getName(), fields.get(i).type);
      }
      return new ArrowColumn(
          type, i -> new GenericInternalRow(fields.stream().map(field -> field.get(i)).toArray()));
    }

    private SqlException unsupported(ArrowType type, String remedy) {
      return SqlError.UNSUPPORTED.exception(
          "Column '%s' has the Arrow type %s, which has no SQL equivalent. %s", name, type, remedy);
    }

    private SqlException invalid(Object value, String remedy) {
      return SqlError.INVALID_VALUE.exception("Column '%s' contains %s. %s", name, value, remedy);
    }
  }
}
