package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.time.DateCasts;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Rewrites filters on {@link MappedValues} as filters on the stored columns, so that keys, indexes,
 * histograms and the bounds of column chunks apply to them. In Berlin, for a DATETIME column:
 *
 * <pre>
 * AT_ZONE(NULL_IF_ZERO(created)) &lt; '2025-01-31 11:00Z'
 * becomes  created &lt; '2025-01-31 12:00' AND created &lt;&gt; '0000-00-00'
 * </pre>
 *
 * <p>A result is true for the same rows, but may be false where the original is NULL.
 */
public final class UnwrappedConditions {
  /** More than any offset of a time zone, and than any change of an offset. */
  private static final Duration ZONE_MARGIN = Duration.ofDays(2);

  private static final long ZONE_MARGIN_MICROS = TimeUnit.MICROSECONDS.convert(ZONE_MARGIN);

  private static final Set<ScalarFunction> EQUALITIES =
      Set.of(ScalarFunction.EQUAL, ScalarFunction.NULL_SAFE_EQUAL, ScalarFunction.IN);

  private UnwrappedConditions() {}

  /** Returns conditions that are all true exactly if the given one is. */
  static List<Expression> of(Expression condition) {
    if (!(condition instanceof Call call) || !call.isOperator()) {
      return List.of(condition);
    }
    if (call.function() == ScalarFunction.AND || call.function() == ScalarFunction.OR) {
      return List.of(
          new Call(
              call.function(),
              call.arguments().stream().map(part -> conjunction(of(part))).toList(),
              call.type()));
    }
    if (!(call.arguments().get(0) instanceof Call operand)
        || !call.arguments().stream().skip(1).allMatch(UnwrappedConditions::isConstant)) {
      return List.of(condition);
    }
    if (operand.function() == ScalarFunction.NOT_EQUAL) {
      return onInequality(call, operand);
    } else if (operand.calls(DateCasts.NULL_IF_ZERO)) {
      return onNonzeroDate(call, operand.arguments().get(0));
    }
    return operand.calls(DateCasts.AT_ZONE) ? onInstant(call, operand) : List.of(condition);
  }

  /** Returns whether a condition only removes the rows in which Spark sees NULL. */
  public static boolean isNotNullTest(Expression condition) {
    if (!(condition instanceof Call call) || !call.isOperator()) {
      return false;
    }
    Expression operand = call.arguments().get(0);
    return call.function() == ScalarFunction.IS_NOT_NULL
        || (Casts.isTime(operand.type())
            && call.equals(comparedWithZero(ScalarFunction.NOT_EQUAL, operand)));
  }

  /** Unwraps a test of {@code flag <> 0}. */
  private static List<Expression> onInequality(Call test, Call inequality) {
    boolean isNegation =
        test.function() == ScalarFunction.NOT
            || (test.function() == ScalarFunction.EQUAL
                && test.arguments().get(1).equals(Literal.of(false)));
    if (isNegation) {
      return List.of(new Call(ScalarFunction.EQUAL, inequality.arguments(), DataType.BOOLEAN));
    }
    return List.of(
        testsNull(test) && isConstant(inequality.arguments().get(1))
            ? withOperand(test, inequality.arguments().get(0))
            : test);
  }

  private static List<Expression> onNonzeroDate(Call test, Expression date) {
    Expression unwrapped = withOperand(test, date);
    Expression isNonzero = comparedWithZero(ScalarFunction.NOT_EQUAL, date);
    if (test.function() == ScalarFunction.IS_NULL) {
      return List.of(
          Expression.predicate(
              ScalarFunction.OR, unwrapped, comparedWithZero(ScalarFunction.EQUAL, date)));
    }
    if (test.function() == ScalarFunction.IS_NOT_NULL) {
      return List.of(isNonzero);
    }
    if (!isComparison(test)) {
      return List.of(test);
    }
    boolean excludesZero =
        hasLowerBound(test) && constants(test).get(0) > DateCasts.zeroOf(date.type());
    return excludesZero ? List.of(unwrapped) : List.of(unwrapped, isNonzero);
  }

  private static List<Expression> onInstant(Call test, Call conversion) {
    Expression local = conversion.arguments().get(0);
    if (testsNull(test)) {
      return of(withOperand(test, local));
    }
    if (!local.type().equals(DataType.TIMESTAMP_NTZ)
        || !isComparison(test)
        || constants(test).stream().anyMatch(UnwrappedConditions::isNearOverflow)) {
      return List.of(test);
    }
    ZoneRules zone =
        ZoneId.of(TimeCalls.constantString(conversion.arguments().get(1)).orElseThrow()).getRules();
    if (constants(test).stream().anyMatch(micros -> isNearTransition(zone, micros))) {
      return withLooseBounds(test, local);
    }
    Stream<Expression> localTimes =
        constants(test).stream()
            .map(
                micros ->
                    localTime(
                        micros
                            + TimeUnit.SECONDS.toMicros(
                                zone.getOffset(instant(micros)).getTotalSeconds())));
    return of(
        new Call(
            test.function(),
            Stream.concat(Stream.of(local), localTimes).toList(),
            DataType.BOOLEAN));
  }

  /**
   * Near a change of the offset, local times and instants differ in order, so the original test
   * must remain.
   */
  private static List<Expression> withLooseBounds(Call test, Expression local) {
    List<Long> instants = constants(test);
    List<Expression> conditions = new ArrayList<>();
    if (hasLowerBound(test)) {
      conditions.addAll(
          of(
              Expression.predicate(
                  ScalarFunction.GREATER, local, localTime(instants.get(0) - ZONE_MARGIN_MICROS))));
    }
    if (hasUpperBound(test)) {
      conditions.addAll(
          of(
              Expression.predicate(
                  ScalarFunction.LESS,
                  local,
                  localTime(instants.get(instants.size() - 1) + ZONE_MARGIN_MICROS))));
    }
    conditions.add(test);
    return conditions;
  }

  private static boolean isNearTransition(ZoneRules zone, long micros) {
    ZoneOffsetTransition next = zone.nextTransition(instant(micros).minus(ZONE_MARGIN));
    return next != null && next.getInstant().isBefore(instant(micros).plus(ZONE_MARGIN));
  }

  private static boolean isNearOverflow(long micros) {
    return micros < Long.MIN_VALUE + ZONE_MARGIN_MICROS
        || micros > Long.MAX_VALUE - ZONE_MARGIN_MICROS;
  }

  private static boolean hasLowerBound(Call test) {
    return EQUALITIES.contains(test.operator())
        || test.function() == ScalarFunction.GREATER
        || test.function() == ScalarFunction.GREATER_OR_EQUAL;
  }

  private static boolean hasUpperBound(Call test) {
    return EQUALITIES.contains(test.operator())
        || test.function() == ScalarFunction.LESS
        || test.function() == ScalarFunction.LESS_OR_EQUAL;
  }

  private static boolean isComparison(Call test) {
    return test.operator().isComparison()
        || (test.function() == ScalarFunction.IN && test.arguments().size() > 1);
  }

  private static boolean testsNull(Call test) {
    return test.function() == ScalarFunction.IS_NULL
        || test.function() == ScalarFunction.IS_NOT_NULL;
  }

  private static boolean isConstant(Expression operand) {
    return operand instanceof Literal literal && !literal.isNull();
  }

  /** Returns the dates or timestamps with which a test compares its operand, in ascending order. */
  private static List<Long> constants(Call test) {
    return test.arguments().stream()
        .skip(1)
        .map(constant -> (Long) ((Literal) constant).value().orElseThrow())
        .sorted()
        .toList();
  }

  private static Call withOperand(Call test, Expression operand) {
    return new Call(
        test.function(),
        Stream.concat(Stream.of(operand), test.arguments().stream().skip(1)).toList(),
        test.type());
  }

  private static Call comparedWithZero(ScalarFunction comparison, Expression date) {
    return Expression.predicate(
        comparison, date, Literal.of(date.type(), DateCasts.zeroOf(date.type())));
  }

  private static Expression conjunction(List<Expression> conditions) {
    return conditions.size() == 1
        ? conditions.get(0)
        : new Call(ScalarFunction.AND, conditions, DataType.BOOLEAN);
  }

  private static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  private static Expression localTime(long micros) {
    return Literal.of(DataType.TIMESTAMP_NTZ, micros);
  }
}
