package io.arrowraft.server.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.proto.activity.RangeTraffic;
import io.arrowraft.proto.activity.ScanSummary;
import io.arrowraft.proto.activity.SlowRequest;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.SourceStmt;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.table.row.KeyOwner;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreActivityTest {
  private static final Plan PLAN = new Plan(new TableScan(7, List.of(), false), List.of());

  private long millis = 1_000_000;
  private final TimeSource time =
      new TimeSource() {
        @Override
        public long nanos() {
          return millis * 1_000_000;
        }

        @Override
        public long wallMillis() {
          return millis;
        }
      };
  private final SlowLog slow = new SlowLog(Duration.ofSeconds(1), time, new SimpleMeterRegistry());
  private final TrafficSampler traffic =
      new TrafficSampler(id -> Optional.empty(), time, new SplittableRandom(1));
  private final QueryRegistry queries = new QueryRegistry(time, slow, traffic);

  private QueryTask begin(long id) {
    Context.Builder context =
        Context.newBuilder()
            .setRequestSource("sql:ann\033[2J")
            .setSourceStmt(SourceStmt.newBuilder().setStmtId(id));
    return queries.begin(
        Request.newBuilder().setContext(context).build(),
        new TestCall(),
        PLAN,
        TableKeys.tableRange(7));
  }

  private void run(long id, Duration cpu) {
    QueryTask task = begin(id);
    task.onProgress(new QueryTask.Progress(100, 60, 1, cpu.toNanos()));
    task.end(null);
  }

  @Test
  void sumsFinishedAndRunningTasksOfAQuery() {
    run(1, Duration.ofMillis(2));
    begin(1).onProgress(new QueryTask.Progress(10, 0, 2, 500));

    QuerySummary query = queries.list(false).get(0);

    assertThat(query.getRunningTasks()).isOne();
    assertThat(query.getOrigin().getCaller()).isEqualTo("sql:ann?[2J");
    assertThat(query.getScans(0))
        .extracting(
            ScanSummary::getTasks,
            ScanSummary::getRowsFromChunks,
            ScanSummary::getRowsFromRows,
            ScanSummary::getRowsReturned,
            ScanSummary::getCpuNs)
        .containsExactly(2L, 60L, 50L, 3L, 2_000_500L);
    assertThat(query.getScans(0).getStartKey()).isEmpty();
    assertThat(queries.list(true).get(0).getScans(0).getStartKey()).isNotEmpty();
  }

  @Test
  void cheapQueriesEvictNeitherExpensiveNorRunningOnes() {
    begin(1);
    run(2, Duration.ofSeconds(1));
    for (long id = 3; id < 1000; id++) {
      run(id, Duration.ZERO);
    }

    assertThat(queries.list(false))
        .extracting(QuerySummary::getId)
        .hasSize(2 + QueryRegistry.RECENT_MAX)
        .contains(1L, 2L, 999L);
  }

  @Test
  void cancelStopsRunningTasksAndRejectsLaterOnesOfThatQueryOnly() {
    List<String> stopped = new ArrayList<>();
    begin(1).onCancel(reason -> stopped.add("running"));
    QueryTask waitingForSnapshot = begin(1);
    begin(2).onCancel(reason -> stopped.add("other query"));

    assertThat(queries.cancel(1).getStoppedTasks()).isEqualTo(2);
    waitingForSnapshot.onCancel(reason -> stopped.add("waiting"));

    assertThat(stopped).containsExactly("running", "waiting");
    assertThatThrownBy(() -> begin(1)).isInstanceOf(QueryCancelledException.class);
    run(2, Duration.ZERO);
  }

  @Test
  void rejectsACancelledQueryThatItHasNotSeenUntilTheRejectionExpires() {
    assertThat(queries.cancel(5).getKnown()).isFalse();
    assertThatThrownBy(() -> begin(5)).hasMessageContaining("0000000000000005");

    millis += QueryRegistry.REJECTION_TIME.toMillis() + 1;
    run(5, Duration.ZERO);
  }

  @Test
  void timeSpentWaitingForTheClientDoesNotMakeATaskSlow() {
    QueryTask blocked = begin(1);
    blocked.setBlockedByReceiver(true);
    QueryTask queued = begin(2);
    millis += 200;
    queued.onSnapshot();
    millis += 3000;
    queued.onProgress(new QueryTask.Progress(0, 0, 0, 500_000_000));
    blocked.end(null);
    queued.end(null);

    assertThat(slow.list(false).getRequestsList())
        .singleElement()
        .extracting(
            SlowRequest::getQueryId,
            SlowRequest::getRaftNs,
            SlowRequest::getQueueNs,
            SlowRequest::getStorageNs)
        .containsExactly(2L, 200_000_000L, 2_500_000_000L, 500_000_000L);
  }

  @Test
  void estimatesTheTrafficOfTablesThatShareARegionAndKeepsScansApart() {
    RpcService.UnaryHandler<GetRequest, GetResponse> get =
        traffic.watch(
            RpcMethods.of(TikvGrpc.getKvGetMethod()),
            (request, call) -> CompletableFuture.completedFuture(GetResponse.getDefaultInstance()));
    TestCall call = new TestCall();
    for (int i = 0; i < 40_000; i++) {
      get.handle(
          GetRequest.newBuilder()
              .setKey(ByteString.copyFrom(TableKeys.rowKey(i % 4 == 0 ? 7 : 8, i)))
              .build(),
          call);
    }
    run(1, Duration.ZERO);
    assertThat(traffic.list(0)).as("the open interval").isEmpty();

    millis += TrafficSampler.INTERVAL.toMillis();
    Map<Long, RangeTraffic> byTable = new TreeMap<>();
    for (RangeTraffic range : traffic.list(0).get(0).getRangesList()) {
      byTable.put(KeyOwner.of(range.getStartKey().toByteArray()).tableId(), range);
    }

    assertThat(byTable.get(7L).getKeysRead()).isCloseTo(10_000L, withinPercentage(10));
    assertThat(byTable.get(8L).getKeysRead()).isCloseTo(30_000L, withinPercentage(10));
    assertThat(byTable.values()).extracting(RangeTraffic::getRowsScanned).containsExactly(100L, 0L);
  }
}
