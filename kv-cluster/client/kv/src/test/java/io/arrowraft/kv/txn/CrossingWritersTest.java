package io.arrowraft.kv.txn;

import static io.arrowraft.kv.txn.TransactionFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.DistantStores;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests two clients that write the same two keys. Each client is close to one key's store, so each
 * locks that key before the other client reaches it.
 */
class CrossingWritersTest {
  private static final int INCREMENTS = 20;

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);

  private KvClient near(long store) {
    return cluster.client(
        new DistantStores(cluster, world, store, Duration.ofMillis(3)),
        ClientOptions.of(FakeCluster.PD_ADDRESS));
  }

  private CompletableFuture<Void> increment(KvClient client, int left) {
    return left == 0
        ? CompletableFuture.completedFuture(null)
        : client
            .retrying(
                transaction ->
                    transaction
                        .get(key("a"))
                        .thenAccept(
                            found -> {
                              int count =
                                  found
                                      .map(TransactionFixture::text)
                                      .map(Integer::parseInt)
                                      .orElse(0);
                              transaction.put(key("a"), key(Integer.toString(count + 1)));
                              transaction.put(key("b"), key(Integer.toString(count + 1)));
                            }))
            .thenCompose(done -> increment(client, left - 1));
  }

  @Test
  void avoidsDeadlockWhenWritersLockKeysInOppositeOrder() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    cluster.lead(2, KeySpace.TRANSACTIONAL, "b");
    long begun = world.wallMillis();
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (long store = 1; store <= 2; store++) {
      writers.add(increment(near(store), INCREMENTS));
    }
    writers.forEach(world::await);
    long taken = world.wallMillis() - begun;
    assertThat(world.await(world.await(cluster.client().snapshot()).get(key("b"))))
        .contains(key(Integer.toString(2 * INCREMENTS)));
    assertThat(taken)
        .as("no writer waited for a lock to expire")
        .isLessThan(ClientOptions.of("x:1").locks().ttl().toMillis());
  }
}
