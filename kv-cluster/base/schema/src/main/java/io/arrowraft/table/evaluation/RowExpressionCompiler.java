package io.arrowraft.table.evaluation;

import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.Struct;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/**
 * Compiles an expression to a tree of closures. Implements the operators that handle NULL
 * themselves. Operands are evaluated in Spark's order, so that the same errors are skipped.
 */
record RowExpressionCompiler(ExpressionBinder columns, ZoneId zone) {

  CompiledExpression compile(RowExpression expression) {
    if (expression instanceof RowExpression.Reference reference) {
      return reader(columns.target(reference).orElseThrow().positions());
    }
    if (expression instanceof RowExpression.Constant constant) {
      Object value = constant.value().orElse(null);
      return (row, context) -> value;
    }
    if (expression instanceof RowExpression.InTimeZone zoned) {
      return new RowExpressionCompiler(columns, zoned.zone()).compile(zoned.operand());
    }
    if (expression instanceof RowExpression.Call call
        && call.operator() == RowOperator.MYSQL_TEXT) {
      return compile(call.arguments().get(0));
    }
    CompiledExpression[] operands =
        expression.operands().stream().map(this::compile).toArray(CompiledExpression[]::new);
    if (expression instanceof RowExpression.Conversion cast) {
      return (row, context) -> {
        Object value = operands[0].evaluate(row, context);
        return value == null ? null : ValueCasts.cast(value, cast.type(), zone);
      };
    }
    RowExpression.Call call = (RowExpression.Call) expression;
    return new CollatedOperands(columns)
        .compile(call, operands, this::call)
        .orElseGet(() -> call(call, operands));
  }

  private static CompiledExpression reader(List<Integer> positions) {
    int[] path = positions.stream().mapToInt(Integer::intValue).toArray();
    return (row, context) -> {
      Object value = row[path[0]];
      for (int i = 1; i < path.length && value != null; i++) {
        value = ((Struct) value).get(path[i]);
      }
      return value;
    };
  }

  private CompiledExpression call(RowExpression.Call call, CompiledExpression[] operands) {
    return switch (call.operator()) {
      case AND -> logical(operands, false);
      case OR -> logical(operands, true);
      case IS_NULL -> (row, context) -> operands[0].evaluate(row, context) == null;
      case IS_NOT_NULL -> (row, context) -> operands[0].evaluate(row, context) != null;
      case NULL_SAFE_EQUAL -> nullSafeEqual(operands);
      case IN -> in(operands);
      case CASE -> choice(operands);
      case COALESCE -> coalesce(operands);
      case GREATEST -> extreme(operands, 1);
      case LEAST -> extreme(operands, -1);
      case CONCAT, CONCAT_WS -> joined(operands, call.operator() == RowOperator.CONCAT_WS);
      case CURRENT_TIMESTAMP -> (row, context) -> context.now();
      case CURRENT_DATE -> (row, context) -> LocalDate.ofInstant(context.now(), zone);
      case LOCAL_TIMESTAMP -> (row, context) -> LocalDateTime.ofInstant(context.now(), zone);
      case UUID -> (row, context) -> context.uuids().get().toString();
      case DIVIDE, INTEGER_DIVIDE, REMAINDER ->
          strict(operands, true, StrictFunctions.of(call, zone));
      default -> strict(operands, false, StrictFunctions.of(call, zone));
    };
  }

  /** Applies a function that returns NULL as soon as an operand is NULL. */
  private static CompiledExpression strict(
      CompiledExpression[] operands, boolean lastFirst, Function<Object[], Object> function) {
    return (row, context) -> {
      Object[] values = new Object[operands.length];
      for (int i = 0; i < values.length; i++) {
        int at = lastFirst ? values.length - 1 - i : i;
        values[at] = operands[at].evaluate(row, context);
        if (values[at] == null) {
          return null;
        }
      }
      return function.apply(values);
    };
  }

  /** Implements AND and OR, given the operand value that decides the result by itself. */
  private static CompiledExpression logical(CompiledExpression[] operands, Boolean decisive) {
    return (row, context) -> {
      Object left = operands[0].evaluate(row, context);
      if (decisive.equals(left)) {
        return left;
      }
      Object right = operands[1].evaluate(row, context);
      return left != null || decisive.equals(right) ? right : null;
    };
  }

  private static CompiledExpression nullSafeEqual(CompiledExpression[] operands) {
    return (row, context) -> {
      Object left = operands[0].evaluate(row, context);
      Object right = operands[1].evaluate(row, context);
      return (left == null || right == null)
          ? Objects.equals(left, right)
          : StrictFunctions.compare(left, right) == 0;
    };
  }

  private static CompiledExpression in(CompiledExpression[] operands) {
    return (row, context) -> {
      Object value = operands[0].evaluate(row, context);
      boolean unknown = value == null;
      for (int i = 1; value != null && i < operands.length; i++) {
        Object candidate = operands[i].evaluate(row, context);
        if (candidate != null && StrictFunctions.compare(value, candidate) == 0) {
          return true;
        }
        unknown |= candidate == null;
      }
      return unknown ? null : Boolean.FALSE;
    };
  }

  private static CompiledExpression choice(CompiledExpression[] operands) {
    return (row, context) -> {
      for (int i = 0; i + 1 < operands.length; i += 2) {
        if (Boolean.TRUE.equals(operands[i].evaluate(row, context))) {
          return operands[i + 1].evaluate(row, context);
        }
      }
      return operands.length % 2 == 1 ? operands[operands.length - 1].evaluate(row, context) : null;
    };
  }

  private static CompiledExpression coalesce(CompiledExpression[] operands) {
    return (row, context) -> {
      Object value = null;
      for (int i = 0; value == null && i < operands.length; i++) {
        value = operands[i].evaluate(row, context);
      }
      return value;
    };
  }

  private static CompiledExpression extreme(CompiledExpression[] operands, int sign) {
    return (row, context) -> {
      Object best = null;
      for (CompiledExpression operand : operands) {
        Object value = operand.evaluate(row, context);
        if (value != null
            && (best == null || Integer.signum(StrictFunctions.compare(value, best)) == sign)) {
          best = value;
        }
      }
      return best;
    };
  }

  /** Implements CONCAT, and CONCAT_WS, which has a separator and skips NULLs. */
  private static CompiledExpression joined(CompiledExpression[] operands, boolean separated) {
    return (row, context) -> {
      String separator = separated ? (String) operands[0].evaluate(row, context) : "";
      List<String> parts = new ArrayList<>(operands.length);
      for (int i = separated ? 1 : 0; i < operands.length; i++) {
        if (operands[i].evaluate(row, context) instanceof String part) {
          parts.add(part);
        }
      }
      return separator == null || (!separated && parts.size() < operands.length)
          ? null
          : TextOperations.join(separator, parts);
    };
  }
}
