package io.arrowraft.cli;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.pd.settings.RuleJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that stores run the operators created by {@code ctl operator add} to completion. */
class OperatorCommandsIT {
  private EmbeddedCluster cluster;
  private AsyncClient client;

  @BeforeEach
  void startWithSchedulingDisabled(@TempDir Path directory) {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withReplicas(1));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
    for (String kind : List.of("leader", "region", "replica", "merge", "hot-region")) {
      ctl("config set " + kind + "-schedule-limit 0");
    }
    for (char key = 'a'; key <= 'j'; key++) {
      client.await(client.raw().put(Bytes.ofUtf8("key/" + key), Bytes.wrap(new byte[1000])));
    }
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void addsPromotesTransfersAndRemovesPeers() {
    PdRegion region = regionOf("key/a");
    long first = region.leader().orElseThrow().getStoreId();
    List<Long> others =
        client.await(client.placement().stores()).stream()
            .map(StoreInfo::id)
            .filter(id -> id != first)
            .toList();
    long second = others.get(0);
    long third = others.get(1);

    succeeds("add-learner", region.id(), second);
    succeeds("promote-learner", region.id(), second);
    succeeds("transfer-leader", region.id(), second);
    succeeds("transfer-peer", region.id(), first, third);
    succeeds("remove-peer", region.id(), second);
    succeeds("add-peer", region.id(), first);
    succeeds("transfer-region", region.id(), second);

    assertThat(regionOf("key/a").leader().orElseThrow().getStoreId()).isEqualTo(second);
  }

  /** Regression test: a split without keys used to be treated as a size check, and timed out. */
  @Test
  void splitsSmallRegionInHalfAndMergesIt() {
    succeeds("split-region", regionOf("key/a").id());
    awaitOperators(() -> regionOf("key/e").id() != regionOf("key/f").id());

    succeeds("merge-region", regionOf("key/e").id(), regionOf("key/f").id());
    awaitOperators(() -> regionOf("key/e").id() == regionOf("key/f").id());
  }

  private void succeeds(String kind, long region, long... ids) {
    int before = finishedOperators().size();
    StringBuilder words = new StringBuilder("operator add " + kind + " " + region);
    for (long id : ids) {
      words.append(' ').append(id);
    }
    ctl(words.toString());
    awaitOperators(() -> finishedOperators().size() > before);
    assertThat(finishedOperators().findValuesAsText("status")).as(kind).containsOnly("SUCCESS");
  }

  private JsonNode finishedOperators() {
    return RuleJson.parse(ctl("operator history --json"));
  }

  private void awaitOperators(BooleanSupplier condition) {
    try {
      await("the operators", Duration.ofSeconds(90))
          .pollInterval(Duration.ofMillis(100))
          .until(condition::getAsBoolean);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(ctl("operator"), timeout);
    }
  }

  private String ctl(String words) {
    return Commands.run(0, ("ctl " + words + " --pd=" + cluster.pdAddress()).split(" "));
  }

  private PdRegion regionOf(String key) {
    Bytes wanted = Bytes.ofUtf8(key);
    awaitOperators(
        () ->
            client.await(client.placement().region(wanted)).flatMap(PdRegion::leader).isPresent());
    return client.await(client.placement().region(wanted)).orElseThrow();
  }
}
