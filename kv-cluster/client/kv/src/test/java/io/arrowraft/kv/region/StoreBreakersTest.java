package io.arrowraft.kv.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StoreBreakersTest {
  private static final String STORE = "store-1:20160";
  private static final RpcException TIMEOUT =
      new RpcException(RpcStatus.DEADLINE_EXCEEDED, "no response");

  private final VirtualWorld world = new VirtualWorld();
  private final StoreBreakers breakers = new StoreBreakers(world, world.meters());

  @Test
  void opensAfterConsecutiveTimeouts() {
    timeOut(StoreBreakers.FAILURES_MAX - 1);
    assertThat(breakers.rejection(STORE)).isEmpty();
    timeOut(1);
    assertThat(breakers.rejection(STORE))
        .hasValueSatisfying(
            rejection -> {
              assertThat(rejection.isUnreached()).as("can be retried on another store").isTrue();
              assertThat(rejection).hasMessageContaining(STORE);
            });
    assertThat(breakers.rejection("store-2:20160")).as("other stores are unaffected").isEmpty();
  }

  @Test
  void resetsFailureCountAfterResponse() {
    timeOut(StoreBreakers.FAILURES_MAX - 1);
    breakers.ended(STORE, null, true);
    timeOut(StoreBreakers.FAILURES_MAX - 1);
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void resetsFailureCountAfterErrorResponse() {
    timeOut(StoreBreakers.FAILURES_MAX - 1);
    breakers.ended(STORE, new RpcException(RpcStatus.INVALID_ARGUMENT, "no"), true);
    timeOut(1);
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void doesNotCountShortTimeoutsOrUnsentRequestsAsFailures() {
    for (int i = 0; i < 3 * StoreBreakers.FAILURES_MAX; i++) {
      breakers.ended(STORE, TIMEOUT, false);
      breakers.ended(STORE, RpcException.notSent("too many calls in flight"), true);
    }
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void allowsOneProbeRequestAfterOpenPeriodExpires() {
    open();
    world.advance(Duration.ofMillis(300));
    assertThat(breakers.rejection(STORE)).as("the probe").isEmpty();
    assertThat(breakers.rejection(STORE)).as("while the probe is in flight").isPresent();
    breakers.ended(STORE, null, true);
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void doublesOpenPeriodAfterFailedProbe() {
    open();
    world.advance(Duration.ofMillis(300));
    assertThat(breakers.rejection(STORE)).isEmpty();
    timeOut(1);
    world.advance(Duration.ofMillis(300));
    assertThat(breakers.rejection(STORE)).isPresent();
    world.advance(Duration.ofMillis(300));
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void allowsAnotherProbeWhenProbeWasNotSent() {
    open();
    world.advance(Duration.ofMillis(300));
    assertThat(breakers.rejection(STORE)).isEmpty();
    breakers.ended(STORE, RpcException.notSent("too many calls in flight"), true);
    assertThat(breakers.rejection(STORE)).isEmpty();
  }

  @Test
  void reducesTimeoutForUnresponsiveStore() {
    Duration fullTimeout = Duration.ofSeconds(5);
    assertThat(breakers.attemptTimeout(STORE, fullTimeout)).isEqualTo(fullTimeout);
    timeOut(1);
    assertThat(breakers.attemptTimeout(STORE, fullTimeout)).isEqualTo(Duration.ofMillis(500));
    assertThat(breakers.attemptTimeout("store-2:20160", fullTimeout)).isEqualTo(fullTimeout);
    breakers.ended(STORE, TIMEOUT, false);
    assertThat(breakers.attemptTimeout(STORE, fullTimeout))
        .as("doubled, in case the store is merely slow")
        .isEqualTo(Duration.ofSeconds(1));
    assertThat(breakers.attemptTimeout(STORE, Duration.ofMillis(30)))
        .isEqualTo(Duration.ofMillis(30));
  }

  @Test
  void restoresFullTimeoutAfterServedRequestOrTenSecondsWithoutFailure() {
    Duration fullTimeout = Duration.ofSeconds(5);
    timeOut(1);
    breakers.ended(STORE, null, true);
    assertThat(breakers.attemptTimeout(STORE, fullTimeout))
        .as("responded, but has not served a request")
        .isLessThan(fullTimeout);
    breakers.served(STORE);
    assertThat(breakers.attemptTimeout(STORE, fullTimeout)).isEqualTo(fullTimeout);

    timeOut(1);
    world.advance(Duration.ofSeconds(11));
    assertThat(breakers.attemptTimeout(STORE, fullTimeout)).isEqualTo(fullTimeout);
  }

  private void open() {
    timeOut(StoreBreakers.FAILURES_MAX);
    assertThat(breakers.rejection(STORE)).isPresent();
  }

  private void timeOut(int requests) {
    for (int i = 0; i < requests; i++) {
      breakers.ended(STORE, TIMEOUT, true);
    }
  }
}
