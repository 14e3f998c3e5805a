package io.arrowraft.function.number;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the operations with {@link BigDecimal}, for operands of every width. */
class Int128Test {
  private static final int CASES = 50_000;
  private static final int BITS = 127;
  private static final List<RoundingMode> MODES =
      List.of(RoundingMode.DOWN, RoundingMode.HALF_UP, RoundingMode.FLOOR, RoundingMode.CEILING);

  private final Random random = new Random(1);

  @Test
  void sumsAndProductsAreExactOrReportOverflow() {
    for (int i = 0; i < CASES; i++) {
      BigInteger x = operand();
      BigInteger y = operand();
      check(x, "+ " + y, value -> value.add(of(y)), x.add(y));
      check(x, "* " + y, value -> value.multiply(of(y)), x.multiply(y));
    }
  }

  @Test
  void quotientsAreRoundedOnceAndRemaindersAreExact() {
    for (int i = 0; i < CASES; i++) {
      BigInteger y =
          Stream.generate(this::operand).filter(n -> n.signum() != 0).findFirst().orElseThrow();
      BigInteger x = random.nextBoolean() ? operand() : nearMultipleOrTie(y);
      int exponent = random.nextBoolean() ? 0 : random.nextInt(-40, 41);
      RoundingMode mode = MODES.get(i % MODES.size());
      BigDecimal quotient = new BigDecimal(x, -exponent).divide(new BigDecimal(y), 0, mode);
      check(
          x,
          "e" + exponent + " / " + y + " " + mode,
          value -> value.divide(of(y), exponent, mode),
          quotient.unscaledValue());

      Int128 rest = of(x);
      rest.remainder(of(y));
      assertThat(rest).as("%s mod %s", x, y).hasToString(x.remainder(y).toString());
    }
  }

  @Test
  void conversionsEqualThoseOfBigDecimal() {
    for (int i = 0; i < CASES; i++) {
      BigInteger x = operand();
      int from = random.nextInt(39);
      int to = random.nextInt(-39, 39);
      RoundingMode mode = MODES.get(i % MODES.size());
      BigDecimal decimal = new BigDecimal(x, from);
      check(
          x,
          "from scale " + from + " to " + to + " " + mode,
          value -> value.rescale(from, to, mode),
          decimal.setScale(to, mode).unscaledValue());
      assertThat(of(x).fitsPrecision(from)).as("%s", decimal).isEqualTo(Int128.fits(x, from));
      assertThat(Int128.toDouble(of(x).low(), of(x).high(), from))
          .isEqualTo(Double.parseDouble(decimal.toString()));
    }
  }

  private static void check(
      BigInteger operand, String operation, Predicate<Int128> action, BigInteger expected) {
    Int128 value = of(operand);
    assertThat(action.test(value) ? value.toString() : "overflow")
        .as("%s %s", operand, operation)
        .isEqualTo(expected.abs().bitLength() <= BITS ? expected.toString() : "overflow");
  }

  /** Prefers the values at which a carry, an estimated digit or a rounding changes. */
  private BigInteger operand() {
    BigInteger magnitude =
        switch (random.nextInt(4)) {
          case 0 ->
              BigInteger.ONE
                  .shiftLeft(random.nextInt(BITS + 1))
                  .subtract(BigInteger.ONE.shiftLeft(random.nextInt(BITS)));
          case 1 -> Int128.bigPower(random.nextInt(39)).shiftRight(random.nextInt(2));
          default -> new BigInteger(random.nextInt(BITS + 1), random);
        };
    return near(magnitude);
  }

  private BigInteger nearMultipleOrTie(BigInteger divisor) {
    return near(operand().divide(divisor).multiply(divisor).shiftRight(1));
  }

  private BigInteger near(BigInteger value) {
    BigInteger magnitude =
        value.add(BigInteger.valueOf(random.nextInt(-1, 2))).abs().clearBit(BITS);
    return random.nextBoolean() ? magnitude : magnitude.negate();
  }

  private static Int128 of(BigInteger value) {
    return new Int128().set(value.longValue(), value.shiftRight(Long.SIZE).longValue());
  }
}
