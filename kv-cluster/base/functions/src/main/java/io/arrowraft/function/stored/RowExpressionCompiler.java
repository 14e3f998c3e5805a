package io.arrowraft.function.stored;

import io.arrowraft.function.CallSignature;
import io.arrowraft.function.Text;
import io.arrowraft.function.conversion.SparkNumbers;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.Struct;
import io.arrowraft.table.TextType;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/**
 * Compiles an expression to a tree of closures. Operands are evaluated in Spark's order, so that
 * the same errors are skipped.
 */
record RowExpressionCompiler(ExpressionBinder columns, ZoneId zone) {
  RowEvaluator compile(RowExpression expression) {
    if (expression instanceof RowExpression.Reference reference) {
      return reader(reference);
    } else if (expression instanceof RowExpression.Constant) {
      Object value = constant(expression).orElse(null);
      return row -> value;
    } else if (expression instanceof RowExpression.Conversion cast) {
      return conversion(cast);
    } else if (expression instanceof RowExpression.FunctionCall call) {
      return function(call);
    } else if (expression instanceof RowExpression.Call call) {
      return operator(call, operands(call));
    }
    // The declared text and the time zone only wrap their first operand.
    return compile(expression.operands().get(0));
  }

  private RowEvaluator[] operands(RowExpression node) {
    return node.operands().stream().map(this::compile).toArray(RowEvaluator[]::new);
  }

  /** Returns the value of a node if it is a constant other than NULL. */
  private Optional<Object> constant(RowExpression node) {
    if (node instanceof RowExpression.Constant constant) {
      return constant.value().map(value -> CanonicalValues.toArgument(value, constant.type()));
    }
    return node.equals(CastFunctions.TIME_ZONE)
        ? Optional.of(Text.of(zone.getId()))
        : Optional.empty();
  }

  private RowEvaluator reader(RowExpression.Reference reference) {
    int[] path =
        columns.target(reference).orElseThrow().positions().stream()
            .mapToInt(Integer::intValue)
            .toArray();
    return row -> {
      Object value = row.column(path[0]);
      for (int i = 1; i < path.length && value != null; i++) {
        value = ((Struct) value).get(path[i]);
      }
      return value == null ? null : CanonicalValues.toArgument(value, reference.type());
    };
  }

  private RowEvaluator conversion(RowExpression.Conversion cast) {
    DataType from = ExpressionTypes.of(cast.operand());
    return from.isNumeric() && !from.isFloating() && cast.type().isNumeric()
        ? unary(compile(cast.operand()), value -> SparkNumbers.cast((Number) value, cast.type()))
        : compile(CastFunctions.of(cast.operand(), cast.type()));
  }

  private RowEvaluator function(RowExpression.FunctionCall call) {
    List<DataType> types =
        call.arguments().stream()
            .map(ExpressionTypes::of)
            .map(type -> type instanceof TextType ? DataType.STRING : type)
            .toList();
    List<Optional<Object>> constants = call.arguments().stream().map(this::constant).toList();
    RowEvaluator[] arguments = operands(call);
    if (CastFunctions.isDateToTimestamp(call)) {
      arguments[0] = unary(arguments[0], CastFunctions::requireTimestampRange);
    }
    return new FunctionEvaluator(
        call.name(), new CallSignature(types, constants, call.type()), arguments);
  }

  private RowEvaluator operator(RowExpression.Call call, RowEvaluator[] operands) {
    RowOperator operator = call.operator();
    DataType type = ExpressionTypes.of(call);
    return switch (operator) {
      case AND -> logical(operands, /* decisive= */ false);
      case OR -> logical(operands, /* decisive= */ true);
      case NOT -> unary(operands[0], value -> !(Boolean) value);
      case EQUAL -> comparison(operands, order -> order == 0);
      case LESS -> comparison(operands, order -> order < 0);
      case LESS_OR_EQUAL -> comparison(operands, order -> order <= 0);
      case GREATER -> comparison(operands, order -> order > 0);
      case GREATER_OR_EQUAL -> comparison(operands, order -> order >= 0);
      case NULL_SAFE_EQUAL -> nullSafeEqual(operands);
      case IS_NULL -> row -> operands[0].evaluate(row) == null;
      case IS_NOT_NULL -> row -> operands[0].evaluate(row) != null;
      case IN -> in(operands);
      case CASE -> choice(operands);
      case COALESCE -> coalesce(operands);
      case ADD, SUBTRACT, MULTIPLY ->
          binary(
              operands[0],
              operands[1],
              (left, right) -> RowArithmetic.apply(operator, (Number) left, (Number) right, type));
      case DIVIDE, REMAINDER ->
          binary(
              operands[1],
              operands[0],
              (divisor, dividend) ->
                  RowArithmetic.apply(operator, (Number) dividend, (Number) divisor, type));
      case NEGATE -> unary(operands[0], value -> RowArithmetic.negate((Number) value, type));
      case SIZE ->
          unary(
              operands[0],
              value ->
                  (long) (value instanceof Map<?, ?> map ? map.size() : ((List<?>) value).size()));
      case CURRENT_TIMESTAMP -> row -> CanonicalValues.micros(row.now());
      case CURRENT_DATE -> row -> LocalDate.ofInstant(row.now(), zone).toEpochDay();
      case LOCAL_TIMESTAMP ->
          row -> CanonicalValues.micros(LocalDateTime.ofInstant(row.now(), zone));
      case UUID -> row -> Text.of(row.nextUuid().toString());
      case TIME_ZONE -> compile(RowExpression.value(zone.getId()));
    };
  }

  private static RowEvaluator unary(RowEvaluator operand, UnaryOperator<Object> operator) {
    return row -> {
      Object value = operand.evaluate(row);
      return value == null ? null : operator.apply(value);
    };
  }

  /** Applies an operator that returns NULL as soon as an operand is NULL. */
  private static RowEvaluator binary(
      RowEvaluator first, RowEvaluator second, BinaryOperator<Object> operator) {
    return row -> {
      Object firstValue = first.evaluate(row);
      if (firstValue == null) {
        return null;
      }
      Object secondValue = second.evaluate(row);
      return secondValue == null ? null : operator.apply(firstValue, secondValue);
    };
  }

  private static RowEvaluator comparison(RowEvaluator[] operands, IntPredicate test) {
    return binary(operands[0], operands[1], (left, right) -> test.test(compare(left, right)));
  }

  /** Compares two values of one type: NaN is the greatest number, and -0.0 equals 0.0. */
  @SuppressWarnings("unchecked") // All other scalar values are comparable with their own class.
  private static int compare(Object left, Object right) {
    if (left instanceof Double number) {
      return Double.compare(number + 0.0, (Double) right + 0.0);
    }
    return left instanceof byte[] bytes
        ? Arrays.compareUnsigned(bytes, (byte[]) right)
        : ((Comparable<Object>) left).compareTo(right);
  }

  /** Implements AND and OR, given the operand value that decides the result by itself. */
  private static RowEvaluator logical(RowEvaluator[] operands, Boolean decisive) {
    return row -> {
      Object left = operands[0].evaluate(row);
      if (decisive.equals(left)) {
        return left;
      }
      Object right = operands[1].evaluate(row);
      return left != null || decisive.equals(right) ? right : null;
    };
  }

  private static RowEvaluator nullSafeEqual(RowEvaluator[] operands) {
    return row -> {
      Object left = operands[0].evaluate(row);
      Object right = operands[1].evaluate(row);
      return (left == null || right == null)
          ? Objects.equals(left, right)
          : compare(left, right) == 0;
    };
  }

  private static RowEvaluator in(RowEvaluator[] operands) {
    return row -> {
      Object value = operands[0].evaluate(row);
      boolean unknown = value == null;
      for (int i = 1; value != null && i < operands.length; i++) {
        Object candidate = operands[i].evaluate(row);
        if (candidate != null && compare(value, candidate) == 0) {
          return true;
        }
        unknown |= candidate == null;
      }
      return unknown ? null : Boolean.FALSE;
    };
  }

  private static RowEvaluator choice(RowEvaluator[] operands) {
    return row -> {
      for (int i = 0; i + 1 < operands.length; i += 2) {
        if (Boolean.TRUE.equals(operands[i].evaluate(row))) {
          return operands[i + 1].evaluate(row);
        }
      }
      return operands.length % 2 == 1 ? operands[operands.length - 1].evaluate(row) : null;
    };
  }

  private static RowEvaluator coalesce(RowEvaluator[] operands) {
    return row -> {
      Object value = null;
      for (int i = 0; value == null && i < operands.length; i++) {
        value = operands[i].evaluate(row);
      }
      return value;
    };
  }
}
