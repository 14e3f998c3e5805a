package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Visits every page of the dashboard in Chromium while a cluster of processes is under load, and
 * saves screenshots in {@code target/dashboard}. The manual's images are copies of them.
 */
@Tag("nightly")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DashboardBrowserIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Path SCREENSHOTS = Path.of("target", "dashboard").toAbsolutePath();

  /** The number of samples that the charts must have. Raise it for better screenshots. */
  private static final int SAMPLES = Integer.getInteger("dashboard.samples", 6);

  @TempDir private Path directory;

  private RunningProgram logBackup;

  @AfterEach
  void stopLogBackup() {
    if (logBackup != null) {
      logBackup.close();
    }
  }

  @Test
  void showsAClusterUnderLoadAndThenAStoppedStore() throws Exception {
    try (HeadlessBrowser browser = new HeadlessBrowser(directory.resolve("browser"));
        LocalCluster cluster =
            LocalCluster.start(
                directory.resolve("data"),
                3,
                "--set=raftstore.pd-heartbeat-tick-interval=5s",
                "--set=raftstore.pd-store-heartbeat-tick-interval=2s",
                "--set=slow-log-threshold=100ms");
        ShopLoad load = new ShopLoad(cluster.pdAddress())) {
      String root = "http://" + cluster.pdAddress() + "/dashboard";
      assertThat(cluster.output()).contains("dashboard: " + root);
      AsyncClient client = load.client();
      client.await(
          client
              .serviceSafePoint("spark-stream-orders", client.await(client.timestamp()))
              .register(Duration.ofHours(1)));
      client.reportJob("import", "shop.returns", "keys").progress(1_300_000, 2_000_000);

      logBackup =
          Program.of(SourceTree.launcher())
              .start(
                  "backup",
                  "log",
                  directory.resolve("backups").toString(),
                  "--pd=" + cluster.pdAddress());

      // The page is not reloaded here, so this also tests that it refreshes itself.
      browser.open(root);
      cluster.await(TIMEOUT, () -> samples(browser) >= SAMPLES);
      cluster.await(
          TIMEOUT, () -> browser.text(".tiles").contains(" behind") || !logBackup.isAlive());
      assertThat(logBackup.isAlive()).as("log backup: %s", logBackup.output()).isTrue();
      assertThat(browser.all(".chart canvas", "tagName")).hasSize(4);
      assertThat(browser.text(".tiles")).contains("3 of 3");
      assertThat(browser.consoleErrors()).isEmpty();

      List<String> pages = new ArrayList<>(browser.all("nav a:not(.brand)", "href"));
      assertThat(pages).hasSize(12);
      pages.add(root + "/tables/shop.orders");
      for (String page : pages) {
        visit(
            browser,
            page,
            page.equals(root) ? "overview" : page.substring(page.lastIndexOf('/') + 1));
      }
      assertThat(browser.text("#content")).contains("by_customer", "(10000)", "status, amount");
      for (String link : browser.all("#content .toolbar a", "href")) {
        browser.open(link);
        assertThat(browser.consoleErrors()).as(link).isEmpty();
      }
      browser.open(root + "/jobs");
      assertThat(browser.text("#content"))
          .contains("log backup", "change stream", "1.3M of 2M keys");
      browser.open(root + "/heat-map");
      assertThat(browser.text("#content")).contains("shop.orders", "shop.customers");
      List<String> scans = browser.all("#heat-map .cells a[href*='/queries']", "href");
      browser.open(scans.get(scans.size() - 1));
      assertThat(browser.text("#queries")).contains("shop.orders", "spark:revenue-report");
      cancelsAQuery(browser, cluster, load, root);
      assertThat(run("ctl", "table", "--pd=" + cluster.pdAddress()))
          .contains("shop.orders", "shop.customers");
      assertThat(run("ctl", "table", "shop.orders", "--pd=" + cluster.pdAddress()))
          .contains("by_customer", "(10000)", "status,amount");
      load.stop();
      stopLogBackup();

      RunningProgram.signal("STOP", cluster.pid("store-3"));
      try {
        browser.open(root);
        cluster.await(
            TIMEOUT, () -> browser.text(".notices").contains("No heartbeats arrive from store"));
        visit(browser, root, "overview-stopped-store");
        visit(browser, root + "/stores", "stores-stopped-store");
        assertThat(browser.all("tr:has(.stale)", "innerText"))
            .singleElement()
            .asString()
            .contains("Disconnected");
      } finally {
        RunningProgram.signal("CONT", cluster.pid("store-3"));
      }
    }
  }

  private static void cancelsAQuery(
      HeadlessBrowser browser, LocalCluster cluster, ShopLoad load, String root) throws Exception {
    QueryTag query = new QueryTag(0x4711, QueryTag.caller("sql", "alice", "connection 7"));
    load.sumByStatus(query);
    browser.open(root + "/queries?query=0000000000004711");
    cluster.await(TIMEOUT, () -> browser.text("#queries").contains("sql:alice"));

    browser.clickAndConfirm("#queries button");

    cluster.await(TIMEOUT, () -> !browser.text("#cancel-result").isBlank());
    assertThat(browser.consoleErrors()).isEmpty();
    assertThatThrownBy(() -> load.sumByStatus(query))
        .isInstanceOfSatisfying(
            ReadFailedException.class,
            failure ->
                assertThat(failure.code()).isEqualTo(ReadFailedException.Code.QUERY_CANCELLED));
  }

  private static void visit(HeadlessBrowser browser, String url, String name) throws IOException {
    browser.open(url);
    browser.screenshot(SCREENSHOTS.resolve(name + ".png"));
    assertThat(browser.consoleErrors()).as(url).isEmpty();
    assertThat(browser.text("#content")).as(url).isNotBlank();
  }

  private static int samples(HeadlessBrowser browser) {
    Matcher seconds =
        Pattern.compile("seconds&quot;:\\[([\\d,]*)]")
            .matcher(browser.all(".chart", "outerHTML").get(0));
    return seconds.find() ? seconds.group(1).split(",", -1).length : 0;
  }

  private static String run(String... arguments) {
    return Program.of(SourceTree.launcher()).withArguments(List.of(arguments)).run().success();
  }
}
