package io.arrowraft.coprocessor.plan;

import static io.arrowraft.coprocessor.plan.Expression.call;
import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.coprocessor.plan.proto.EncodedPlan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Tests that plans at the size limits are accepted, and that larger or ill-typed plans are rejected
 * before any expensive work.
 */
class PlanLimitsTest {
  private static final Expression NUMBER = column(0, DataType.BIGINT);
  private static final Plan SCAN =
      Plan.of(
          new TableScan(
              1,
              List.of(new ScanColumn(1, DataType.BIGINT, ColumnSource.VALUE, Optional.empty())),
              false));

  private static Plan select(Expression... expressions) {
    return SCAN.then(new PlanStep.Projection(List.of(expressions)));
  }

  private static void assertRoundTrip(Plan plan) {
    PlanRequest request = PlanRequest.of(plan);
    assertThat(PlanCodec.decode(PlanCodec.encode(request))).isEqualTo(request);
  }

  private static void assertFails(ThrowingCallable action, Code code, String message) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(PlanException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  private static void assertRejected(Plan plan, Code code, String message) {
    assertFails(() -> PlanCodec.encode(PlanRequest.of(plan)), code, message);
  }

  private static EncodedPlan.Builder encoded(Plan plan) throws IOException {
    return EncodedPlan.newBuilder().mergeFrom(PlanCodec.encode(PlanRequest.of(plan)));
  }

  private static Expression nested(int depth) {
    return depth == 1 ? NUMBER : call(ScalarFunction.NEGATE, DataType.BIGINT, nested(depth - 1));
  }

  private static Expression inList(int values) {
    return new Call(
        ScalarFunction.IN,
        Stream.concat(Stream.of(NUMBER), LongStream.range(0, values).mapToObj(Literal::of))
            .toList(),
        DataType.BOOLEAN);
  }

  @Test
  void limitsTheDepthOfExpressions() {
    assertRoundTrip(select(nested(100)));
    assertRejected(select(nested(101)), Code.TOO_LARGE, "maximum expression depth of 100");
  }

  @Test
  void limitsTheNumberOfExpressions() {
    assertRoundTrip(select(inList(19_998)));
    assertRejected(select(inList(19_999)), Code.TOO_LARGE, "maximum of 20000 expressions");
  }

  @Test
  void countsASharedSubexpressionEveryTimeItOccurs() {
    Expression sum = NUMBER;
    for (int level = 0; level < 90; level++) {
      sum = call(ScalarFunction.ADD, DataType.BIGINT, sum, sum);
    }
    assertRejected(select(sum), Code.TOO_LARGE, "maximum of 20000 expressions");
  }

  @Test
  void rejectsPlansAboveStepColumnTopNAndByteLimits() {
    assertRoundTrip(new Plan(SCAN.scan(), Collections.nCopies(31, new PlanStep.Limit(1))));
    assertRejected(
        new Plan(SCAN.scan(), Collections.nCopies(32, new PlanStep.Limit(1))),
        Code.TOO_LARGE,
        "32 steps");
    assertRejected(
        SCAN.then(new PlanStep.Projection(Collections.nCopies(4097, NUMBER))),
        Code.TOO_LARGE,
        "4097 columns");
    assertRejected(
        SCAN.then(new PlanStep.TopN(List.of(new SortKey(NUMBER, false, true)), 65_537)),
        Code.TOO_LARGE,
        "65537");
    assertRejected(
        select(Literal.of("x".repeat(PlanCodec.PLAN_BYTES_MAX))), Code.TOO_LARGE, "bytes");
  }

  @Test
  void acceptsMaximumScanColumnsTogetherWithMaximumExpressions() {
    DataType money = DataType.decimal(10, 2);
    Literal one = Literal.of(BigDecimal.ONE, 10, 2);
    List<ScanColumn> columns =
        LongStream.rangeClosed(1, PlanValidator.COLUMNS_MAX)
            .mapToObj(id -> new ScanColumn(id, money, ColumnSource.VALUE, Optional.of(one)))
            .toList();
    Expression in = new Call(ScalarFunction.IN, Collections.nCopies(19_999, one), DataType.BOOLEAN);
    assertRoundTrip(
        Plan.of(new TableScan(1, columns, false)).then(new PlanStep.Selection(List.of(in))));
  }

  @Test
  void rejectsOneMillionEmptyMessagesBeforeParsingThem() throws IOException {
    EncodedPlan.Builder plan = encoded(select(NUMBER));
    plan.getNodesBuilder(1)
        .getProjectionBuilder()
        .addAllExpressions(
            Collections.nCopies(
                1_000_000, io.arrowraft.coprocessor.plan.proto.Expression.getDefaultInstance()));
    assertFails(() -> PlanCodec.decode(plan.build().toByteArray()), Code.TOO_LARGE, "fields");
  }

  @Test
  void rejectsNestedProtobufGroupsWithoutRecursing() {
    byte[] groups = new byte[100_000];
    Arrays.fill(groups, (byte) 0x7B);
    assertFails(() -> PlanCodec.decode(groups), Code.MALFORMED, "group");
  }

  @Test
  void rejectsAHugeDecimalWithoutConvertingIt() throws IOException {
    EncodedPlan.Builder plan = encoded(select(Literal.of(BigDecimal.ONE, 38, 0)));
    plan.getNodesBuilder(1)
        .getProjectionBuilder()
        .getExpressionsBuilder(0)
        .getLiteralBuilder()
        .setUnscaledDecimal(ByteString.copyFromUtf8("7".repeat(100_000)));
    assertFails(() -> PlanCodec.decode(plan.build().toByteArray()), Code.MALFORMED, "100000 bytes");
    assertRoundTrip(select(Literal.of(new BigDecimal("-" + "9".repeat(38)), 38, 0)));
  }

  @Test
  void reservesMemoryBeforeDecoding() {
    byte[] bytes = PlanCodec.encode(PlanRequest.of(select(inList(10_000))));
    List<Long> reserved = new ArrayList<>();
    PlanCodec.decode(bytes, reserved::add);
    assertThat(reserved).singleElement().matches(size -> size > 10L * bytes.length);
  }

  @Test
  void rejectsCallsWithInvalidArguments() {
    Literal text = Literal.of("a");
    for (Call invalid :
        List.of(
            predicate(ScalarFunction.AND, Literal.of(true)),
            predicate(ScalarFunction.NOT, NUMBER),
            predicate(ScalarFunction.IN, NUMBER, NUMBER),
            predicate(ScalarFunction.IN, NUMBER, text),
            predicate(ScalarFunction.CONTAINS, text, NUMBER),
            predicate(
                new LibraryCallee("spark.rlike"), text, call("concat", DataType.STRING, text)),
            predicate(
                ScalarFunction.IN_KEY_SET, NUMBER, Literal.of(DataType.BINARY, Bytes.ofHex("00"))),
            call(ScalarFunction.ADD, DataType.INTEGER, NUMBER, NUMBER),
            call(ScalarFunction.DIVIDE, DataType.BIGINT, NUMBER, NUMBER),
            call(ScalarFunction.CAST, DataType.BIGINT, text),
            call(ScalarFunction.IF, DataType.BIGINT, Literal.of(true), NUMBER, text))) {
      assertRejected(select(invalid), Code.INVALID, invalid.function() + " over");
    }
    for (ScalarFunction function : ScalarFunction.values()) {
      assertRejected(select(predicate(function)), Code.INVALID, function + " over ()");
    }
  }

  @Test
  void rejectsNegativeLimitAndEmptySteps() {
    assertRejected(SCAN.then(new PlanStep.Limit(-1)), Code.INVALID, "negative");
    assertRejected(
        SCAN.then(new PlanStep.TopN(List.of(), 1)), Code.INVALID, "at least one sort key");
    assertRejected(
        SCAN.then(new PlanStep.PartialAggregation(List.of(), List.of())),
        Code.INVALID,
        "at least one group key or aggregate");
  }
}
