package io.arrowraft.coprocessor.plan;

import static io.arrowraft.coprocessor.plan.Expression.call;
import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.coprocessor.plan.proto.EncodedPlan;
import io.arrowraft.function.time.Zone;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PlanCodecTest {
  private static final DataType MONEY = DataType.decimal(15, 2);

  private static ScanColumn value(long id, DataType type) {
    return new ScanColumn(id, type, ColumnSource.VALUE, Optional.empty());
  }

  @Test
  void encodingAddsTheRulesOfATimeZoneToItsName() {
    Expression local =
        Expression.call(
            "at_zone",
            DataType.TIMESTAMP_NTZ,
            column(0, DataType.TIMESTAMP),
            Literal.of("Europe/Berlin"));
    String zone = ExpressionCodec.encode(local).getCall().getArguments(1).getLiteral().getText();
    assertThat(zone).isEqualTo(Zone.withRules("Europe/Berlin")).hasSizeGreaterThan(100);
  }

  @Test
  void rejectsALargeVariantConstant() {
    Variant large = Variant.parseJson('"' + "a".repeat(PlanCodec.VARIANT_BYTES_MAX) + '"');
    var encoded = ExpressionCodec.encode(Literal.of(DataType.VARIANT, large));
    assertThatThrownBy(() -> ExpressionCodec.decode(encoded))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining("variant literal exceeds");
  }

  /** Returns a plan similar to TPC-H Q6, followed by a top-N and a limit. */
  private static PlanRequest sample() {
    Plan scan =
        Plan.of(
            new TableScan(
                42,
                List.of(
                    new ScanColumn(1, DataType.BIGINT, new ColumnSource.Handle(), Optional.empty()),
                    new ScanColumn(
                        2, DataType.INTEGER, new ColumnSource.HandlePart(1), Optional.empty()),
                    value(6, MONEY),
                    new ScanColumn(
                        7,
                        MONEY,
                        ColumnSource.VALUE,
                        Optional.of(Literal.of(BigDecimal.ONE, 15, 2))),
                    value(11, DataType.DATE),
                    new ScanColumn(
                        77, DataType.decimal(20, 0), ColumnSource.VALUE, Optional.empty(), true)),
                true));
    Plan filter =
        scan.then(
            new PlanStep.Selection(
                List.of(
                    predicate(
                        ScalarFunction.GREATER_OR_EQUAL,
                        column(4, DataType.DATE),
                        Literal.of(DataType.DATE, 8766L)),
                    predicate(
                        ScalarFunction.LESS,
                        column(3, MONEY),
                        Literal.of(new BigDecimal("0.07"), 15, 2)))));
    DataType product = DataType.decimal(31, 4);
    Plan aggregation =
        filter.then(
            new PlanStep.PartialAggregation(
                List.of(column(1, DataType.INTEGER)),
                List.of(
                    AggregateCall.sum(
                        call(ScalarFunction.MULTIPLY, product, column(2, MONEY), column(3, MONEY))),
                    AggregateCall.countAll(),
                    AggregateCall.min(column(4, DataType.DATE)))));
    Plan top =
        aggregation.then(
            new PlanStep.TopN(List.of(new SortKey(column(2, DataType.BIGINT), true, false)), 10));
    Plan projection =
        top.then(new PlanStep.Projection(List.of(column(0, DataType.INTEGER), column(1, product))));
    return PlanRequest.of(projection.then(new PlanStep.Limit(5)))
        .withSessionTimeZone("Asia/Kolkata");
  }

  @Test
  void roundTripsPlan() {
    PlanRequest request = sample().withAnsi(false).withRowsOnly(true);
    assertThat(PlanCodec.decode(PlanCodec.encode(request))).isEqualTo(request);
  }

  @Test
  void roundTripsLiteralsOfEveryType() {
    List<Expression> literals = new ArrayList<>();
    literals.add(Literal.of(true));
    literals.add(Literal.of(DataType.TINYINT, -128L));
    literals.add(Literal.of(DataType.SMALLINT, 32767L));
    literals.add(Literal.of(DataType.INTEGER, -1L));
    literals.add(Literal.of(Long.MIN_VALUE));
    literals.add(Literal.of(DataType.FLOAT, -0.0f));
    literals.add(Literal.of(DataType.DOUBLE, Double.NaN));
    literals.add(Literal.of(new BigDecimal("-123.45"), 38, 2));
    literals.add(Literal.of("it's \u6f22"));
    literals.add(Literal.of(DataType.BINARY, Bytes.ofHex("00ff")));
    literals.add(Literal.of(DataType.DATE, -1L));
    literals.add(Literal.of(DataType.TIMESTAMP, 1L));
    literals.add(Literal.of(DataType.TIMESTAMP_NTZ, Long.MAX_VALUE));
    literals.add(Literal.of(DataType.JSON, "{}"));
    for (DataType.Kind kind : EnumSet.range(DataType.Kind.BOOLEAN, DataType.Kind.JSON)) {
      literals.add(Literal.nullOf(kind == DataType.Kind.DECIMAL ? MONEY : DataType.of(kind)));
    }
    PlanRequest request =
        PlanRequest.of(
            Plan.of(new TableScan(1, List.of(), false)).then(new PlanStep.Projection(literals)));
    assertThat(PlanCodec.decode(PlanCodec.encode(request))).isEqualTo(request);
  }

  @Test
  void rejectsUnknownOperatorsAndVersions() throws Exception {
    EncodedPlan plan = EncodedPlan.parseFrom(PlanCodec.encode(sample()));
    EncodedPlan.Builder unknown = plan.toBuilder();
    unknown
        .getNodesBuilder(1)
        .getSelectionBuilder()
        .getConditionsBuilder(0)
        .getCallBuilder()
        .setOperator(999);
    assertRejected(unknown.build(), Code.UNSUPPORTED_OPERATION);
    assertRejected(plan.toBuilder().setVersion(2).build(), Code.UNSUPPORTED_VERSION);
    assertRejected(plan.toBuilder().removeNodes(0).build(), Code.MALFORMED);
    assertRejected(withEmptyStep(plan), Code.UNSUPPORTED_OPERATION);
  }

  private static EncodedPlan withEmptyStep(EncodedPlan plan) {
    EncodedPlan.Builder builder = plan.toBuilder();
    builder.addNodesBuilder();
    return builder.build();
  }

  private static void assertRejected(EncodedPlan plan, Code code) {
    assertThatThrownBy(() -> PlanCodec.decode(plan.toByteArray()))
        .isInstanceOfSatisfying(PlanException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Property(tries = 500)
  void corruptBytesThrowPlanExceptionOrDecodeToValidPlan(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] bytes = PlanCodec.encode(sample());
    byte[] corrupt = Arrays.copyOf(bytes, random.nextInt(bytes.length) + 1);
    corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
    try {
      PlanValidator.validate(PlanCodec.decode(corrupt));
    } catch (PlanException expected) {
      assertThat(expected.code()).isNotNull();
    }
  }

  @Test
  void rejectsDeeplyNestedExpressions() {
    Expression expression = Literal.of(true);
    for (int i = 0; i < 200; i++) {
      expression = predicate(ScalarFunction.NOT, expression);
    }
    PlanRequest request =
        PlanRequest.of(
            Plan.of(new TableScan(1, List.of(), false))
                .then(new PlanStep.Selection(List.of(expression))));
    assertThatThrownBy(() -> PlanCodec.encode(request))
        .isInstanceOfSatisfying(
            PlanException.class, e -> assertThat(e.code()).isEqualTo(Code.TOO_LARGE));
  }

  @Test
  void rejectsTypeMismatches() {
    Plan scan =
        Plan.of(new TableScan(1, List.of(value(1, MONEY), value(2, DataType.DOUBLE)), false));
    assertInvalid(
        scan.then(new PlanStep.Selection(List.of(column(0, MONEY)))),
        "A condition must be BOOLEAN");
    assertInvalid(
        scan.then(new PlanStep.Projection(List.of(column(2, MONEY)))),
        "Column index 2 is out of range");
    assertInvalid(
        scan.then(new PlanStep.Projection(List.of(column(0, DataType.DATE)))),
        "DECIMAL(15,2), not DATE");
    assertInvalid(
        scan.then(
            new PlanStep.Selection(
                List.of(
                    predicate(
                        ScalarFunction.EQUAL, column(0, MONEY), column(1, DataType.DOUBLE))))),
        "EQUAL over (DECIMAL(15,2), DOUBLE)");
    assertInvalid(
        scan.then(
            new PlanStep.PartialAggregation(
                List.of(),
                List.of(
                    new AggregateCall(
                        AggregateFunction.MAX_BY, Optional.of(column(0, MONEY)), MONEY)))),
        "must have an ordering");
    assertInvalid(
        scan.then(
            new PlanStep.PartialAggregation(
                List.of(),
                List.of(
                    new AggregateCall(
                        AggregateFunction.SUM,
                        Optional.of(column(0, MONEY)),
                        DataType.decimal(14, 2))))),
        "SUM over DECIMAL(15,2) cannot return DECIMAL(14,2)");
  }

  private static void assertInvalid(Plan plan, String message) {
    assertThatThrownBy(() -> PlanValidator.validate(PlanRequest.of(plan)))
        .isInstanceOfSatisfying(
            PlanException.class,
            e -> {
              assertThat(e.code()).isEqualTo(Code.INVALID);
              assertThat(e).hasMessageContaining(message);
            });
  }

  @Test
  void looksUpEveryFunctionByItsNumber() {
    for (ScalarFunction function : ScalarFunction.values()) {
      assertThat(ScalarFunction.ofCode(function.code())).isEqualTo(function);
    }
    for (AggregateFunction function : AggregateFunction.values()) {
      assertThat(AggregateFunction.ofCode(function.code())).isEqualTo(function);
    }
  }

  @Test
  void printsEveryStepAndDerivesResultColumns() {
    Plan plan = sample().plan();
    assertThat(PlanPrinter.print(plan))
        .isEqualTo(
            """
            Limit 5
              Projection c0, c1
                TopN 10 by c2 DESC NULLS LAST
                  PartialAggregation by #2: SUM((#6 * #7)), COUNT(*), MIN(#11)
                    Selection (#11 >= DATE '1994-01-01') AND (#7 < 0.07)
                      TableScan table=42 columns=[#1 BIGINT handle, #2 INTEGER key part 1, \
            #6 DECIMAL(15,2), #7 DECIMAL(15,2), #11 DATE, #77 DECIMAL(20,0) unsigned] descending
            """);
    assertThat(plan.columns()).containsExactly(DataType.INTEGER, DataType.decimal(31, 4));
    BuildSide build =
        new BuildSide(
            new UUID(1, 2), List.of(DataType.INTEGER, DataType.DATE), List.of(0), Optional.empty());
    Plan joined =
        Plan.of(plan.scan())
            .then(
                new PlanStep.HashJoin(
                    JoinType.INNER, List.of(1), build, Optional.empty(), List.of(7, 0)));
    assertThat(PlanPrinter.print(joined)).startsWith("HashJoin INNER on [#2]\n  TableScan");
    assertThat(joined.columns()).containsExactly(DataType.DATE, DataType.BIGINT);
    assertThat(PlanStep.class.getPermittedSubclasses()).hasSize(6);
  }
}
