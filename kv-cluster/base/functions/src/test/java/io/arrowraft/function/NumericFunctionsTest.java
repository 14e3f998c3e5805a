package io.arrowraft.function;

import static io.arrowraft.function.RowCall.evaluate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.function.hash.HllRegister;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import org.junit.jupiter.api.Test;

/** Tests numeric and conditional functions against the results that Spark returns. */
class NumericFunctionsTest {
  private static final DataType NULL = DataType.BIGINT;

  @Test
  void coalesceGreatestAndLeastSkipNulls() {
    assertThat(evaluate("coalesce", NULL, 1L, 2L)).isEqualTo(1L);
    assertThat(evaluate("coalesce", NULL, NULL)).isNull();
    assertThat(evaluate("spark.greatest", 9L, NULL, 10L)).isEqualTo(10L);
    assertThat(evaluate("spark.least", NULL, 9L, 2L)).isEqualTo(2L);
    assertThat(evaluate("spark.least", NULL, NULL)).isNull();
  }

  @Test
  void absOverflowsOnlyForMinValue() {
    assertThat(evaluate("abs", -1L)).isEqualTo(1L);
    assertThat(evaluate("abs", -0.0)).isEqualTo(0.0);
    assertThat(evaluate("abs", new BigDecimal("-1.50"))).isEqualTo(new BigDecimal("1.50"));
    assertThatThrownBy(() -> evaluate("abs", Long.MIN_VALUE))
        .hasMessageEndingWith(EvaluationError.ARITHMETIC_OVERFLOW.text());
  }

  @Test
  void bitwiseOperatorsUseTwosComplement() {
    assertThat(evaluate("bitwise_and", 3, 5)).isEqualTo(1L);
    assertThat(evaluate("bitwise_or", 3, 5)).isEqualTo(7L);
    assertThat(evaluate("bitwise_xor", 3, -1)).isEqualTo(-4L);
    assertThat(evaluate("bitwise_not", 0)).isEqualTo(-1L);
  }

  @Test
  void floorAndCeilOfDoublesSaturate() {
    assertThat(evaluate("spark.floor", -0.1)).isEqualTo(-1L);
    assertThat(evaluate("spark.ceil", -0.1)).isEqualTo(0L);
    assertThat(evaluate("spark.floor", 1e300)).isEqualTo(Long.MAX_VALUE);
    assertThat(evaluate("spark.ceil", Double.NaN)).isEqualTo(0L);
    assertThat(evaluate("spark.ceil", new BigDecimal("9.01"))).isEqualTo(BigDecimal.TEN);
    assertThat(evaluate("spark.floor", new BigDecimal("-0.1"))).isEqualTo(new BigDecimal("-1"));
  }

  @Test
  void logarithmsAreNullUnlessTheArgumentIsPositive() {
    assertThat(evaluate("ln", 1.0)).isEqualTo(0.0);
    assertThat(evaluate("ln", 0.0)).isNull();
    assertThat(evaluate("log2", 2.0)).isEqualTo(1.0);
    assertThat(evaluate("log10", -1.0)).isNull();
    assertThat(evaluate("spark.log", 10.0, 100.0)).isEqualTo(2.0);
    assertThat(evaluate("spark.log", 0.0, 100.0)).isNull();
  }

  @Test
  void mathFunctionsMatchKnownValuesAndReturnNanOutsideDomain() {
    assertThat(evaluate("sqrt", 4.0)).isEqualTo(2.0);
    assertThat(evaluate("sqrt", -1.0)).isEqualTo(Double.valueOf(Double.NaN));
    assertThat(evaluate("asin", 2.0)).isEqualTo(Double.valueOf(Double.NaN));
    assertThat(evaluate("spark.atanh", 2.0)).isEqualTo(Double.valueOf(Double.NaN));
    assertThat(evaluate("acos", 1.0)).isEqualTo(0.0);
    assertThat(evaluate("atan", 0.0)).isEqualTo(0.0);
    assertThat(evaluate("atan2", -0.0, -0.0)).isEqualTo(0.0);
    assertThat(evaluate("exp", 0.0)).isEqualTo(1.0);
    assertThat(evaluate("power", 2.0, 3.0)).isEqualTo(8.0);
    assertThat(evaluate("sign", -40.0)).isEqualTo(-1.0);
    assertThat(evaluate("degrees", Math.PI)).isEqualTo(180.0);
    assertThat(evaluate("radians", 180.0)).isEqualTo(Math.PI);
  }

  @Test
  void widthBucketHandlesBothDirectionsAndInvalidRanges() {
    assertThat(evaluate("spark.width_bucket", 5.3, 0.2, 10.6, 5L)).isEqualTo(3L);
    assertThat(evaluate("spark.width_bucket", -2.1, 1.3, 3.4, 3L)).isEqualTo(0L);
    assertThat(evaluate("spark.width_bucket", 8.1, 0.0, 5.7, 4L)).isEqualTo(5L);
    assertThat(evaluate("spark.width_bucket", -0.9, 5.2, 0.5, 2L)).isEqualTo(3L);
    assertThat(evaluate("spark.width_bucket", 1.0, 2.0, 2.0, 2L)).isNull();
    assertThat(evaluate("spark.width_bucket", 1.0, 0.0, 2.0, 0L)).isNull();
  }

  /** In Spark, {@code xxhash64('Spark')} is -4294468057691064905. */
  @Test
  void hllRegisterUsesLeadingBitsAndRankOfSparkHash() {
    long register = (Long) evaluate("hll_register", "Spark", 9);
    long hash = -4294468057691064905L;
    assertThat(HllRegister.indexOf(register)).isEqualTo((int) (hash >>> 55));
    assertThat(HllRegister.rankOf(register))
        .isEqualTo((byte) (Long.numberOfLeadingZeros(hash << 9) + 1));
    assertThat(evaluate("hll_register", -0.0, 9)).isEqualTo(evaluate("hll_register", 0.0, 9));
    assertThat(new RowCall("Spark", 15).isAcceptedBy("hll_register")).isFalse();
  }
}
