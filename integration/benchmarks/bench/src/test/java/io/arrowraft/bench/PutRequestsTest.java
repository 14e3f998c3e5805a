package io.arrowraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PutRequestsTest {
  private static final byte[] LEFT = {0x10};
  private static final byte[] RIGHT = {(byte) 0xf0};
  private static final byte[] VALUE = {1};

  @TempDir private Path directory;

  @Test
  void retriesPutAfterSplitAndUpdatesRoutes() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        PutRequests puts = new PutRequests(cluster.pdAddress(), Duration.ofSeconds(10), 2);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      keepLeaders(cluster.pdAddress());
      puts.route(1);
      assertThat(put(puts, RIGHT)).isEqualTo(new PutRequests.Outcome("", "", List.of()));

      client.await(client.split(KeySpace.RAW, List.of(Bytes.wrap(new byte[] {(byte) 0x80}))));

      PutRequests.Outcome met = put(puts, RIGHT);
      assertThat(met.isDone()).as(met.rejection()).isTrue();
      assertThat(met.redirects()).isNotEmpty().containsOnly("epoch_not_match");
      for (byte[] key : List.of(LEFT, RIGHT)) {
        assertThat(put(puts, key)).isEqualTo(new PutRequests.Outcome("", "", List.of()));
      }
      assertThat(client.await(client.raw().get(Bytes.wrap(RIGHT)))).contains(Bytes.wrap(VALUE));
    }
  }

  /**
   * Disables leader balancing, because a leader transfer after the routes are loaded would cause an
   * unexpected region error.
   */
  private static void keepLeaders(String pdAddress) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + pdAddress + "/pd/api/v1/config"))
            .timeout(Duration.ofSeconds(20))
            .POST(HttpRequest.BodyPublishers.ofString("{\"leader-schedule-limit\":0}"))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private static PutRequests.Outcome put(PutRequests puts, byte[] key) throws Exception {
    return puts.put(key, VALUE).get(20, TimeUnit.SECONDS);
  }
}
