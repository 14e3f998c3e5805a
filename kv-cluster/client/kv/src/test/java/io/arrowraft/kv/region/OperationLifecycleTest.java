package io.arrowraft.kv.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.runtime.Priority;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the priority, cancellation and slow logging of operations. */
class OperationLifecycleTest {
  private static final Bytes KEY = Bytes.ofUtf8("k");

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient client = cluster.client();

  @Test
  void sendsConfiguredPriorityWithEveryRequest() {
    KvClient background =
        cluster.client(ClientOptions.of(FakeCluster.PD_ADDRESS).withPriority(Priority.LOW));
    world.await(background.raw().put(KEY, KEY));
    world.await(
        background
            .transactions()
            .retrying(
                transaction -> {
                  transaction.put(KEY, KEY);
                  return CompletableFuture.completedFuture(null);
                }));

    assertThat(cluster.priorities()).containsExactly(CommandPri.Low);
  }

  @Test
  void stopsRetryingAfterCancellation() {
    world.await(client.raw().put(KEY, KEY));
    for (int i = 0; i < 3; i++) {
      cluster.fault("RawGet", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Optional<Bytes>> read = client.raw().get(KEY);
    world.advance(Duration.ofMillis(100));
    assertThat(cluster.calls("RawGet")).isEqualTo(1);
    read.cancel(false);
    world.advance(Duration.ofMinutes(1));
    assertThat(cluster.calls("RawGet")).as("retries after the cancellation").isEqualTo(1);
  }

  @Test
  void sendsNothingWhenCancelledImmediately() {
    world.await(client.raw().put(KEY, KEY));
    CompletableFuture<Optional<Bytes>> read = client.raw().get(KEY);
    read.cancel(false);
    world.advance(Duration.ofMinutes(1));
    assertThat(cluster.calls("RawGet")).isZero();
    assertThat(world.await(client.raw().get(KEY)))
        .as("other operations are unaffected")
        .contains(KEY);
  }

  @Test
  void countsSlowOperations() {
    world.await(client.raw().put(KEY, KEY));
    assertThat(slow()).isZero();
    cluster.fault("RawGet", Fault.LOSE_REQUEST);
    world.await(client.raw().get(KEY));
    assertThat(slow()).isEqualTo(1);
  }

  private double slow() {
    return world.meters().counter("arrowraft_client_slow_operations_total").count();
  }
}
