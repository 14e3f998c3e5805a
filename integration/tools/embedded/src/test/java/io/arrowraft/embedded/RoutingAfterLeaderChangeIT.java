package io.arrowraft.embedded;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a new placement driver leader has all regions and their leaders without waiting for
 * the periodic region heartbeats (correctness rule 53), whose interval is 10 minutes here. Uses
 * three placement driver members, three stores and thousands of regions.
 */
@Tag("nightly")
class RoutingAfterLeaderChangeIT {
  private static final int REGIONS = 2000;
  private static final int SPLITS_AT_ONCE = 50;
  private static final int ATTEMPTS_MAX = 10;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final String NO_LEADER = "/regions/check/no-leader?limit=10";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern COUNT = Pattern.compile("\"count\":(\\d+)");
  private static final Pattern NAME = Pattern.compile("\"name\":\"([^\"]+)\"");

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();

  @Test
  void newLeaderLearnsAllRegionsAndTheirLeadersWithoutPeriodicHeartbeats(@TempDir Path directory)
      throws Exception {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory)
                    .withPlacementDrivers(3)
                    .withSetting("raftstore.pd-heartbeat-tick-interval", "10m"));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      String[] members = cluster.pdAddress().split(",");
      split(client);
      Map<Bytes, Bytes> pairs = pairs();
      client.await(client.raw().batchPut(pairs));
      awaitComplete(members);
      for (int change = 1; change <= 10; change++) {
        String before = leader(members);
        send("POST", members[0], "/leader/resign");
        await("a leader other than " + before, TIMEOUT)
            .pollInterval(POLL_INTERVAL)
            .until(() -> !List.of("", before).contains(leader(members)));

        awaitComplete(members);

        assertThat(client.await(client.raw().batchGet(List.copyOf(pairs.keySet()))))
            .isEqualTo(pairs);
      }
      cluster.check();
    }
  }

  /** Waits until the placement driver knows all regions and their leaders. */
  private void awaitComplete(String[] members) throws Exception {
    await("the leaders of all regions", TIMEOUT)
        .pollInterval(POLL_INTERVAL)
        .untilAsserted(
            () -> {
              assertThat(count(members, "/regions/count"))
                  .as("regions")
                  .isGreaterThanOrEqualTo(REGIONS);
              assertThat(count(members, NO_LEADER)).as("regions without a leader").isZero();
            });
  }

  /**
   * Returns the {@code count} field of the first successful response from a placement driver
   * member. If no member returns one, for example during an election, returns a value that keeps
   * the caller waiting: -1 for the region count and {@code Integer.MAX_VALUE} otherwise.
   */
  private int count(String[] members, String path) throws Exception {
    for (String member : members) {
      HttpResponse<String> response = send("GET", member, path);
      Matcher found = COUNT.matcher(response.body());
      if (response.statusCode() == 200 && found.find()) {
        return Integer.parseInt(found.group(1));
      }
    }
    return path.endsWith("count") ? -1 : Integer.MAX_VALUE;
  }

  /** Returns the leader's name from the last member that reports one, or an empty string. */
  private String leader(String[] members) throws Exception {
    String leader = "";
    for (String member : members) {
      HttpResponse<String> response = send("GET", member, "/leader");
      Matcher found = NAME.matcher(response.body());
      if (response.statusCode() == 200 && found.find()) {
        leader = found.group(1);
      }
    }
    return leader;
  }

  private HttpResponse<String> send(String method, String member, String path)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + member + "/pd/api/v1" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(30))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static void split(AsyncClient client) {
    List<Bytes> splitKeys = new ArrayList<>();
    for (int region = 1; region < REGIONS; region++) {
      splitKeys.add(key(region));
      if (splitKeys.size() == SPLITS_AT_ONCE || region == REGIONS - 1) {
        splitAt(client, List.copyOf(splitKeys));
        splitKeys.clear();
      }
    }
  }

  /** Splits regions, with retries because an attempt can fail on a busy machine. */
  private static void splitAt(AsyncClient client, List<Bytes> splitKeys) {
    for (int attempt = 1; ; attempt++) {
      try {
        client.await(client.split(KeySpace.RAW, splitKeys), TIMEOUT);
        return;
      } catch (RoutingException busy) {
        if (attempt == ATTEMPTS_MAX) {
          throw busy;
        }
      }
    }
  }

  private static Map<Bytes, Bytes> pairs() {
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    for (int region = 0; region < REGIONS; region += 37) {
      pairs.put(key(region), Bytes.ofUtf8("value " + region));
    }
    return pairs;
  }

  private static Bytes key(int region) {
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(region).array());
  }
}
