package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.rpc.http.HttpResult;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests initial cluster formation, and members that start with an empty data directory in an
 * existing cluster.
 */
class PdGroupBootstrapTest {
  private final PdCluster cluster = new PdCluster(7, 3);

  @Test
  void wipedMemberCannotCauseIdReuse() {
    cluster.start();
    PdClient client = cluster.client();
    PdCluster.Node away = cluster.followers().get(0);
    away.kill();
    TreeSet<Long> given = new TreeSet<>();
    for (int i = 0; i < 1_000; i++) {
      given.add(cluster.await(client.allocateId()));
    }
    List<PdCluster.Node> others = cluster.nodes.stream().filter(node -> node != away).toList();
    others.forEach(PdCluster.Node::kill);

    // Restart the member that missed the id allocations, and another member with a wiped
    // directory. They would form a majority without any record of the allocated ids.
    away.restart();
    CompletableFuture<Long> wiped = others.get(0).restartWiped();
    cluster.advance(Duration.ofSeconds(30));

    assertThatThrownBy(wiped::join)
        .hasMessageContaining(others.get(0).name + " has an empty data directory")
        .hasMessageContaining("ctl member delete " + others.get(0).name);
    cluster.await(others.get(1).restart());
    assertThat(given).doesNotContain(cluster.await(cluster.client().allocateId()));
  }

  @Test
  void wipedMajorityDoesNotBootstrapNewCluster() {
    long clusterId = cluster.await(cluster.start().client().clusterId());
    cluster.nodes.forEach(PdCluster.Node::kill);
    PdCluster.Node last = cluster.nodes.get(2);

    CompletableFuture<Long> first = cluster.nodes.get(0).restartWiped();
    CompletableFuture<Long> second = cluster.nodes.get(1).restartWiped();
    cluster.advance(Duration.ofSeconds(30));
    assertThat(first).as("the third member has not responded").isNotDone();
    assertThat(cluster.nodes.get(0).driver.notServingReason())
        .contains("No response from: pd-3 at pd-3");
    last.restart();
    cluster.advance(Duration.ofSeconds(30));

    assertThatThrownBy(first::join).hasMessageContaining("belongs to cluster " + clusterId);
    assertThatThrownBy(second::join).hasMessageContaining("belongs to cluster " + clusterId);
    assertThat(last.leads()).isFalse();
  }

  @Test
  void wipedMemberCanRejoinAfterMemberDeleteAndRestartWithJoin() {
    cluster.start();
    PdCluster.Node lost = cluster.followers().get(0);
    long formerId = lost.driver.memberId();
    lost.kill();
    CompletableFuture<Long> rejected = lost.restartWiped();
    cluster.advance(Duration.ofSeconds(5));
    assertThatThrownBy(rejected::join).hasMessageContaining("--join=");
    lost.kill();

    HttpResult deleted =
        cluster.leader().request("DELETE", "/pd/api/v1/members/name/" + lost.name, "");
    assertThat(deleted.status()).as(deleted.body()).isEqualTo(200);
    PdCluster.Node again = lost.joining(cluster.leader().address());
    cluster.await(again.restart());

    assertThat(again.driver.memberId()).isNotEqualTo(formerId);
    for (int i = 0; i < 100 && !again.voters().contains(again.name); i++) {
      cluster.advance(Duration.ofMillis(100));
    }
    assertThat(again.voters()).containsExactly("pd-1", "pd-2", "pd-3");
  }

  @Test
  void bootstrapsOneClusterDespiteCrashes() {
    for (int seed = 1; seed <= 20; seed++) {
      PdCluster beginning = new PdCluster(seed, 3);
      beginning.nodes.forEach(PdCluster.Node::start);
      for (int crash = 0; crash < 10; crash++) {
        beginning.advance(Duration.ofMillis(beginning.machines.random.nextInt(12)));
        PdCluster.Node victim = beginning.nodes.get(beginning.machines.random.nextInt(3));
        victim.kill();
        victim.restart();
      }
      TreeSet<Long> clusters = new TreeSet<>();
      beginning.nodes.forEach(node -> clusters.add(beginning.await(node.started)));
      assertThat(clusters).as("seed " + seed).hasSize(1);
    }
  }

  @Test
  void rejectsMismatchedInitialClusters() {
    PdCluster.Node stranger = cluster.nodes.get(0).withInitialCluster("pd-1", "pd-2");
    cluster.nodes.get(1).start();
    CompletableFuture<Long> started = stranger.start();
    cluster.advance(Duration.ofSeconds(2));
    assertThatThrownBy(started::join)
        .hasMessageContaining("has the initial members [pd-1, pd-2], but member pd-2 has")
        .hasMessageContaining("Start both with the same --initial-cluster");
  }
}
