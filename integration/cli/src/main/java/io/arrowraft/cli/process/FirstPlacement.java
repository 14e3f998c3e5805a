package io.arrowraft.cli.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementHttp;
import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.pd.placement.ColumnarRules;
import io.arrowraft.pd.settings.RuleJson;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;

/** The placement of replicas that {@code up} sees to before it says "ready". */
final class FirstPlacement {
  private static final Duration BOUND = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final ClientTlsOptions tls;
  private final String pd;

  FirstPlacement(ClientTlsOptions tls, String pd) {
    this.tls = tls;
    this.pd = pd;
  }

  /**
   * Waits until a new cluster's region has the voters that so many stores allow; whether it has in
   * time.
   */
  boolean awaitVoters(int stores) throws IOException, InterruptedException {
    int wanted = Math.min(stores, get("/config").at("/replication/max-replicas").asInt());
    long until = System.nanoTime() + BOUND.toNanos();
    while (voters() < wanted) {
      if (System.nanoTime() - until > 0) {
        return false;
      }
      Thread.sleep(PAUSE.toMillis());
    }
    return true;
  }

  /**
   * Asks for a columnar learner of every region, unless somebody has said which regions get one.
   */
  void askForLearners() throws IOException, InterruptedException {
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

  /** Outlasts an election. */
  private JsonNode get(String path) throws IOException, InterruptedException {
    long until = System.nanoTime() + BOUND.toNanos();
    PlacementHttp.Answer answer = PlacementHttp.get(tls, pd, path);
    while (answer.status() == HttpURLConnection.HTTP_UNAVAILABLE && System.nanoTime() - until < 0) {
      Thread.sleep(PAUSE.toMillis());
      answer = PlacementHttp.get(tls, pd, path);
    }
    return bodyOf(answer);
  }

  private JsonNode bodyOf(PlacementHttp.Answer answer) {
    if (!answer.isOk()) {
      throw new IllegalStateException("placement driver at %s: %s".formatted(pd, answer.words()));
    }
    return RuleJson.parse(answer.body());
  }
}
