package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.testing.MemoryLog;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests joining, removed and lagging members and leader transfer, using a manual clock. */
class PdMembershipTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final PdCluster cluster = new PdCluster(11, 3);

  private JsonNode get(PdCluster.Node node, String path) {
    HttpResult response = node.request("GET", "/pd/api/v1" + path, "");
    try {
      assertThat(response.status()).as(response.body()).isEqualTo(200);
      return JSON.readTree(response.body());
    } catch (JsonProcessingException broken) {
      throw new AssertionError(response.body(), broken);
    }
  }

  private void bootstrap(PdClient client) {
    assertThat(cluster.await(client.bootstrap(PdHarness.store(1), PdHarness.firstRegion())))
        .isTrue();
  }

  /** Writes more entries than the log retains for lagging members. */
  private void writeBeyondTheLog(PdClient client) {
    for (int i = 0; i < 2500; i++) {
      Store store = PdHarness.store(7).toBuilder().setVersion("v" + i).build();
      cluster.await(client.putStore(store));
    }
  }

  /** Waits up to one simulated minute for the condition to hold. */
  private void until(String what, java.util.function.BooleanSupplier condition) {
    for (int i = 0; i < 600; i++) {
      if (condition.getAsBoolean()) {
        return;
      }
      cluster.advance(Duration.ofMillis(100));
    }
    throw new AssertionError("Timed out after one minute waiting for " + what);
  }

  private boolean isVoter(String name) {
    for (JsonNode member : get(cluster.leader(), "/members").path("members")) {
      if (member.path("name").asText().equals(name)) {
        return member.path("voter").asBoolean();
      }
    }
    return false;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memberWithAnOlderCopyOfItsDirectoryDoesNotStart(boolean leaderIsDown) {
    cluster.start();
    bootstrap(cluster.client());
    PdCluster.Node node = cluster.followers().get(0);
    node.kill();
    MemoryEngine crashed = node.engine;
    crashed.close();
    node.engine = crashed.reopen();
    MemoryLog oldLog = node.log.copy();
    cluster.await(node.restart());
    cluster.await(cluster.client().putStore(PdHarness.store(7)));
    cluster.advance(Duration.ofSeconds(leaderIsDown ? 21 : 1));
    if (leaderIsDown) {
      cluster.leader().kill();
    }
    node.kill();
    node.engine = crashed.reopen();
    node.log = oldLog;

    CompletableFuture<Long> started = node.restart();
    cluster.advance(Duration.ofSeconds(10));

    assertThat(started)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("its data directory is an older copy");
    assertThat(node.leads()).isFalse();
  }

  @Test
  void laggingMemberCatchesUpFromSnapshotAndCanLead() {
    cluster.start();
    PdClient client = cluster.client();
    bootstrap(client);
    PdCluster.Node lagging = cluster.followers().get(0);
    lagging.kill();
    writeBeyondTheLog(client);
    Timestamp before = cluster.await(client.timestamp());
    cluster.await(lagging.restart());
    cluster.advance(Duration.ofSeconds(5));
    cluster.nodes.stream().filter(node -> node != lagging).forEach(PdCluster.Node::kill);
    PdCluster.Node other = cluster.nodes.stream().filter(n -> n != lagging).findFirst().get();
    other.restart();
    assertThat(cluster.await(client.store(7)).orElseThrow().meta().getVersion()).isEqualTo("v2499");
    assertThat(cluster.await(client.timestamp())).isGreaterThan(before);
  }

  @Test
  void installsSnapshotDespiteRepeatedReceiverCrashes() {
    cluster.start();
    PdClient client = cluster.client();
    bootstrap(client);
    PdCluster.Node lagging = cluster.followers().get(0);
    lagging.kill();
    writeBeyondTheLog(client);
    for (int millis = 0; millis < 60; millis++) {
      lagging.restart();
      cluster.advance(Duration.ofMillis(millis * 5L));
      lagging.kill();
    }
    cluster.await(lagging.restart());
    until(
        "the latest store record",
        () -> get(lagging, "/store/7").at("/store/version").asText().equals("v2499"));
  }

  @Test
  void promotesJoinedMembersToVoters() {
    cluster.start();
    PdClient client = cluster.client();
    bootstrap(client);
    writeBeyondTheLog(client);
    PdCluster.Node newcomer = cluster.newcomer("pd-4");
    cluster.await(newcomer.start());
    until("the promotion of pd-4", () -> isVoter("pd-4"));
    PdCluster.Node fifth = cluster.newcomer("pd-5");
    cluster.await(fifth.start());
    until("the promotion of pd-5", () -> isVoter("pd-5"));
    // A five-member cluster tolerates the loss of any two members.
    cluster.nodes.get(0).kill();
    cluster.nodes.get(1).kill();
    assertThat(cluster.await(client.store(7)).orElseThrow().meta().getVersion()).isEqualTo("v2499");
    cluster.nodes.get(3).kill();
    cluster.await(cluster.nodes.get(3).restart());
    assertThat(cluster.await(client.allocateId())).isPositive();
  }

  @Test
  void joinIsIdempotentAcrossCrashes() {
    cluster.start();
    PdCluster.Node newcomer = cluster.newcomer("pd-4");
    for (int millis = 1; millis < 40; millis++) {
      newcomer.start();
      cluster.advance(Duration.ofMillis(millis));
      newcomer.kill();
      newcomer.machine.boot();
      newcomer.log.crash(newcomer.machine.loop("disk"));
    }
    cluster.await(newcomer.start());
    until("the promotion of pd-4", () -> isVoter("pd-4"));
    assertThat(get(cluster.leader(), "/members").path("members")).hasSize(4);
  }

  @Test
  void newMemberJoinsWhenItsSnapshotPredatesItsAdmission() {
    cluster.start();
    PdCluster.Node admitting = cluster.leader();
    // Slow the disks so that the next leader has not persisted the membership change when the new
    // member needs a snapshot.
    cluster.followers().forEach(node -> node.machine.delayDisk(Duration.ofSeconds(3)));
    PdCluster.Node newcomer = cluster.newcomer("pd-4");
    newcomer.start();
    while (!admitting.memberNames().contains("pd-4")) {
      cluster.advance(Duration.ofMillis(1));
    }
    admitting.kill();
    until("the promotion of pd-4", () -> newcomer.voters().contains("pd-4"));
  }

  @Test
  void rejectsJoinWithNameOfExistingMember() {
    cluster.start();
    PdCluster.Node impostor = cluster.newcomer("pd-2");
    cluster.nodes.get(1).kill();
    CompletableFuture<Long> started = impostor.start();
    cluster.advance(Duration.ofSeconds(8));
    assertThatThrownBy(started::join).hasMessageContaining("Member pd-2 already exists");
  }

  @Test
  void removedMemberCannotRestartAndOthersKeepServing() {
    cluster.start();
    PdClient client = cluster.client();
    bootstrap(client);
    PdCluster.Node leaving = cluster.followers().get(0);
    HttpResult removed =
        cluster.leader().request("DELETE", "/pd/api/v1/members/name/" + leaving.name, "");
    assertThat(removed.status()).as(removed.body()).isEqualTo(200);
    assertThat(get(cluster.leader(), "/members").path("members")).hasSize(2);
    cluster.advance(Duration.ofSeconds(20));
    leaving.kill();
    CompletableFuture<Long> again = leaving.restart();
    cluster.advance(Duration.ofSeconds(30));
    assertThatThrownBy(again::join).hasMessageContaining("removed from the cluster");
    assertThat(cluster.await(client.allocateId())).isPositive();
  }

  @Test
  void memberRemovalSurvivesPowerLoss() {
    for (int seed = 1; seed <= 10; seed++) {
      PdCluster two = new PdCluster(seed, 2).start();
      PdCluster.Node staying = two.leader();
      PdCluster.Node leaving = two.followers().get(0);
      HttpResult removed = staying.request("DELETE", "/pd/api/v1/members/name/" + leaving.name, "");
      assertThat(removed.status()).as(removed.body()).isEqualTo(200);
      leaving.kill();
      staying.kill();
      assertThat(two.await(staying.restart())).as("seed " + seed).isPositive();
    }
  }

  @Test
  void memberRemovedWhileDownFailsToStart() {
    cluster.start();
    PdClient client = cluster.client();
    bootstrap(client);
    PdCluster.Node leaving = cluster.followers().get(0);
    leaving.kill();
    cluster.leader().request("DELETE", "/pd/api/v1/members/name/" + leaving.name, "");
    CompletableFuture<Long> again = leaving.restart();
    cluster.advance(Duration.ofSeconds(30));
    assertThatThrownBy(again::join).hasMessageContaining("removed from the cluster");
  }

  @Test
  void leaderTransfersLeadershipBeforeItIsRemoved() {
    cluster.start();
    PdCluster.Node leaving = cluster.leader();
    HttpResult first = leaving.request("DELETE", "/pd/api/v1/members/name/" + leaving.name, "");
    assertThat(first.status()).isEqualTo(503);
    until("another leader", () -> cluster.leader() != leaving);
    HttpResult second =
        cluster.leader().request("DELETE", "/pd/api/v1/members/name/" + leaving.name, "");
    assertThat(second.status()).as(second.body()).isEqualTo(200);
  }

  @Test
  void followerForwardsHttpRequestsToLeader() {
    cluster.start();
    bootstrap(cluster.client());
    for (PdCluster.Node node : cluster.nodes) {
      assertThat(get(node, "/store/1").at("/store/id").asInt()).isEqualTo(1);
      assertThat(get(node, "/members").path("members")).hasSize(3);
      assertThat(get(node, "/members").at("/leader/name").asText())
          .isEqualTo(cluster.leader().name);
      assertThat(get(node, "/health").findValuesAsText("health"))
          .containsExactly("true", "true", "true");
    }
    cluster.followers().get(0).kill();
    assertThat(get(cluster.leader(), "/health").findValuesAsText("health"))
        .containsExactlyInAnyOrder("true", "true", "false");
  }

  @Test
  void nonLeaderRejectsMembershipChangesAsUnavailable() {
    cluster.start();
    PdCluster.Node alone = cluster.followers().get(0);
    cluster.nodes.stream().filter(node -> node != alone).forEach(PdCluster.Node::kill);
    cluster.advance(Duration.ofSeconds(5));
    for (String member : List.of(alone.name, "unheard-of")) {
      HttpResult removed = alone.request("DELETE", "/pd/api/v1/members/name/" + member, "");
      HttpResult transferred = alone.request("POST", "/pd/api/v1/leader/transfer/" + member, "");
      assertThat(removed.status()).as(removed.body()).isEqualTo(503);
      assertThat(transferred.status()).as(transferred.body()).isEqualTo(503);
    }
  }

  @Test
  void transfersLeadershipOnRequestAndByPriority() {
    cluster.start();
    PdCluster.Node follower = cluster.followers().get(0);
    follower.request("POST", "/pd/api/v1/leader/transfer/" + follower.name, "");
    until("the transfer", follower::leads);
    PdCluster.Node preferred = cluster.followers().get(0);
    HttpResult ranked =
        preferred.request(
            "POST", "/pd/api/v1/members/name/" + preferred.name, "{\"leader-priority\":5}");
    assertThat(ranked.status()).as(ranked.body()).isEqualTo(200);
    until("the preferred member to lead", preferred::leads);
    preferred.kill();
    cluster.leader();
    cluster.await(preferred.restart());
    until("the preferred member to lead after its restart", preferred::leads);
    preferred.request("POST", "/pd/api/v1/leader/resign", "");
    assertThat(cluster.leader()).isNotSameAs(preferred);
  }

  @Test
  void keepsServingWhenTransferTargetCrashes() {
    cluster.start();
    PdClient client = cluster.client();
    PdCluster.Node successor = cluster.followers().get(0);
    cluster.await(client.timestamp());
    cluster.advance(Duration.ofSeconds(2));
    PdCluster.Node leader = cluster.leader();
    leader.post("/pd/api/v1/leader/transfer/" + successor.name);
    successor.kill();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(cluster.await(client.timestamp()).value()).isPositive();
    assertThat(cluster.leader()).isNotSameAs(leader);
  }

  @Test
  void timestampsResumeWithin800MillisAfterLeaderStopsGracefully() {
    cluster.start();
    PdClient client = cluster.client();
    Timestamp before = cluster.await(client.timestamp());
    PdCluster.Node stopping = cluster.leader();
    cluster.await(stopping.driver.stop());
    long stopped = cluster.machines.clock.nanos();
    assertThat(cluster.await(client.timestamp())).isGreaterThan(before);
    assertThat(Duration.ofNanos(cluster.machines.clock.nanos() - stopped))
        .isLessThan(Duration.ofMillis(800));
  }
}
