package io.arrowraft.coprocessor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Tests that the 64-bit, 128-bit and BigDecimal code paths return the same results for decimals of
 * all widths.
 */
class DecimalArithmeticTest {
  private static final ScalarFunction[] OPERATORS = {
    ScalarFunction.ADD,
    ScalarFunction.SUBTRACT,
    ScalarFunction.MULTIPLY,
    ScalarFunction.DIVIDE,
    ScalarFunction.REMAINDER,
    ScalarFunction.LESS,
    ScalarFunction.EQUAL
  };

  private static BigDecimal random(Random random, int bits, DataType.Decimal type) {
    BigInteger unscaled =
        new BigInteger(random.nextInt(bits + 1), random).mod(BigInteger.TEN.pow(type.precision()));
    if (random.nextInt(6) == 0) {
      unscaled = BigInteger.TEN.pow(type.precision()).subtract(BigInteger.ONE);
    }
    return new BigDecimal(random.nextBoolean() ? unscaled : unscaled.negate(), type.scale());
  }

  @Property(tries = 600)
  void returnsExactResultForEveryWidth(@ForAll long seed) {
    Random random = new Random(seed);
    int scale = random.nextInt(8);
    DataType.Decimal left = DataType.decimal(10 + random.nextInt(29), scale);
    DataType.Decimal right =
        DataType.decimal(10 + random.nextInt(29), random.nextBoolean() ? scale : random.nextInt(8));
    TableSchema schema =
        TableSchema.builder(1, TableName.parse("t.decimals"))
            .column("a", left)
            .column("b", right)
            .build();
    TestRows table = new TestRows(schema);
    List<List<Object>> rows = new ArrayList<>();
    int bits = 20 + random.nextInt(110);
    for (int i = 0; i < 20; i++) {
      BigDecimal a = random(random, bits, left);
      BigDecimal b = random(random, bits, right);
      table.add(a, b);
      rows.add(List.of(a, b));
    }
    List<Expression> expressions = new ArrayList<>();
    for (ScalarFunction function : OPERATORS) {
      int quotientDigits = left.precision() - left.scale() + right.scale();
      if (function == ScalarFunction.REMAINDER && quotientDigits > DataType.DECIMAL_PRECISION_MAX) {
        continue; // It could fail the whole plan, even outside ANSI mode.
      }
      int exact =
          function == ScalarFunction.MULTIPLY
              ? left.scale() + right.scale()
              : Math.max(left.scale(), right.scale());
      int precision = 15 + random.nextInt(24);
      DataType type =
          function.isComparison()
              ? DataType.BOOLEAN
              : DataType.decimal(
                  precision,
                  Math.min(precision, random.nextInt(3) == 0 ? random.nextInt(12) : exact));
      expressions.add(
          Expression.call(function, type, Expression.column(0, left), Expression.column(1, right)));
    }
    expressions.add(Expression.call(ScalarFunction.CAST, right, Expression.column(0, left)));
    Oracle oracle = new Oracle(false);
    List<List<Object>> expected = new ArrayList<>();
    for (List<Object> row : rows) {
      List<Object> values = new ArrayList<>();
      expressions.forEach(each -> values.add(oracle.evaluate(each, row)));
      expected.add(values);
    }
    Plan plan = table.scan().then(new PlanStep.Projection(expressions));
    assertThat(table.run(PlanRequest.of(plan).withAnsi(false))).isEqualTo(expected);
  }

  @Example
  void roundsSumWhenScaleDropsByMoreThan18Digits() {
    DataType left = DataType.decimal(38, 38);
    DataType right = DataType.decimal(38, 20);
    TestRows table =
        new TestRows(
            TableSchema.builder(1, TableName.parse("t.tiny"))
                .column("a", left)
                .column("b", right)
                .build());
    table.add(BigDecimal.valueOf(1, 38), BigDecimal.valueOf(1, 20));
    Expression sum =
        Expression.call(
            ScalarFunction.ADD,
            DataType.decimal(38, 19),
            Expression.column(0, left),
            Expression.column(1, right));
    assertThat(table.run(PlanRequest.of(table.scan().then(new PlanStep.Projection(List.of(sum))))))
        .containsExactly(List.of(BigDecimal.valueOf(0, 19)));
  }
}
