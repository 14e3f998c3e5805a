package io.arrowraft.dashboard;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.coprocessor.CoprocessorCalls;
import io.arrowraft.kv.coprocessor.CoprocessorRequest;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.PassableLocks;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.pdpb.OperatorStatus;
import io.arrowraft.proto.store.ListChunksResponse;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import io.grpc.util.CertificateUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the dashboard of a cluster with TLS and three placement driver members. */
class DashboardIT {
  private static final String TABLE = "shop.<img src=x onerror=alert(1)> \"a+b%\"";
  private static final String SECRET = "<b>secret";

  @TempDir private static Path directory;
  private static LocalCertificates certificates;
  private static EmbeddedCluster cluster;
  private static AsyncClient client;

  @BeforeAll
  static void start() throws IOException {
    certificates = LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    cluster =
        EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory.resolve("data"))
                    .withStores(1)
                    .withPlacementDrivers(3)
                    .withSecurity(certificates.options(Role.MEMBER)))
            .extendPlacementDrivers(DashboardExtension::new);
    client = AsyncClient.connect(cluster.clientOptions());
    TableSchema table =
        client.await(
            client
                .tables()
                .createTable(
                    TableDefinition.named(TABLE)
                        .required("<i>id", DataType.STRING)
                        .primaryKey("<i>id")
                        .build()));
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            List.of(Bytes.wrap(TableKeys.rowKey(table, new Object[] {SECRET}, 0)))));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void everyMemberShowsKeysOnlyToAdministrators() throws Exception {
    HttpClient administrator = browser(Role.ADMINISTRATOR);
    List<HttpClient> others = List.of(browser(Role.CLIENT), browser(Role.MONITOR));
    awaitRefresh(() -> get(administrator, 0, PageRoute.tableUrl(TABLE)).body().contains("secret"));

    for (int member = 0; member < 3; member++) {
      for (String format : List.of("", "?format=json")) {
        assertThat(get(administrator, member, PageRoute.tableUrl(TABLE) + format).body())
            .contains("secret");
        for (HttpClient other : others) {
          HttpResponse<String> response = get(other, member, PageRoute.tableUrl(TABLE) + format);
          assertThat(response.statusCode()).isEqualTo(200);
          assertThat(response.body()).contains("onerror").doesNotContain("secret");
        }
      }
    }
  }

  @Test
  void showsLockedKeysOnlyToAdministrators() throws Exception {
    TableSchema table = client.await(KeyLabels.read(client)).table(TABLE).orElseThrow();
    List<Bytes> key = List.of(Bytes.wrap(TableKeys.rowKey(table, new Object[] {SECRET}, 0)));
    PessimisticTransaction holder = client.await(client.beginPessimistic());
    PessimisticTransaction waiter = client.await(client.beginPessimistic());
    client.await(holder.lock(key));
    waiter.setLockTimeout(Duration.ofMinutes(5));
    CompletableFuture<Void> blocked = waiter.lock(key);
    HttpClient administrator = browser(Role.ADMINISTRATOR);
    awaitRefresh(
        () -> get(administrator, 0, "/dashboard/sessions").body().contains("&lt;b&gt;secret"));
    HttpClient monitor = browser(Role.MONITOR);
    for (String format : List.of("", "?format=json")) {
      awaitRefresh(
          () -> {
            String page = get(monitor, 0, "/dashboard/sessions" + format).body();
            assertThat(page).doesNotContain("secret");
            return page.contains("onerror");
          });
    }
    client.await(holder.rollback());
    client.await(blocked);
    client.await(waiter.rollback());
  }

  @Test
  void escapesTableNamesAndKeysAndForbidsInlineScripts() throws Exception {
    HttpClient administrator = browser(Role.ADMINISTRATOR);
    awaitRefresh(
        () -> get(administrator, 0, PageRoute.tableUrl(TABLE)).body().contains("&lt;b&gt;secret"));

    for (String path : List.of("/dashboard/tables", PageRoute.tableUrl(TABLE))) {
      HttpResponse<String> response = get(administrator, 0, path);
      assertThat(response.body())
          .contains("&lt;img src=x")
          .doesNotContain("<img src=x", "<b>", "<i>");
      assertThat(response.headers().firstValue("content-security-policy").orElseThrow())
          .contains("script-src 'self'")
          .doesNotContain("unsafe");
    }
    assertThat(get(administrator, 0, PageRoute.tableUrl("shop.absent")).statusCode())
        .isEqualTo(404);
  }

  @Test
  void onlyAdministratorsCancelQueriesAndOnlyFromTheDashboardsOwnPages() throws Exception {
    for (String member : cluster.pdAddress().split(",", -1)) {
      String own = "https://" + member;
      assertThat(cancel(Role.ADMINISTRATOR, own, own).body()).contains("No store lists query");
      assertThat(cancel(Role.ADMINISTRATOR, own, "https://evil.example").statusCode())
          .isEqualTo(403);
      assertThat(cancel(Role.CLIENT, own, own).statusCode()).isEqualTo(403);
    }
  }

  private static HttpResponse<String> cancel(Role role, String server, String origin)
      throws Exception {
    return browser(role)
        .send(
            java.net.http.HttpRequest.newBuilder(
                    URI.create(server + "/dashboard/queries/00000000000000ff/cancel"))
                .header("Origin", origin)
                .POST(java.net.http.HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void showsTheLiteralsOfPlansOnlyToAdministrators() throws Exception {
    Plan plan =
        Plan.of(new TableScan(99, List.of(), false))
            .then(new PlanStep.Projection(List.of(Expression.Literal.of(SECRET))));
    CoprocessorRequest request =
        new CoprocessorRequest(
            PlanRequest.REQUEST_TYPE,
            Bytes.wrap(PlanCodec.encode(PlanRequest.of(plan))),
            client.await(client.timestamp()),
            PassableLocks.NONE,
            ReplicaRouting.LEADER,
            new QueryTag(1, "test"));
    RegionRanges target =
        client.await(client.coprocessor().regionsOf(List.of(TableKeys.tableRange(99)))).get(0);
    RpcReceiver<Response> ignoring =
        new RpcReceiver<>() {
          @Override
          public void onMessage(Response message) {}

          @Override
          public void onComplete() {}

          @Override
          public void onError(RpcException failure) {}
        };
    client.coprocessor().stream(
            CoprocessorCalls.STREAM, target, request, Duration.ofMinutes(1), ignoring)
        .request(10);
    HttpClient administrator = browser(Role.ADMINISTRATOR);
    awaitRefresh(() -> json(administrator, "/queries").toString().contains(SECRET));

    HttpClient other = browser(Role.CLIENT);
    awaitRefresh(() -> json(other, "/queries").toString().contains("Projection ?"));
    assertThat(json(other, "/queries").toString()).doesNotContain("secret");
    assertThat(get(other, 0, "/dashboard/queries").body()).doesNotContain("secret", "hx-post");
  }

  @Test
  void followsAJobToItsEndAndMeasuresTheStores() throws Exception {
    HttpClient monitor = browser(Role.MONITOR);
    ReportedJob job = client.reportJob("import", "shop.orders", "keys");
    job.progress(10, 40);
    awaitRefresh(() -> jobs(monitor).contains("import, shop.orders, running, 10 of 40 keys"));

    client.await(job.end(false));

    assertThat(jobs(monitor)).contains("import, shop.orders, failed, 10 of 40 keys");
    awaitRefresh(
        () -> {
          client.await(client.raw().put(Bytes.ofUtf8("a"), Bytes.ofUtf8("1")));
          return json(monitor, "/stores").at("/stores/0/load/write_p99_millis").asDouble() > 0;
        });
  }

  @Test
  void showsBackupsAndReportsAStoppedOrLaggingLogBackup() throws Exception {
    HttpClient monitor = browser(Role.MONITOR);
    BackupStatus status = client.backupStatus();
    Timestamp old =
        new Timestamp(Timestamps.of(System.currentTimeMillis() - Duration.ofDays(3).toMillis(), 0));
    long hour = Duration.ofHours(1).toMillis();
    client.await(status.recordBackup(new BackupStatus.Completed("/old", 1, old, 2048, false)));
    // The running jobs are dated ahead, so that they do not expire during the test.
    for (Function<Long, BackupStatus.Job> job :
        List.<Function<Long, BackupStatus.Job>>of(
            now -> new BackupStatus.Job("backup", "/new", now, now + hour, "reading keys", 1, 4),
            now ->
                new BackupStatus.Job("log", "/lagging", now, now + hour, "", now - hour - 5000, 0),
            now -> new BackupStatus.Job("log", "/stopped", 0, now - hour, "starting", 0, 0),
            now ->
                new BackupStatus.Job("log", "/abandoned", 0, now - 25 * hour, "starting", 0, 0))) {
      client.await(status.recordJob(job));
    }

    awaitRefresh(() -> jobs(monitor).contains("log backup, /stopped, no contact, starting"));

    assertThat(jobs(monitor))
        .contains("backup, /new, running, reading keys, 25%")
        .anyMatch(job -> job.startsWith("log backup, /lagging, running, 1 h"))
        .anyMatch(job -> job.startsWith("backup, /old, finished, 2 KiB"))
        .noneMatch(job -> job.contains("/abandoned"));
    JsonNode overview = json(monitor, "");
    assertThat(overview.path("last_backup_partial").asBoolean()).isTrue();
    assertThat(String.join("\n", overview.path("problems").findValuesAsText("text")))
        .contains(
            "The last backup is 3 d 0 h old.",
            "/lagging is 1 h",
            "/stopped has not reported since");
  }

  @Test
  void limitsTheSizeOfPagesAtTenThousandRegions() throws Exception {
    try (FakePlacement large = new FakePlacement().serve(() -> client)) {
      long id =
          client
              .await(
                  client
                      .tables()
                      .createTable(
                          TableDefinition.named("shop.large")
                              .required("id", DataType.BIGINT)
                              .primaryKey("id")
                              .build()))
              .tableId();
      large.addRegions(id, 10_000);
      for (RegionInfo region : large.regions) {
        Operator operator =
            new Operator(
                region.id(),
                Operator.Kind.SPLIT,
                "split-region",
                List.of(Step.Split.at(List.of())));
        large.operators.add(new OperatorProgress(operator, OperatorStatus.RUNNING, 0, 0, 0, ""));
      }
      large.stores.forEach(
          store ->
              large.respond(store.id(), "ListChunks", ListChunksResponse.getDefaultInstance()));
      awaitRefresh(() -> large.get("/dashboard/tables/shop.large").status() == 200);

      for (String path : List.of("", "/stores", "/tables", "/tables/shop.large", "/jobs")) {
        long began = System.nanoTime();
        HttpResult page = large.get("/dashboard" + path);
        System.out.printf(
            "/dashboard%s: %d ms, %d bytes%n",
            path, (System.nanoTime() - began) / 1_000_000, page.bytes().length);
        assertThat(page.status()).isEqualTo(200);
        assertThat(page.bytes().length).as(path).isLessThan(100_000);
      }
      JsonNode last = large.json("/dashboard/tables/shop.large?offset=9950");
      assertThat(last.at("/table/usage/rows").asLong()).isEqualTo(10_000_000);
      assertThat(last.at("/regions/items")).hasSize(50);
      assertThat(last.at("/regions/items/49/range/key").asText()).isEqualTo("(9999000)");
    }
  }

  private static void awaitRefresh(Callable<Boolean> condition) {
    await("the dashboard to refresh", Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(200))
        .until(condition);
  }

  private static List<String> jobs(HttpClient browser) throws Exception {
    return json(browser, "/jobs")
        .path("jobs")
        .valueStream()
        .map(
            job ->
                Stream.of("kind", "subject", "state", "progress")
                    .map(field -> job.path(field).asText())
                    .collect(Collectors.joining(", ")))
        .toList();
  }

  private static JsonNode json(HttpClient browser, String path) throws Exception {
    return new ObjectMapper()
        .readTree(get(browser, 0, PageRoute.url(path, "format", "json")).body());
  }

  private static HttpResponse<String> get(HttpClient browser, int member, String path)
      throws Exception {
    URI uri = URI.create("https://" + cluster.pdAddress().split(",", -1)[member] + path);
    return browser.send(
        java.net.http.HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpClient browser(Role role) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("ca", read(certificates.authority()));
    try (InputStream key = Files.newInputStream(certificates.key(role))) {
      store.setKeyEntry(
          "own",
          CertificateUtils.getPrivateKey(key),
          new char[0],
          new Certificate[] {read(certificates.certificate(role))});
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
  }

  private static Certificate read(Path file) throws Exception {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
