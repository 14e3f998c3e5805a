package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.fake.VirtualWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ContentionQueueTest {
  private static final Bytes KEY = Bytes.ofUtf8("hot");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualWorld world = new VirtualWorld();
  private final ContentionQueue turns = new ContentionQueue(world.newLoop("turns"));

  @Test
  void grantsRetryPermissionInArrivalOrder() {
    ContentionQueue.Turn first = turns.takeFree(KEY).orElseThrow();
    List<String> order = new ArrayList<>();
    for (String name : List.of("second", "third")) {
      turns
          .await(KEY, TIMEOUT)
          .thenAccept(
              turn -> {
                order.add(name);
                turn.orElseThrow().end();
              });
    }
    assertThat(order).isEmpty();

    first.end();
    world.advance(Duration.ZERO);

    assertThat(order).containsExactly("second", "third");
    assertThat(turns.takeFree(KEY)).isPresent();
  }

  @Test
  void queuesKeysIndependently() {
    assertThat(turns.takeFree(KEY)).isPresent();
    assertThat(turns.takeFree(Bytes.ofUtf8("other"))).isPresent();
    assertThat(turns.takeFree(KEY)).isEmpty();
  }

  @Test
  void skipsWaiterThatTimedOut() {
    ContentionQueue.Turn first = turns.takeFree(KEY).orElseThrow();
    CompletableFuture<Optional<ContentionQueue.Turn>> impatient = turns.await(KEY, TIMEOUT);
    CompletableFuture<Optional<ContentionQueue.Turn>> patient =
        turns.await(KEY, TIMEOUT.multipliedBy(9));

    assertThat(world.await(impatient)).isEmpty();
    assertThat(patient).isNotDone();

    first.end();
    assertThat(world.await(patient)).isPresent();
  }

  @Test
  void expiresRetryPermissionThatIsNeverReleased() {
    ContentionQueue.Turn forgotten = turns.takeFree(KEY).orElseThrow();
    CompletableFuture<Optional<ContentionQueue.Turn>> next =
        turns.await(KEY, ContentionQueue.TURN_DURATION_MAX.multipliedBy(9));
    assertThat(forgotten.isFor(KEY)).isTrue();

    ContentionQueue.Turn now = world.await(next).orElseThrow();

    assertThat(forgotten.isFor(KEY)).isFalse();
    forgotten.end();
    assertThat(turns.takeFree(KEY)).as("the next waiter still holds its turn").isEmpty();
    now.end();
    assertThat(turns.takeFree(KEY)).isPresent();
  }

  /**
   * Each waiter releases the permission to retry as soon as it receives it. Passing it along the
   * queue must not recurse.
   */
  @Test
  void servesFiftyThousandWaitersWithoutStackOverflow() {
    ContentionQueue.Turn first = turns.takeFree(KEY).orElseThrow();
    List<CompletableFuture<Void>> over = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      over.add(turns.await(KEY, TIMEOUT).thenAccept(turn -> turn.orElseThrow().end()));
    }

    first.end();

    over.forEach(world::await);
    assertThat(turns.takeFree(KEY)).isPresent();
  }
}
