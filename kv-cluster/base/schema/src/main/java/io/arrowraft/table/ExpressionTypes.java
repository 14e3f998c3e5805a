package io.arrowraft.table;

import io.arrowraft.table.DataType.Decimal;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.error.SchemaException;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The type rules of {@link RowExpression}s, which are those of Spark SQL in ANSI mode. */
public final class ExpressionTypes {

  /** The scale that a decimal result keeps when its precision exceeds the maximum. */
  private static final int SCALE_KEPT = 6;

  private static final Set<String> IGNORING_COLLATION =
      Set.of("IS NULL", "IS NOT NULL", "char_length", "octet_length");

  private ExpressionTypes() {}

  /** The types to which the arguments of a call are converted, and the type of its result. */
  record Signature(List<DataType> parameters, DataType result) {}

  /** Returns the type of an expression that refers to columns by ID. */
  public static DataType of(RowExpression expression) {
    if (expression instanceof RowExpression.Reference reference) {
      return reference.type();
    }
    if (expression instanceof RowExpression.Constant constant) {
      return constant.type();
    }
    if (expression instanceof RowExpression.Conversion conversion) {
      return conversion.type();
    }
    if (expression instanceof RowExpression.Call call) {
      return call.resultType().orElseGet(() -> signature(call).result());
    }
    if (expression instanceof RowExpression.FunctionCall call) {
      return call.type();
    }
    if (expression instanceof RowExpression.Declared declared) {
      return of(declared.operand());
    }
    if (expression instanceof RowExpression.InTimeZone zoned) {
      return of(zoned.operand());
    }
    throw new SchemaException("An unresolved column name has no type: " + expression);
  }

  /** Returns the type that expressions see in a column or field of the declared type. */
  public static DataType ofDeclared(DataType declared) {
    return declared.kind() == Kind.JSON || TextType.collationOf(declared).isPresent()
        ? DataType.STRING
        : declared.valueType();
  }

  /**
   * Expressions use only the size and the nullness of nested values, so their contents may differ.
   */
  public static boolean isSame(DataType now, DataType stored) {
    return stored.isNested() ? now.kind() == stored.kind() : now.equals(stored);
  }

  static DataType ofValue(Object value) {
    if (value instanceof BigDecimal number) {
      BigDecimal plain = number.setScale(Math.max(0, number.scale()));
      return DataType.decimal(Math.max(plain.precision(), plain.scale()), plain.scale());
    }
    return Stream.of(
            DataType.BOOLEAN,
            DataType.TINYINT,
            DataType.SMALLINT,
            DataType.INTEGER,
            DataType.BIGINT,
            DataType.FLOAT,
            DataType.DOUBLE,
            DataType.STRING,
            DataType.DATE,
            DataType.TIMESTAMP,
            DataType.TIMESTAMP_NTZ)
        .filter(type -> ColumnValue.zero(type).getClass().isInstance(value))
        .findFirst()
        .orElseThrow(
            () ->
                new SchemaException(
                    "The value "
                        + value
                        + " cannot be a constant in an expression. Use a boolean, number, string, LocalDate, Instant or LocalDateTime."));
  }

  static Signature signature(RowExpression.Call call) {
    RowOperator operator = call.operator();
    List<DataType> given = call.arguments().stream().map(ExpressionTypes::of).toList();
    if (!operator.acceptsArgumentCount(given.size())) {
      throw mismatch(operator, given);
    }
    requireKnownCollations(operator.sql(), given);
    Signature signature =
        operator.types().isEmpty() ? derived(call, given) : fixed(operator.types(), given.size());
    for (int i = 0; i < given.size(); i++) {
      if (!canAssign(given.get(i), signature.parameters().get(i))) {
        throw mismatch(operator, given);
      }
    }
    return signature;
  }

  static void requireKnownCollations(String operator, List<DataType> given) {
    if (given.stream().anyMatch(TextType.class::isInstance)
        && !IGNORING_COLLATION.contains(operator)) {
      throw new SchemaException(
          "%s does not accept collated strings in a stored expression, but has arguments of the types %s. Only Spark can evaluate this collation. Convert them with CAST(... AS STRING COLLATE UTF8_BINARY)."
              .formatted(operator, given));
    }
  }

  private static Signature fixed(List<DataType> types, int count) {
    return new Signature(
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> types.get(Math.min(i, types.size() - 1)))
            .toList(),
        types.get(0));
  }

  private static Signature derived(RowExpression.Call call, List<DataType> given) {
    RowOperator operator = call.operator();
    DataType first = given.get(0);

    return switch (operator) {
      case IS_NULL, IS_NOT_NULL -> new Signature(given, DataType.BOOLEAN);
      case CASE -> choice(given);
      case COALESCE -> fixed(Collections.nCopies(2, common(operator, given)), given.size());
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER -> arithmetic(operator, given);
      case NEGATE -> new Signature(given, numeric(operator, first));

      case SIZE -> {
        if (first.kind() != Kind.ARRAY && first.kind() != Kind.MAP) {
          throw mismatch(operator, given);
        }
        yield new Signature(given, DataType.INTEGER);
      }

      default -> fixed(List.of(DataType.BOOLEAN, common(operator, given)), given.size());
    };
  }

  private static Signature choice(List<DataType> given) {
    IntPredicate isResult = i -> i % 2 == 1 || i == given.size() - 1;
    DataType result =
        common(
            RowOperator.CASE,
            IntStream.range(0, given.size()).filter(isResult).mapToObj(given::get).toList());
    return new Signature(
        IntStream.range(0, given.size())
            .mapToObj(i -> isResult.test(i) ? result : DataType.BOOLEAN)
            .toList(),
        result);
  }

  private static Signature arithmetic(RowOperator operator, List<DataType> given) {
    DataType common = numeric(operator, common(operator, given));
    if (!(common instanceof Decimal)) {
      return fixed(
          Collections.nCopies(2, operator == RowOperator.DIVIDE ? DataType.DOUBLE : common), 2);
    }
    Decimal left = asDecimal(given.get(0));
    Decimal right = asDecimal(given.get(1));
    int scale = Math.max(left.scale(), right.scale());
    Decimal result =
        switch (operator) {
          case MULTIPLY -> adjusted(digits(left) + digits(right) + 1, left.scale() + right.scale());
          case DIVIDE ->
              adjusted(
                  digits(left) + right.scale(),
                  Math.max(SCALE_KEPT, left.scale() + right.precision() + 1));
          case REMAINDER -> adjusted(Math.min(digits(left), digits(right)), scale);
          default -> adjusted(Math.max(digits(left), digits(right)) + 1, scale);
        };
    return new Signature(List.of(left, right), result);
  }

  /** Returns a decimal type that gives up fractional digits if the precision would be too high. */
  private static Decimal adjusted(int digits, int scale) {
    int max = DataType.DECIMAL_PRECISION_MAX;
    return digits + scale <= max
        ? DataType.decimal(digits + scale, scale)
        : DataType.decimal(max, Math.max(max - digits, Math.min(scale, SCALE_KEPT)));
  }

  /** Returns the number of digits before the decimal point. */
  private static int digits(Decimal type) {
    return type.precision() - type.scale();
  }

  private static Decimal asDecimal(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> DataType.decimal(3, 0);
      case SMALLINT -> DataType.decimal(5, 0);
      case INTEGER -> DataType.decimal(10, 0);
      case BIGINT -> DataType.decimal(20, 0);
      default -> (Decimal) type;
    };
  }

  private static DataType numeric(RowOperator operator, DataType type) {
    if (!type.isNumeric()) {
      throw mismatch(operator, List.of(type));
    }
    return type;
  }

  private static DataType common(RowOperator operator, List<DataType> types) {
    DataType common = types.get(0);
    for (DataType type : types) {
      common = wider(common, type).orElseThrow(() -> mismatch(operator, types));
    }
    if (operator.isComparison() && !common.isScalar()) {
      throw mismatch(operator, types);
    }
    return common;
  }

  private static Optional<DataType> wider(DataType left, DataType right) {
    if (left.equals(right)) {
      return Optional.of(left).filter(type -> !type.isNested());
    }
    if (isTemporal(left) && isTemporal(right)) {
      boolean zoned = left.kind() == Kind.TIMESTAMP || right.kind() == Kind.TIMESTAMP;
      return Optional.of(zoned ? DataType.TIMESTAMP : DataType.TIMESTAMP_NTZ);
    }
    if (!left.isNumeric() || !right.isNumeric()) {
      return Optional.empty();
    }
    if (left.isFloating() || right.isFloating()) {
      return Optional.of(DataType.DOUBLE);
    }
    if (left.isInteger() && right.isInteger()) {
      return Optional.of(left.kind().compareTo(right.kind()) > 0 ? left : right);
    }
    int digits = Math.max(digits(asDecimal(left)), digits(asDecimal(right)));
    int scale =
        Math.min(
            DataType.DECIMAL_PRECISION_MAX - digits,
            Math.max(asDecimal(left).scale(), asDecimal(right).scale()));
    return Optional.of(DataType.decimal(digits + scale, scale));
  }

  private static boolean isTemporal(DataType type) {
    return type.kind() == Kind.DATE
        || type.kind() == Kind.TIMESTAMP
        || type.kind() == Kind.TIMESTAMP_NTZ;
  }

  /**
   * Returns whether a value is converted without an explicit cast. Floating-point numbers are never
   * converted to strings, because their text differs between Java versions.
   */
  static boolean canAssign(DataType from, DataType to) {
    if (to instanceof TextType) {
      // A collation applies to the column, whatever string is assigned to it.
      return canAssign(from, DataType.STRING);
    }
    return from.equals(to)
        || (from instanceof TextType && to.equals(DataType.STRING))
        || (from.isNumeric() && to.isNumeric())
        || (isTemporal(from) && isTemporal(to))
        || (to.equals(DataType.STRING)
            && (isTemporal(from) || (isNumberOrBoolean(from) && !from.isFloating())));
  }

  /** Returns whether a {@link RowExpression.Conversion} supports two types. */
  public static boolean canCast(DataType from, DataType to) {
    return to.equals(to.valueType())
        && (canAssign(from, to)
            || (isNumberOrBoolean(from) && isNumberOrBoolean(to))
            || (from.equals(DataType.STRING)
                && (isNumberOrBoolean(to) || to.equals(DataType.DATE))));
  }

  private static boolean isNumberOrBoolean(DataType type) {
    return type.isNumeric() || type.equals(DataType.BOOLEAN);
  }

  /** Returns whether the result of the node itself, apart from its operands, needs a time zone. */
  static boolean needsTimeZone(RowExpression node) {
    if (node instanceof RowExpression.Conversion cast) {
      return (of(cast.operand()).kind() == Kind.TIMESTAMP)
          != (cast.type().kind() == Kind.TIMESTAMP);
    }
    if (node instanceof RowExpression.Declared declared) {
      return declared.needsTimeZone();
    }
    return node instanceof RowExpression.Call call
        && switch (call.operator()) {
          case CURRENT_DATE, LOCAL_TIMESTAMP, TIME_ZONE -> true;
          default -> false;
        };
  }

  private static SchemaException mismatch(RowOperator operator, List<DataType> given) {
    return new SchemaException(
        "%s does not accept arguments of the types %s in a stored expression."
            .formatted(operator, given));
  }
}
