package io.arrowraft.kv.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.ReadIndexNotReady;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadPreferenceTest {
  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);

  @Test
  void readsOnlyFromLeaderWithLeaderPreference() {
    KvClient client = client(ReadPreference.LEADER);
    write(client);

    assertThat(read(client)).isEqualTo(value());
    assertThat(cluster.replicaReads()).isEmpty();
  }

  @Test
  void readsFromFollowersInRoundRobinOrder() {
    KvClient client = client(ReadPreference.FOLLOWER);
    write(client);

    for (int i = 0; i < 4; i++) {
      assertThat(read(client)).isEqualTo(value());
    }

    assertThat(cluster.replicaReads()).containsExactly(2L, 3L, 2L, 3L);
  }

  @Test
  void readsFromReplicaInOwnZone() {
    KvClient client = nearest("z3");
    write(client);

    read(client);
    read(client);

    assertThat(cluster.replicaReads()).containsExactly(3L, 3L);
  }

  @Test
  void prefersLeaderAmongEquallyNearReplicas() {
    KvClient client = nearest("elsewhere");
    write(client);

    read(client);

    assertThat(cluster.replicaReads()).isEmpty();
  }

  @Test
  void fallsBackToLeaderWhenReplicaRejectsRead() {
    KvClient client = client(ReadPreference.FOLLOWER);
    write(client);
    cluster.regionError(
        "RawGet",
        Error.newBuilder()
            .setReadIndexNotReady(ReadIndexNotReady.newBuilder().setRegionId(1))
            .build());

    assertThat(read(client)).isEqualTo(value());
    assertThat(cluster.replicaReads()).isEmpty();
  }

  @Test
  void avoidsReplicaWithoutReadIndexForAWhile() {
    KvClient client = nearest("z3");
    write(client);
    cluster.regionError(
        "RawGet",
        Error.newBuilder().setReadIndexNotReady(ReadIndexNotReady.getDefaultInstance()).build());

    read(client);
    read(client);
    assertThat(cluster.replicaReads()).isEmpty();

    world.advance(Duration.ofSeconds(11));
    read(client);
    assertThat(cluster.replicaReads()).containsExactly(3L);
  }

  @Test
  void fallsBackToLeaderWhenReplicaStoreIsDown() {
    KvClient client = nearest("z2");
    write(client);
    cluster.stop(2);

    assertThat(read(client)).isEqualTo(value());
  }

  @Test
  void fallsBackToLeaderWhenReplicaResponseIsLost() {
    KvClient client = client(ReadPreference.FOLLOWER);
    write(client);
    cluster.fault("RawGet", Fault.LOSE_ANSWER);

    assertThat(read(client)).isEqualTo(value());
    assertThat(cluster.replicaReads()).containsExactly(2L);
  }

  private KvClient nearest(String zone) {
    return cluster.client(
        ClientOptions.of(FakeCluster.PD_ADDRESS).withReads(ReadPreference.NEAREST).withZone(zone));
  }

  private KvClient client(ReadPreference reads) {
    return cluster.client(ClientOptions.of(FakeCluster.PD_ADDRESS).withReads(reads));
  }

  private void write(KvClient client) {
    world.await(client.raw().put(Bytes.ofUtf8("a"), value()));
  }

  private Bytes read(KvClient client) {
    return world.await(client.raw().get(Bytes.ofUtf8("a"))).orElseThrow();
  }

  private static Bytes value() {
    return Bytes.ofUtf8("1");
  }
}
