package io.arrowraft.dashboard.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.FakePlacement;
import io.arrowraft.proto.activity.ListQueriesResponse;
import io.arrowraft.proto.activity.ListSlowRequestsResponse;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.proto.activity.RequestOrigin;
import io.arrowraft.proto.activity.ScanSummary;
import io.arrowraft.proto.activity.SlowRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActivityPagesTest {
  private static final RequestOrigin ORIGIN =
      RequestOrigin.newBuilder()
          .setCaller("spark:<script>alert(1)</script> (app-1, execution 3)")
          .build();

  private final FakePlacement cluster =
      new FakePlacement()
          .serve(
              () -> {
                throw new IllegalStateException("no catalog");
              });

  @BeforeEach
  void respond() {
    for (long store = 1; store <= 3; store++) {
      QuerySummary.Builder query =
          QuerySummary.newBuilder()
              .setId(-2)
              .setOrigin(ORIGIN)
              .setStartMs(1000 * store)
              .setEndMs(5000)
              .setRunningTasks(store == 3 ? 1 : 0)
              .addScans(
                  ScanSummary.newBuilder()
                      .setTableId(7)
                      .setPlan("Selection '<script>alert(2)'")
                      .setRowsFromChunks(store));
      cluster.respond(
          store, "ListQueries", ListQueriesResponse.newBuilder().addQueries(query).build());
      SlowRequest.Builder slow =
          SlowRequest.newBuilder()
              .setOrigin(ORIGIN)
              .setTableId(7)
              .setEndMs(5000)
              .setLockNs(store * 1_000_000_000);
      cluster.respond(
          store,
          "ListSlowRequests",
          ListSlowRequestsResponse.newBuilder().addRequests(slow).build());
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void mergesTheStoresAndOmitsOnlyThePartOfADeadStore() throws IOException {
    JsonNode query = cluster.json("/dashboard/queries").at("/queries/items/0");
    assertThat(query.path("id").asText()).isEqualTo("fffffffffffffffe");
    assertThat(query.path("state").asText()).isEqualTo("running");
    assertThat(query.path("duration_millis").asLong()).isEqualTo(4000);
    assertThat(query.at("/scans/0/rows_from_chunks").asLong()).isEqualTo(1 + 2 + 3);

    assertThat(cluster.get("/dashboard/queries").body()).contains("/cancel");

    cluster.stores.set(2, FakePlacement.store(3, false));

    assertThat(cluster.get("/dashboard/queries").body()).doesNotContain("/cancel");
    JsonNode view = cluster.json("/dashboard/queries");
    assertThat(view.at("/queries/items/0/state").asText()).isEqualTo("finished");
    assertThat(view.at("/queries/items/0/scans/0/rows_from_chunks").asLong()).isEqualTo(1 + 2);
    assertThat(cluster.get("/dashboard/queries").body())
        .contains("Store 3 is unavailable")
        .doesNotContain("Store 2");
    JsonNode group = cluster.json("/dashboard/slow-requests").at("/groups/0");
    assertThat(group.path("requests").asInt()).isEqualTo(2);
    assertThat(group.at("/latency/lock_millis").asInt()).isEqualTo(3000);
  }

  @ParameterizedTest
  @CsvSource({
    "table=table%207,1",
    "table=other,0",
    "caller=APP-1,1",
    "caller=sql,0",
    "from=4000&to=4500,1",
    "from=6000,0",
    "query=FFFFFFFFFFFFFFFE,1",
    "query=0000000000000001,0"
  })
  void filtersQueries(String filter, int expected) throws IOException {
    assertThat(cluster.json("/dashboard/queries?" + filter).at("/queries/items")).hasSize(expected);
  }

  @Test
  void escapesCallersAndPlans() {
    for (String path : List.of("/dashboard/queries", "/dashboard/slow-requests")) {
      assertThat(cluster.get(path).body())
          .contains("&lt;script&gt;alert")
          .doesNotContain("<script>alert");
    }
  }

  @Test
  void cancellationThatAStoreDidNotConfirmIsNotASuccess() {
    QueryCancellation result =
        new QueryCancellation("00000000000000ff", true, 2, Map.of(3L, "connection refused"));

    assertThat(result.succeeded()).isFalse();
    assertThat(result.message()).contains("stopped 2 running tasks", "Store 3 did not confirm");
  }
}
