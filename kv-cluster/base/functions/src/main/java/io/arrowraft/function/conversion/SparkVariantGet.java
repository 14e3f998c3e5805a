package io.arrowraft.function.conversion;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.function.Types;
import io.arrowraft.function.time.DateCasts;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/** Spark's {@code variant_get} for one value. A scan reads a path as a column instead. */
public final class SparkVariantGet extends RowFunction {
  private static final long MICROS_PER_SECOND = 1_000_000;

  /** The first limit on a text, which can be much larger than its variant. */
  private static final int TEXT_LENGTH_MIN = 1 << 16;

  private final String path;
  private final ZoneId zone;

  private SparkVariantGet(String path, ZoneId zone) {
    this.path = path;
    this.zone = zone;
  }

  /**
   * Extracts a string, number, BOOLEAN or DATE from a variant, given a constant path and time zone.
   */
  @Scalar(value = "spark.variant_get", canFail = true)
  public static RowFunction variantGet() {
    return new SparkVariantGet("$", ZoneOffset.UTC);
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(
        arguments,
        DataType.STRING,
        DataType.Kind.VARIANT,
        DataType.Kind.STRING,
        DataType.Kind.STRING);
  }

  @Override
  public boolean canReturn(List<DataType> arguments, DataType result) {
    return resultOf(arguments).isPresent()
        && (result.equals(DataType.STRING) || StringCast.isTarget(result));
  }

  @Override
  public Optional<RowFunction> prepare(CallSignature call) {
    try {
      String constantPath = call.constantString(1).orElse("");
      Variant.NULL.get(constantPath); // validates the path
      return call.constantString(2).map(name -> new SparkVariantGet(constantPath, ZoneId.of(name)));
    } catch (ValueException | DateTimeException invalid) {
      return Optional.empty();
    }
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    Variant found = arguments.variant(0).get(path).orElse(Variant.NULL);
    VariantReader value = found.reader();
    DataType type = arguments.resultType();
    if (value.kind(0) == VariantKind.NULL) {
      result.setNull();
    } else if (type.equals(DataType.STRING)) {
      result.set(text(arguments, found));
    } else if (value.kind(0) == VariantKind.STRING) {
      StringCast.set(StringCast.parse(arguments, Text.wrap(value.getBytes(0))), result);
    } else if (type.equals(DataType.DATE)) {
      result.set(days(value));
    } else {
      Number number = number(value, type);
      if (number instanceof Double || type.equals(DataType.BOOLEAN)) {
        NumericCast.set(number.doubleValue(), type, result);
      } else {
        StringCast.set(SparkNumbers.cast(number, type), result);
      }
    }
  }

  private Text text(CallContext context, Variant variant) {
    VariantReader value = variant.reader();
    if (value.kind(0) == VariantKind.BINARY) {
      return Text.wrap(value.getBytes(0));
    } else if (!value.isContainer(0)) {
      return Text.of(VariantPrinter.scalar(value, 0, zone, FloatingDigits.SHORTEST));
    }
    for (long limit = TEXT_LENGTH_MIN; ; limit *= 2) {
      context.reserve(Character.BYTES * limit);
      String json = VariantPrinter.json(value, 0, zone, FloatingDigits.SHORTEST, (int) limit);
      if (json.length() <= limit) {
        return Text.of(json);
      }
    }
  }

  private long days(VariantReader value) {
    return switch (value.kind(0)) {
      case DATE -> value.getLong(0);
      case TIMESTAMP_NTZ -> DateCasts.date(value.getLong(0));
      case TIMESTAMP ->
          LocalDate.ofInstant(CanonicalValues.instant(value.getLong(0)), zone).toEpochDay();
      default -> throw invalid(value, DataType.DATE);
    };
  }

  private static Number number(VariantReader value, DataType type) {
    Number number =
        switch (value.kind(0)) {
          case BOOLEAN -> value.getBoolean(0) ? 1L : 0L;
          case LONG -> value.getLong(0);
          case FLOAT, DOUBLE -> value.getDouble(0);
          // Spark converts to the narrower integers by way of a double, which may round up.
          case DECIMAL ->
              type.isInteger() && !type.equals(DataType.BIGINT)
                  ? (Number) value.getDecimal(0).doubleValue()
                  : value.getDecimal(0);
          case TIMESTAMP -> type.isNumeric() ? seconds(value.getLong(0), type) : null;
          default -> null;
        };
    if (number == null
        || (type instanceof DataType.Decimal && !Double.isFinite(number.doubleValue()))) {
      throw invalid(value, type);
    }
    return number;
  }

  /** Returns the seconds of a timestamp, rounded as Spark does for a cast to a numeric type. */
  private static Number seconds(long micros, DataType type) {
    if (type.isInteger()) {
      return Math.floorDiv(micros, MICROS_PER_SECOND);
    }
    return type.isFloating()
        ? (Number) (micros / (double) MICROS_PER_SECOND)
        : BigDecimal.valueOf(micros, 6);
  }

  private static EvaluationException invalid(VariantReader value, DataType type) {
    return EvaluationError.INVALID_VARIANT_CAST.exception(
        "a variant of the kind %s cannot be cast to %s", value.kind(0), type.sql());
  }
}
