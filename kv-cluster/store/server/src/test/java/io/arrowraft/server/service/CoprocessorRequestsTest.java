package io.arrowraft.server.service;

import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.service.CoprocessorFixture.ROWS;
import static io.arrowraft.server.service.CoprocessorFixture.encoded;
import static io.arrowraft.server.service.CoprocessorFixture.load;
import static io.arrowraft.server.service.CoprocessorFixture.plan;
import static io.arrowraft.server.service.CoprocessorFixture.request;
import static io.arrowraft.server.service.CoprocessorFixture.rowKey;
import static io.arrowraft.server.service.CoprocessorFixture.scan;
import static io.arrowraft.server.service.CoprocessorFixture.sum;
import static io.arrowraft.server.service.CoprocessorFixture.values;
import static io.arrowraft.server.service.CoprocessorFixture.wholeTable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.proto.coprocessor.BatchRequest;
import io.arrowraft.proto.coprocessor.BatchResponse;
import io.arrowraft.proto.coprocessor.RegionInfo;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests coprocessor request options and the rejection of invalid requests. */
class CoprocessorRequestsTest {
  private final CoprocessorFixture table = new CoprocessorFixture();

  @AfterEach
  void close() {
    table.close();
  }

  @Test
  void limitStopsScanEarly() {
    table.load();
    List<Response> responses =
        table.run(plan(scan(false).then(new PlanStep.Limit(3))), 30).await(Integer.MAX_VALUE);
    assertThat(values(responses)).containsExactly(0L, 1L, 2L);
    assertThat(responses.get(responses.size() - 1).getRange()).isEqualTo(wholeTable());
    assertThat(table.store.services().coprocessorCounters().values().rowsScanned())
        .isLessThan(ROWS);
  }

  @Test
  void pagingStopsAtPageSizeAndReportsEndKey() {
    table.load();
    Request request = request(plan(scan(false)), 30).toBuilder().setPagingSize(10).build();
    List<Response> responses = table.stream(request, new RecordingStream<>(1_000)).await(1_000);
    assertThat(values(responses)).hasSize(10);
    assertThat(responses.get(responses.size() - 1).getRange().getEnd()).isEqualTo(rowKey(10));
  }

  @Test
  void unaryCallReturnsAllResultsInOneResponse() {
    table.load();
    Response response = table.store.call(TikvGrpc.getCoprocessorMethod(), request(plan(sum()), 30));
    assertThat(values(List.of(response))).containsExactly(LongStream.range(100, ROWS).sum());
    assertThat(response.getRange()).isEqualTo(wholeTable());
    Response rows =
        table.store.call(TikvGrpc.getCoprocessorMethod(), request(plan(scan(false)), 30));
    assertThat(values(List.of(rows))).hasSize(ROWS);
  }

  @Test
  void rejectsUnsupportedOrMalformedRequests() {
    assertThat(table.errorMessage(request(plan(scan(false)), 30).toBuilder().setTp(103)))
        .contains("type 103 (a TiDB plan) is not supported");
    assertThat(table.errorMessage(request(plan(scan(false)), 30).toBuilder().setTp(9)))
        .contains("type 9 is not supported");
    assertThat(
            table.errorMessage(
                request(plan(scan(false)), 30).toBuilder()
                    .setData(ByteString.copyFromUtf8("no plan"))))
        .containsAnyOf("MALFORMED", "UNSUPPORTED_VERSION");
    assertThat(table.errorMessage(request(plan(scan(false)), 30).toBuilder().clearRanges()))
        .contains("ranges");
    assertThat(table.errorMessage(request(plan(scan(false)), 0).toBuilder())).contains("start_ts");
  }

  @Test
  void reportsEvaluationErrorWithCodeAndMessage() {
    table.load();
    Expression zero = Expression.Literal.of(0L);
    Expression remainder =
        Expression.call(
            ScalarFunction.REMAINDER, DataType.BIGINT, column(0, DataType.BIGINT), zero);
    Request request =
        request(plan(scan(false).then(new PlanStep.Projection(List.of(remainder)))), 30);

    Response failed = table.stream(request, new RecordingStream<>(10)).await(10).get(0);
    assertThat(failed.getPlanError()).isEqualTo(EvaluationError.REMAINDER_BY_ZERO.number());
    assertThat(failed.getOtherError()).contains("remainder by zero");
    assertThat(table.store.call(TikvGrpc.getCoprocessorMethod(), request)).isEqualTo(failed);
  }

  /**
   * Regression test: the response used to contain an empty lock, which clients tried to resolve
   * until they timed out.
   */
  @Test
  void rejectsPlanReadingBelowSafePoint() {
    table.load();
    table.store.regions().raiseSafePoint(40);
    assertThat(table.errorMessage(request(plan(sum()), 30).toBuilder()))
        .contains("has fallen behind the GC safe point 40");
    Response response = table.store.call(TikvGrpc.getCoprocessorMethod(), request(plan(sum()), 30));
    assertThat(response.hasLocked()).isFalse();
    assertThat(response.getOtherError()).contains("GC safe point 40");
  }

  @Test
  void rangesOutsideOfTheRegionAreARegionError() {
    table.store.regions().addRegion(2, encoded(rowKey(0)), encoded(rowKey(10)));
    Request request = request(plan(scan(false)), 30).toBuilder().setContext(context(2)).build();
    assertThat(table.stream(request, new RecordingStream<>(10)).await(10).get(0).getRegionError())
        .matches(error -> error.hasKeyNotInRegion());
    assertThat(
            table
                .store
                .call(
                    TikvGrpc.getCoprocessorMethod(),
                    request.toBuilder().setContext(context(9)).build())
                .getRegionError()
                .hasRegionNotFound())
        .isTrue();
  }

  @Test
  void batchRequestRespondsPerRegionAndListsRegionsToRetry() {
    table.load();
    Request one = request(plan(scan(false)), 30);
    RegionInfo here =
        RegionInfo.newBuilder()
            .setRegionId(one.getContext().getRegionId())
            .setRegionEpoch(one.getContext().getRegionEpoch())
            .addAllRanges(one.getRangesList())
            .build();
    RecordingStream<BatchResponse> responseStream = new RecordingStream<>(10);
    table
        .store
        .streamHandler(TikvGrpc.getBatchCoprocessorMethod())
        .accept(responseStream, new TestCall())
        .onMessage(
            BatchRequest.newBuilder()
                .setContext(one.getContext())
                .setTp(one.getTp())
                .setData(one.getData())
                .setStartTs(one.getStartTs())
                .addRegions(here)
                .addRegions(here.toBuilder().setRegionId(99))
                .addRegions(here)
                .build());

    List<BatchResponse> sent = responseStream.await(4);

    assertThat(responseStream.isCompleted()).isTrue();
    assertThat(sent).hasSize(3);
    assertThat(sent.get(0).getData().isEmpty()).isFalse();
    assertThat(sent.get(2).getData()).isEqualTo(sent.get(0).getData());
    assertThat(sent.get(1).getRetryRegions(0).getId()).isEqualTo(99);
  }

  @Test
  void rejectsUnaryResponseAboveSizeLimit() {
    try (TikvFixture small =
        new TikvFixture(
            new ServiceConfig(
                64,
                500,
                Duration.ofSeconds(10),
                1,
                10,
                1,
                table.defaults.scheduler(),
                table.defaults.lockWaits(),
                table.defaults.coprocessor()))) {
      load(small, 1_000);
      assertThatThrownBy(
              () -> small.call(TikvGrpc.getCoprocessorMethod(), request(plan(scan(false)), 30)))
          .hasMessageContaining("exceeds the limit of 500 bytes");
    }
  }
}
