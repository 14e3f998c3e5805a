package io.arrowraft.pd.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlPollResponse;
import io.arrowraft.proto.pd.SqlServerInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SqlServerRelayTest {
  private final ManualClockLoop loop = new ManualClockLoop();
  private long leadingSince = loop.nanos();
  private final SqlServerRelay relay = new SqlServerRelay(loop, loop, () -> leadingSince);

  @Test
  void returnsTheReportsThatArriveBeforeTheDeadline() {
    CompletableFuture<SqlPollResponse.Builder> first = relay.poll(poll(1, "a").build(), "sql");
    assertThat(relay.poll(poll(2, "b").build(), "sql")).isNotDone();
    CompletableFuture<SqlCollectResponse.Builder> all = collect();
    long request = first.getNow(null).getRequestId();
    assertThat(relay.poll(report(1, "a", request), "sql")).isNotDone();
    // Another certificate cannot respond for the second server.
    assertThat(relay.poll(report(2, "b", request), "intruder")).isNotDone();
    assertThat(all).isNotDone();
    loop.advance(Duration.ofMillis(500));
    assertThat(entries(all)).containsExactly("a: report", "b: no response within 500 ms");
  }

  @Test
  void listsACrashedServerWithoutWaitingUntilItIsRestarted() {
    loop.await(relay.poll(poll(1, "a").build(), "sql"));
    loop.advance(Duration.ofSeconds(9));
    assertThat(entries(collect())).containsExactly("a: no contact for 10 s");

    loop.await(relay.poll(poll(2, "a").build(), "sql"));
    CompletableFuture<SqlCollectResponse.Builder> all = collect();
    long request = relay.poll(poll(2, "a").build(), "sql").getNow(null).getRequestId();
    loop.await(relay.poll(report(2, "a", request), "sql"));
    assertThat(entries(all)).containsExactly("a: report");
  }

  @Test
  void delayedPollDoesNotReviveAStoppedServer() {
    loop.await(relay.poll(poll(1, "a").setStopped(true).build(), "sql"));
    loop.await(relay.poll(poll(1, "a").build(), "sql"));
    assertThat(entries(collect())).isEmpty();
  }

  @Test
  void newTermStartsWithAnEmptyListAndSaysSo() {
    loop.await(relay.poll(poll(1, "a").build(), "sql"));
    loop.advance(Duration.ofSeconds(9));
    assertThat(collect().getNow(null).getNewLeader()).isFalse();
    leadingSince = loop.nanos();
    assertThat(collect().getNow(null).getNewLeader()).isTrue();
    assertThat(entries(collect())).isEmpty();
  }

  @Test
  void limitsServersPerCertificateAndConcurrentRequests() {
    assertThat(relay.poll(poll(1, "a").build(), "sql")).isNotDone();
    for (int id = 2; id < 400; id++) {
      assertThat(relay.poll(poll(id, "x").build(), "intruder")).isNotDone();
    }
    CompletableFuture<SqlCollectResponse.Builder> first = collect();
    for (int i = 1; i < 8; i++) {
      assertThat(collect()).isNotDone();
    }
    assertThatThrownBy(this::collect).hasMessageContaining("Retry later");
    loop.advance(Duration.ofSeconds(1));
    assertThat(entries(first)).hasSize(257).first().asString().startsWith("a:");
  }

  private CompletableFuture<SqlCollectResponse.Builder> collect() {
    return relay.collect(SqlCollectRequest.newBuilder().setTimeoutMs(500).build());
  }

  private static SqlPollRequest.Builder poll(long id, String address) {
    return SqlPollRequest.newBuilder()
        .setServer(SqlServerInfo.newBuilder().setId(id).setStartMs(id).setAddress(address));
  }

  private static SqlPollRequest report(long id, String address, long request) {
    return poll(id, address)
        .setRequestId(request)
        .setReport(ByteString.copyFromUtf8("report"))
        .build();
  }

  private static List<String> entries(CompletableFuture<SqlCollectResponse.Builder> response) {
    return response.getNow(null).getEntriesList().stream()
        .map(
            each ->
                each.getServer().getAddress()
                    + ": "
                    + each.getProblem()
                    + each.getReport().toStringUtf8())
        .toList();
  }
}
