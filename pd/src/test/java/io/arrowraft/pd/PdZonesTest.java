package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.history.History;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.rpc.http.HttpResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the primary zone of the leader, and the history that survives a change of the leader. */
class PdZonesTest {
  private final PdCluster cluster = new PdCluster(3, 3);

  @BeforeEach
  void start() {
    for (PdCluster.Node node : cluster.nodes) {
      node.settings = node.settings.with(PdSettings.LABELS, Map.of("zone", "z-" + node.name));
    }
    PdClient client = cluster.start().client();
    for (long id = 1; id <= 3; id++) {
      Store.Builder store = Store.newBuilder().setId(id).setAddress("store-" + id + ":20160");
      store.addLabelsBuilder().setKey("zone").setValue("z-pd-" + id);
      if (id == 1) {
        Region.Builder region = Region.newBuilder().setId(10);
        region.addPeersBuilder().setId(11).setStoreId(1);
        region.getRegionEpochBuilder().setVersion(1).setConfVer(1);
        cluster.await(client.bootstrap(store.build(), region.build()));
      }
      cluster.await(client.putStore(store.build()));
    }
    cluster.advance(Duration.ofSeconds(2));
  }

  private HttpResult setPrimaryZone(String zone) {
    return cluster
        .leader()
        .request("POST", "/pd/api/v1/config", "{\"primary-zone\":\"" + zone + "\"}");
  }

  private List<String> history(History.Kind kind) {
    return cluster.await(cluster.leader().driver.status().history(kind)).stream()
        .map(History.Entry::text)
        .toList();
  }

  @Test
  void leadershipMovesToThePrimaryZoneAndReturnsOnlyAfterTheDelay() {
    PdCluster.Node preferred = cluster.followers().get(0);
    assertThat(setPrimaryZone("z-" + preferred.name).status()).isEqualTo(200);
    cluster.advance(Duration.ofSeconds(3));
    assertThat(cluster.leader()).isSameAs(preferred);

    for (int i = 0; i < 2; i++) {
      preferred.kill();
      cluster.advance(Duration.ofSeconds(40));
      cluster.await(preferred.restart());
      cluster.advance(Duration.ofSeconds(25));
      assertThat(cluster.leader()).isNotSameAs(preferred);
    }
    cluster.advance(Duration.ofSeconds(10));
    assertThat(cluster.leader()).isSameAs(preferred);
    assertThat(history(History.Kind.ELECTION))
        .hasSize(4)
        .last()
        .asString()
        .contains(preferred.name, "zone z-" + preferred.name);
    assertThat(history(History.Kind.SETTING))
        .containsExactly("Set schedule.primary-zone to \"z-" + preferred.name + "\".");
    assertThat(history(History.Kind.STORE))
        .contains("Store 2 started at store-2:20160.", "Store 2 changed from Up to Disconnected.");
  }

  @Test
  void rejectsAnUnknownZone() {
    HttpResult rejected = setPrimaryZone("mars");
    assertThat(rejected.status()).isEqualTo(400);
    assertThat(rejected.body()).contains("'mars'", "z-pd-1, z-pd-2, z-pd-3");
    assertThat(setPrimaryZone("").status()).isEqualTo(200);
  }

  @Test
  void keepsTheNewestRecordsOfEachKindWithOneLogEntryPerSecond() {
    long idle = entriesIn(() -> cluster.advance(Duration.ofSeconds(10)));
    long flooded =
        entriesIn(
            () -> {
              for (int i = 0; i < 100; i++) {
                cluster.await(
                    cluster
                        .leader()
                        .driver
                        .status()
                        .addHistory(
                            IntStream.range(10 * i, 10 * i + 10)
                                .mapToObj(n -> new History.Entry(History.Kind.DDL, n, "ddl " + n))
                                .toList()));
                cluster.advance(Duration.ofMillis(100));
              }
            });
    assertThat(flooded - idle).isBetween(5L, 12L);

    cluster.advance(Duration.ofSeconds(2));
    cluster.leader().kill();
    assertThat(history(History.Kind.DDL))
        .isEqualTo(IntStream.range(500, 1000).mapToObj(n -> "ddl " + n).toList());
    assertThat(history(History.Kind.ELECTION)).hasSize(2);
  }

  private long entriesIn(Runnable period) {
    long before = cluster.leader().log.size();
    period.run();
    return cluster.leader().log.size() - before;
  }
}
