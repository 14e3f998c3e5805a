package io.arrowraft.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.proto.activity.ListQueriesResponse;
import io.arrowraft.proto.activity.ListSlowRequestsResponse;
import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.proto.store.ChunkSummary;
import io.arrowraft.proto.store.ListChunksResponse;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.RoleTable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pages of a cluster whose catalog is unreadable. */
class DashboardPagesTest {
  private static final String HOSTILE = "<script>alert(\"1\")</script>";

  private final FakePlacement cluster =
      new FakePlacement()
          .serve(
              () -> {
                throw new IllegalStateException("secret key");
              });

  @BeforeEach
  void addTable() {
    cluster.addRegions(7, 3);
    for (long store = 1; store <= 3; store++) {
      cluster.respond(store, "ListChunks", chunks(100));
      cluster.respond(store, "ListQueries", ListQueriesResponse.getDefaultInstance());
      cluster.respond(store, "ListSlowRequests", ListSlowRequestsResponse.getDefaultInstance());
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static ListChunksResponse chunks(long rows) {
    return ListChunksResponse.newBuilder()
        .putTables(7, ChunkSummary.newBuilder().setChunks(1).setRows(rows).build())
        .build();
  }

  @Test
  void regionIsShownAsHotOnlyWhileItHasTraffic() throws IOException {
    RegionInfo region = cluster.regions.get(0);
    Rates rates = new Rates(1e6, 1e4, 1e3);
    String count = "/tables/items/0/usage/hot_regions";
    cluster.hotWrites.add(new HotRegion(region.id(), region.leaderStore(), rates, 5));
    cluster.hotReads.add(new HotRegion(region.id(), region.leaderStore(), rates, 5));
    assertThat(cluster.json("/dashboard/tables").at(count).asInt(-1)).isZero();

    cluster.hotReads.add(new HotRegion(region.id(), region.leaderStore() % 3 + 1, rates, 5));
    assertThat(cluster.json("/dashboard/tables").at(count).asInt()).isOne();
  }

  @Test
  void everyPageHasAnHtmlAndAJsonFormWithoutACatalog() throws IOException {
    for (String path :
        List.of(
            "",
            "/stores",
            "/heat-map",
            "/tables",
            "/queries",
            "/slow-requests",
            "/jobs",
            "/sql-servers",
            "/statements",
            "/sessions")) {
      HttpResult page = cluster.get("/dashboard" + path);
      assertThat(page.status()).as(path).isEqualTo(200);
      assertThat(page.body())
          .contains("<nav>", "/dashboard" + path + "?format=json")
          .doesNotContain("secret key");
      assertThat(cluster.json("/dashboard" + path).isObject()).isTrue();
    }
    JsonNode tables = cluster.json("/dashboard/tables");
    assertThat(tables.at("/catalog/reason").asText()).contains("IllegalStateException");
    assertThat(tables.at("/tables/items/0/name").asText()).isEqualTo("table 7");
    assertThat(tables.at("/tables/items/0/usage/bytes").asLong()).isEqualTo(3 << 20);
    assertThat(cluster.get("/dashboard/tables/a.b").status()).isEqualTo(503);
  }

  @Test
  void unresponsiveStoreLeavesOnlyItsOwnValuesStale() throws IOException {
    assertThat(cluster.json("/dashboard/tables").path("stale_stores")).isEmpty();

    cluster.respond(1, "ListChunks", chunks(150));
    cluster.responses.remove("store2ListChunks");
    cluster.respond(3, "ListChunks", chunks(9999));
    cluster.stores.set(2, FakePlacement.store(3, false));

    JsonNode view = cluster.json("/dashboard/tables");
    assertThat(view.at("/tables/items/0/chunks/rows").asLong()).isEqualTo(150 + 100 + 100);
    assertThat(view.path("stale_stores").fieldNames()).toIterable().containsExactly("2", "3");
    assertThat(view.at("/stale_stores/2/reason").asText()).startsWith("no response within");
    assertThat(view.at("/stale_stores/3/reason").asText()).contains("no heartbeats");
  }

  @Test
  void statesProblemsWithRemediesAndCriticalOnesFirst() throws IOException {
    assertThat(cluster.json("/dashboard").path("problems")).isEmpty();

    cluster.services.add(service("forgotten", Duration.ofHours(5)));
    cluster.services.add(service("gc_worker", Duration.ofMinutes(10)));
    cluster.stores.set(2, FakePlacement.store(3, false));
    cluster.regions.set(0, RegionInfo.shape(cluster.regions.get(0).meta(), Optional.empty()));

    JsonNode problems = cluster.json("/dashboard").path("problems");
    assertThat(problems.findValuesAsText("text"))
        .containsExactly(
            "No leader serves 1 region, so the data there is unavailable.",
            "No heartbeats arrive from store 3 (store3).",
            "The service safe point forgotten holds garbage collection back by 5 h 0 min.");
    assertThat(cluster.get("/dashboard").body()).contains("<code>arrowraft ctl gc release</code>");
    assertThat(cluster.json("/dashboard/jobs").at("/holder/name").asText()).isEqualTo("forgotten");
  }

  @Test
  void showsTheProgressOfJobsAndStreams() throws IOException {
    long now = System.currentTimeMillis();
    JobReport.Builder job =
        JobReport.newBuilder().setKind("import").setUnit("keys").setDone(1500).setTotal(3000);
    cluster.services.add(service("spark-stream-1", Duration.ofMinutes(3)));
    cluster.jobs.add(new JobRegistry.Entry(job.setId(3).build(), "", now));
    cluster.jobs.add(new JobRegistry.Entry(job.setId(2).build(), "", now - 60_000));
    cluster.jobs.add(
        new JobRegistry.Entry(
            job.setId(1).setUnit("bytes").setTotal(0).setTableId(7).build(), "", now));

    JsonNode jobs = cluster.json("/dashboard/jobs").path("jobs");

    assertThat(jobs.findValuesAsText("state"))
        .containsExactly("registered", "running", "no contact", "running");
    assertThat(jobs.findValuesAsText("progress"))
        .containsExactly("3 min behind", "1.5k of 3k keys", "1.5k of 3k keys", "3 MiB");
  }

  @Test
  void escapesLabelsNamesAndParameters() {
    cluster.services.add(service(HOSTILE, Duration.ofHours(5)));
    String encoded = URLEncoder.encode("\"'>" + HOSTILE, StandardCharsets.UTF_8);

    for (String path :
        List.of(
            "",
            "/stores",
            "/jobs",
            "/tables?name=" + encoded,
            "/tables?offset=" + encoded,
            "/heat-map?table=" + encoded,
            "/queries?table=" + encoded + "&caller=" + encoded,
            "/slow-requests?from=" + encoded,
            "/tables/\"><script>alert(1)")) {
      assertThat(cluster.get("/dashboard" + path).body())
          .as(path)
          .contains("alert")
          .doesNotContain("<script>alert", "<img src=x", "\"'>");
    }
  }

  @Test
  void onlyAdministratorsSeeStatementsAndSessionsIfAStoreEnforcesGrants() {
    Caller client = new Caller("etl", Role.CLIENT, List.of());
    assertThat(cluster.get("/dashboard/statements", client).status()).isEqualTo(200);

    cluster.stores.set(2, FakePlacement.store(3, true, true));

    for (String path : List.of("/dashboard/statements", "/dashboard/sessions?format=json")) {
      assertThat(cluster.get(path, client).status()).as(path).isEqualTo(403);
      assertThat(cluster.get(path).status()).as(path).isEqualTo(200);
    }
    assertThat(cluster.get("/dashboard/sql-servers", client).status()).isEqualTo(200);
  }

  @Test
  void explainsThatThereIsNoLeader() {
    cluster.leads = false;

    HttpResult page = cluster.get("/dashboard/stores");

    assertThat(page.status()).isEqualTo(503);
    assertThat(page.body()).contains("<nav>", "has no leader");
  }

  @Test
  void servesOnlyItsOwnAssets() {
    for (String name :
        List.of("htmx.js", "uplot.js", "uplot.css", "dashboard.js", "dashboard.css", "logo.svg")) {
      assertThat(cluster.get("/dashboard/assets/" + name).status()).as(name).isEqualTo(200);
    }
    for (String name : List.of("absent.js", "..", "..%2FDashboard.class")) {
      assertThat(cluster.get("/dashboard/assets/" + name).status()).as(name).isEqualTo(404);
    }
  }

  @Test
  void everyPageHasARole() {
    assertThat(Dashboard.pages(cluster.sources(() -> null)))
        .allSatisfy(
            page ->
                assertThat(RoleTable.instance().all())
                    .containsKey(page.method() + " /dashboard" + page.path()));
  }

  private static ServiceSafePointRecord service(String name, Duration age) {
    long timestamp = Timestamps.of(System.currentTimeMillis() - age.toMillis(), 0);
    return new ServiceSafePointRecord(ByteString.copyFromUtf8(name), timestamp, Long.MAX_VALUE, "");
  }
}
