package io.arrowraft.server.service;

import static io.arrowraft.coprocessor.plan.Expression.call;
import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static io.arrowraft.server.service.CoprocessorFixture.ROWS;
import static io.arrowraft.server.service.CoprocessorFixture.awaitFailure;
import static io.arrowraft.server.service.CoprocessorFixture.plan;
import static io.arrowraft.server.service.CoprocessorFixture.request;
import static io.arrowraft.server.service.CoprocessorFixture.scan;
import static io.arrowraft.server.service.CoprocessorFixture.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests valid plans that would consume all of a store's memory or threads. */
class ExpensivePlansTest {
  private static final Expression NUMBER = column(0, DataType.BIGINT);
  private static final Expression DIGITS = call("text_of", DataType.STRING, NUMBER);

  /**
   * A plan whose LIKE predicate takes 10<sup>12</sup> steps for a single row, so only a
   * cancellation check inside the LIKE kernel can stop it.
   */
  private static final PlanRequest ENDLESS =
      countWhere(
          predicate(
              new LibraryCallee("like"),
              Literal.of("a".repeat(2_000_000)),
              Literal.of("%" + "a".repeat(1_000_000) + "b")));

  private final CoprocessorFixture table = new CoprocessorFixture();

  @AfterEach
  void close() {
    table.close();
  }

  private static PlanRequest countWhere(Expression condition) {
    return plan(
        scan(false)
            .then(new PlanStep.Selection(List.of(condition)))
            .then(new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.countAll()))));
  }

  private long reservedBytes() {
    return table.store.services().flow().memory().usedBytes();
  }

  @Test
  void failsWithNonRetryableErrorWhenRowsExceedPlanMemoryLimit() {
    table.load();
    long before = reservedBytes();
    Expression string = column(0, DataType.STRING);
    Plan doubling = scan(false).then(new PlanStep.Projection(List.of(DIGITS)));
    for (int step = 0; step < 12; step++) {
      doubling =
          doubling.then(
              new PlanStep.Projection(
                  List.of(
                      new Call(
                          new LibraryCallee("concat"),
                          Collections.nCopies(8, string),
                          DataType.STRING))));
    }

    List<Response> responses = table.run(plan(doubling), 30).await(Integer.MAX_VALUE);

    assertThat(responses).hasSize(1);
    assertThat(responses.get(0).hasRegionError()).isFalse();
    assertThat(responses.get(0).getPlanError()).isEqualTo(EvaluationError.VALUE_TOO_LONG.number());
    assertThat(responses.get(0).getOtherError()).contains("exceeds the memory limit of its plan");
    assertThat(reservedBytes()).isEqualTo(before);
  }

  @Test
  void freesWorkerThreadsWhenPathologicalLikePlansPassTheirDeadline() {
    table.load();
    long before = reservedBytes();
    List<RecordingStream<Response>> streams =
        List.of(new RecordingStream<>(10), new RecordingStream<>(10));
    for (RecordingStream<Response> stream : streams) {
      table.open(
          request(ENDLESS, 30),
          stream,
          new TestCall().withDeadline(Deadline.after(Duration.ofSeconds(1), SystemTime.INSTANCE)));
    }

    for (RecordingStream<Response> stream : streams) {
      awaitFailure(stream);
      assertThat(stream.failure().status()).isEqualTo(RpcStatus.DEADLINE_EXCEEDED);
    }
    assertThat(reservedBytes()).isEqualTo(before);
    assertThat(values(table.run(plan(scan(false)), 30).await(Integer.MAX_VALUE))).hasSize(ROWS);
  }

  @Test
  void servesOtherPlansWhilePathologicalLikePlansHaveALongDeadline() {
    table.load();
    List<TestCall> calls = List.of(new TestCall(), new TestCall());
    List<RecordingStream<Response>> streams = new ArrayList<>();
    for (TestCall call : calls) {
      RecordingStream<Response> stream = new RecordingStream<>(10);
      streams.add(stream);
      table.open(
          request(ENDLESS, 30),
          stream,
          call.withDeadline(Deadline.after(Duration.ofHours(1), SystemTime.INSTANCE)));
    }

    try {
      assertThat(values(table.run(plan(scan(false)), 30).await(Integer.MAX_VALUE))).hasSize(ROWS);
      assertThat(streams.stream().flatMap(stream -> stream.sent().stream()))
          .singleElement()
          .matches(response -> response.getRegionError().hasServerIsBusy());
    } finally {
      calls.forEach(TestCall::cancel);
      streams.forEach(stream -> stream.await(Integer.MAX_VALUE));
    }
  }

  @Test
  void keepsMemoryOfUnreadBatchReservedUntilCancelledCallEnds() {
    table.load();
    long before = reservedBytes();
    Expression large = call("concat", DataType.STRING, DIGITS, Literal.of("x".repeat(2 << 20)));
    RecordingStream<Response> stalled = new RecordingStream<>(1);
    TestCall call = new TestCall();
    table.open(
        request(plan(scan(false).then(new PlanStep.Projection(List.of(large)))), 30),
        stalled,
        call);
    int batchBytes = stalled.await(1).get(0).getData().size();

    call.cancel();
    awaitFailure(stalled);
    assertThat(reservedBytes() - before).isEqualTo(2L * batchBytes).isGreaterThan(2 << 20);

    call.end();
    assertThat(reservedBytes()).isEqualTo(before);
  }
}
