package io.arrowraft.sql.execute.local.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Test;

/** Checks that the condition from which key ranges are derived never excludes a matching row. */
class KeyLiteralsTest {
  private static final TableSchema TABLE =
      TableSchema.builder(1, new TableName("a", "t"))
          .required("id", DataType.BIGINT)
          .column("price", DataType.decimal(30, 2))
          .primaryKey("id")
          .build();
  private static final Map<ScalarFunction, IntPredicate> SIGNS =
      Map.of(
          ScalarFunction.EQUAL, sign -> sign == 0,
          ScalarFunction.LESS, sign -> sign < 0,
          ScalarFunction.LESS_OR_EQUAL, sign -> sign <= 0,
          ScalarFunction.GREATER, sign -> sign > 0,
          ScalarFunction.GREATER_OR_EQUAL, sign -> sign >= 0);

  @Test
  void boundOnAnIntegerAdmitsEveryMatchAndAtMostOneOtherValue() {
    List<Long> keys = List.of(Long.MIN_VALUE, -2L, -1L, 0L, 1L, 2L, 3L, Long.MAX_VALUE);
    List<Object> operands =
        List.of(
            2L, 2.0, 1.25, -1.25, decimal("2"), decimal("-1.5"), decimal("1e25"), decimal("-1e25"));
    SIGNS.forEach(
        (function, sign) -> {
          for (Object operand : operands) {
            Expression.Call bound = (Expression.Call) condition("id", function, operand);
            List<Long> matching = select(keys, sign, number(operand));
            assertThat(select(keys, SIGNS.get(bound.function()), constantOf(bound)))
                .as("id %s %s", function, operand)
                .containsAll(matching)
                .hasSizeLessThanOrEqualTo(
                    matching.size()
                        + (number(operand).compareTo(BigDecimal.valueOf(2)) == 0 ? 0 : 1));
          }
        });
  }

  @Test
  void boundOnADecimalIsExact() {
    for (Object operand : List.of(2L, decimal("0.005"), decimal("1e25"))) {
      Expression.Call bound = (Expression.Call) condition("price", ScalarFunction.LESS, operand);
      assertThat(bound.function()).isEqualTo(ScalarFunction.LESS);
      assertThat(constantOf(bound)).isEqualByComparingTo(number(operand));
    }
  }

  @Test
  void doubleThatSeveralIntegersEqualRestrictsNothing() {
    for (Object operand : List.of(0x1p53, -0x1p53, Double.NaN, KeyLiterals.UNKNOWN)) {
      assertThat(condition("id", ScalarFunction.EQUAL, operand)).isNull();
    }
  }

  @Test
  void prefixOfAPatternEndsAtItsFirstWildcard() {
    Map.of("ab%c", "ab", "a_c", "a", "a!%b%", "a%b", "a!!_", "a!", "ab!", "ab", "ab", "ab")
        .forEach(
            (pattern, prefix) ->
                assertThat(KeyLiterals.prefix(UTF8String.fromString(pattern), '!'))
                    .hasToString(prefix));
  }

  private static Expression condition(String column, ScalarFunction function, Object operand) {
    return KeyLiterals.condition(
        TABLE,
        new KeyCondition.Comparison(
            TABLE.column(column).orElseThrow(), function, tuple -> operand, true),
        new Object[0]);
  }

  private static List<Long> select(List<Long> keys, IntPredicate sign, BigDecimal bound) {
    return keys.stream()
        .filter(key -> sign.test(BigDecimal.valueOf(key).compareTo(bound)))
        .toList();
  }

  private static BigDecimal constantOf(Expression.Call comparison) {
    return number(((Expression.Literal) comparison.arguments().get(1)).value().orElseThrow());
  }

  private static BigDecimal number(Object value) {
    return new BigDecimal(value.toString());
  }

  private static Decimal decimal(String text) {
    return Decimal.apply(new BigDecimal(new BigDecimal(text).toPlainString()));
  }
}
