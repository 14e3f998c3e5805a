package io.arrowraft.cli.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementHttp;
import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.pd.placement.ColumnarRules;
import io.arrowraft.pd.settings.RuleJson;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;

/** Sets up the initial replica placement before {@code up} reports that the cluster is ready. */
final class InitialReplicaPlacement {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final ClientTlsOptions tls;
  private final String pd;

  InitialReplicaPlacement(ClientTlsOptions tls, String pd) {
    this.tls = tls;
    this.pd = pd;
  }

  /**
   * Waits until the first region of a new cluster has as many voters as the number of stores
   * allows. Returns false on timeout.
   */
  boolean awaitVoters(int stores) throws IOException, InterruptedException {
    int expected = Math.min(stores, get("/config").at("/replication/max-replicas").asInt());
    long until = System.nanoTime() + TIMEOUT.toNanos();
    while (voters() < expected) {
      if (System.nanoTime() - until > 0) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
    return true;
  }

  /**
   * Adds a rule that gives every region a columnar learner, unless a columnar rule already exists.
   */
  void addColumnarRule() throws IOException, InterruptedException {
    if (get("/config/rules/group/" + ColumnarRules.GROUP).isEmpty()) {
      String rule = RuleJson.of(ColumnarRules.everywhere(1)).toString();
      bodyOf(PlacementHttp.change(tls, pd, "POST", "/config/rule", rule));
    }
  }

  private long voters() throws IOException, InterruptedException {
    return get("/regions?limit=1").at("/regions/0/peers").findValuesAsText("role_name").stream()
        .filter("Voter"::equals)
        .count();
  }

  /** Sends a GET request, retrying during a leader election. */
  private JsonNode get(String path) throws IOException, InterruptedException {
    long until = System.nanoTime() + TIMEOUT.toNanos();
    PlacementHttp.Response response = PlacementHttp.get(tls, pd, path);
    while (response.status() == HttpURLConnection.HTTP_UNAVAILABLE
        && System.nanoTime() - until < 0) {
      Thread.sleep(POLL_INTERVAL.toMillis());
      response = PlacementHttp.get(tls, pd, path);
    }
    return bodyOf(response);
  }

  private JsonNode bodyOf(PlacementHttp.Response response) {
    if (!response.isOk()) {
      throw new IllegalStateException(
          "The placement driver at %s returned an error: %s".formatted(pd, response.message()));
    }
    return RuleJson.parse(response.body());
  }
}
