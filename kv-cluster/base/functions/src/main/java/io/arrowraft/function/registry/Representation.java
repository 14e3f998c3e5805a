package io.arrowraft.function.registry;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.Variant;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The Java types in which a {@link Scalar} method receives and returns SQL values. */
enum Representation {
  BOOLEAN(boolean.class, Kind.BOOLEAN),
  INT(int.class, Kind.INTEGER, Kind.SMALLINT, Kind.TINYINT),
  LONG(long.class, Kind.BIGINT, Kind.INTEGER, Kind.SMALLINT, Kind.TINYINT),
  FLOAT(float.class, Kind.FLOAT),
  DOUBLE(double.class, Kind.DOUBLE, Kind.FLOAT),
  DECIMAL(BigDecimal.class, Kind.DECIMAL),
  TEXT(Text.class, Kind.STRING),
  STRING(String.class, Kind.STRING),
  BYTES(byte[].class, Kind.BINARY),
  VARIANT(Variant.class, Kind.VARIANT);

  private final Class<?> javaType;

  @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
  private final List<Kind> defaultKinds;

  Representation(Class<?> javaType, Kind... defaultKinds) {
    this.javaType = javaType;
    this.defaultKinds = List.of(defaultKinds);
  }

  /** Returns the representation of a class, which may be boxed. */
  static Optional<Representation> of(Class<?> type) {
    Class<?> unboxed = MethodType.methodType(type).unwrap().returnType();
    return Arrays.stream(values()).filter(each -> each.javaType == unboxed).findFirst();
  }

  /** Returns the SQL types of a parameter or a result, of which the first is the widest. */
  List<Kind> kindsOf(AnnotatedElement declaration) {
    SqlType declared = declaration.getAnnotation(SqlType.class);
    return declared == null ? defaultKinds : List.of(declared.value());
  }

  /** Reads an argument that is not NULL. */
  Object read(RowFunction.Arguments arguments, int position) {
    return switch (this) {
      case BOOLEAN -> arguments.number(position) != 0;
      case INT -> (int) arguments.number(position);
      case LONG -> arguments.number(position);
      case FLOAT -> (float) arguments.floating(position);
      case DOUBLE -> arguments.floating(position);
      case DECIMAL -> arguments.decimal(position);
      case TEXT -> arguments.text(position);
      case STRING -> arguments.text(position).toString();
      case BYTES -> arguments.bytes(position);
      case VARIANT -> arguments.variant(position);
    };
  }

  void write(Object value, DataType type, RowFunction.Result result) {
    switch (this) {
      case BOOLEAN -> result.set((Boolean) value ? 1 : 0);
      case INT, LONG -> result.set(((Number) value).longValue());
      case FLOAT, DOUBLE -> result.set(((Number) value).doubleValue());
      case DECIMAL -> result.set(unscaled((BigDecimal) value, (DataType.Decimal) type));
      case TEXT -> result.set((Text) value);
      case STRING -> result.set((String) value);
      case BYTES -> result.set(Text.wrap((byte[]) value));
      case VARIANT -> result.set((Variant) value);
    }
  }

  private static BigInteger unscaled(BigDecimal value, DataType.Decimal type) {
    BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      throw EvaluationError.OUT_OF_RANGE.exception(
          "The value %s is out of the range of %s.", rounded.toPlainString(), type.sql());
    }
    return rounded.unscaledValue();
  }
}
