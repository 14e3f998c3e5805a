package io.arrowraft.table.evaluation;

import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionConstants;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.Variant;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.Function;

/** The operators that have MySQL's meaning, and no equivalent in Spark SQL. */
final class MySqlOperations {
  private MySqlOperations() {}

  static Function<Object[], Object> of(RowExpression.Call call) {
    return switch (call.operator()) {
      case BIT_AND -> values -> unsigned((Long) values[0] & (Long) values[1]);
      case BIT_OR -> values -> unsigned((Long) values[0] | (Long) values[1]);
      case BIT_XOR -> values -> unsigned((Long) values[0] ^ (Long) values[1]);
      case DECIMAL_OF -> values -> MySqlDecimals.padded(decimal(values[0]), (Integer) values[1]);
      case DECIMAL_ADD -> values -> MySqlDecimals.add(decimal(values[0]), decimal(values[1]));
      case DECIMAL_SUBTRACT ->
          values -> MySqlDecimals.subtract(decimal(values[0]), decimal(values[1]));
      case DECIMAL_MULTIPLY ->
          values -> MySqlDecimals.multiply(decimal(values[0]), decimal(values[1]));
      case DECIMAL_DIVIDE -> values -> MySqlDecimals.divide(decimal(values[0]), decimal(values[1]));
      case DECIMAL_REMAINDER ->
          values -> MySqlDecimals.remainder(decimal(values[0]), decimal(values[1]));
      case DECIMAL_ROUND ->
          values ->
              MySqlDecimals.round(decimal(values[0]), (Integer) values[1], RoundingMode.HALF_UP);
      case DECIMAL_EXACT -> values -> exact(decimal(values[0]), (Integer) values[1]);
      case SIMPLE_LOWER -> values -> LetterCase.simpleLower((String) values[0]);
      case SIMPLE_UPPER -> values -> LetterCase.simpleUpper((String) values[0]);
      case JSON_VALID -> values -> isJson((String) values[0]);
      case JSON_PARSE -> values -> Variant.parseJson((String) values[0]);
      case JSON_EXTRACT -> {
        String path = ExpressionConstants.path(call);
        yield values -> ((Variant) values[0]).get(path).orElse(null);
      }
      case JSON_TEXT -> json(VariantPrinter::mysqlJson);
      case JSON_UNQUOTE ->
          json(
              value ->
                  value.kind(0) == VariantKind.STRING
                      ? value.getString(0)
                      : VariantPrinter.mysqlJson(value));
      case JSON_LENGTH -> json(value -> value.isContainer(0) ? value.count(0) : 1);
      case JSON_TYPE ->
          json(
              value ->
                  switch (value.kind(0)) {
                    case OBJECT, ARRAY, NULL, BOOLEAN -> value.kind(0).name();
                    case LONG -> "INTEGER";
                    case DOUBLE, FLOAT, DECIMAL -> "DOUBLE";
                    default -> "STRING";
                  });
      default -> TextOperations.of(call);
    };
  }

  private static Function<Object[], Object> json(Function<VariantReader, Object> function) {
    return values -> {
      Variant document = (Variant) values[0];
      return function.apply(VariantReader.of(document.metadata(), document.value()));
    };
  }

  private static BigDecimal decimal(Object number) {
    return NumberOperations.exact((Number) number);
  }

  private static BigDecimal exact(BigDecimal value, int scale) {
    if (!MySqlDecimals.fits(value, DataType.DECIMAL_PRECISION_MAX, scale)) {
      throw NumberOperations.overflow(
          value.toPlainString(), DataType.decimal(DataType.DECIMAL_PRECISION_MAX, scale));
    }
    return value.setScale(scale);
  }

  private static long unsigned(long bits) {
    if (bits < 0) {
      throw new ValueException(Long.toUnsignedString(bits) + " is too large for a BIGINT");
    }
    return bits;
  }

  private static boolean isJson(String text) {
    try {
      Variant.parseJson(text);
      return true;
    } catch (ValueException invalid) {
      return false;
    }
  }
}
