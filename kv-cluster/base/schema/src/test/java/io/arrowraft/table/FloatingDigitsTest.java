package io.arrowraft.table;

import static io.arrowraft.table.variant.FloatingDigits.BEFORE_JAVA_19;
import static io.arrowraft.table.variant.FloatingDigits.RUNTIME;
import static io.arrowraft.table.variant.FloatingDigits.SHORTEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.UnsupportedVariantException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The expected values are those of Java 25, and must hold on every Java version. */
class FloatingDigitsTest {
  @Test
  void shortestDigitsAreThoseOfJava19() {
    SplittableRandom random = new SplittableRandom(1);
    int hash = 0;
    for (int exponent = -1074; exponent < 1024; exponent++) {
      double power = Math.scalb(1.0, exponent);
      double other = -Math.scalb(1 + random.nextDouble(), exponent % 140);
      for (double value : new double[] {power, other, Math.rint(other)}) {
        hash = 31 * hash + SHORTEST.format(value, false).hashCode();
        hash = 31 * hash + SHORTEST.format((float) value, true).hashCode();
      }
    }

    assertThat(SHORTEST.format(2e23, false)).isEqualTo("2.0E23");
    assertThat(hash).isEqualTo(-288618336);
  }

  @Test
  void earlierDigitsAreExactOrRejected() {
    assertThat(BEFORE_JAVA_19.format(1e-5, false)).isEqualTo("1.0E-5");
    assertThat(FloatingDigits.isUnambiguous(2e23, false)).isFalse();
    if (RUNTIME == BEFORE_JAVA_19) {
      assertThat(BEFORE_JAVA_19.format(2e23, false)).isEqualTo("1.9999999999999998E23");
    } else {
      assertThatThrownBy(() -> BEFORE_JAVA_19.format(2e23, false))
          .isInstanceOf(UnsupportedVariantException.class)
          .hasMessageContainingAll("2.0E23", "pushVariantIntoScan");
    }
  }
}
