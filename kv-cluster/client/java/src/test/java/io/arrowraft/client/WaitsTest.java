package io.arrowraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The virtual event loop makes no progress while the test's thread blocks, so waits time out. */
class WaitsTest {
  private static final Bytes KEY = Bytes.ofUtf8("key");

  private final VirtualWorld world = new VirtualWorld();
  private final AsyncClient client =
      new AsyncClient(
          world.environment(),
          new FakeCluster(world),
          ClientOptions.of(FakeCluster.PD_ADDRESS)
              .withTimeouts(Timeouts.defaults().withOperation(Duration.ofMillis(50))));
  private final Database db = new Database(client);

  @Test
  void writeWhoseWaitTimesOutHasUnknownOutcomeAndMayTakeEffect() {
    assertThatThrownBy(() -> db.raw().put(KEY, KEY)).isInstanceOf(OutcomeUnknownException.class);
    world.advance(Duration.ofSeconds(1));
    assertThat(stored()).contains(KEY);
  }

  @Test
  void readWhoseWaitTimesOutIsRoutingFailure() {
    assertThatThrownBy(() -> db.raw().get(KEY)).isInstanceOf(RoutingException.class);
  }

  @Test
  void callOnEventLoopFailsBeforeItWrites() {
    CompletableFuture<Void> due = new CompletableFuture<>();
    CompletableFuture<Void> put = due.thenRun(() -> db.raw().put(KEY, KEY));
    client.transactions().later(Duration.ZERO, () -> due.complete(null));
    assertThatThrownBy(() -> world.await(put))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("event loop");
    world.advance(Duration.ofSeconds(1));
    assertThat(stored()).isEmpty();
  }

  private Optional<Bytes> stored() {
    return world.await(client.raw().get(KEY));
  }
}
