package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.runtime.Timer;
import java.time.Duration;

/**
 * Periodically extends the TTL of a transaction's primary lock. Confined to the client's event
 * loop.
 */
final class LockHeartbeat {
  /** Disables the limit on transaction age. Used during a commit, which has its own deadline. */
  private static final Duration NO_AGE_LIMIT = Duration.ofSeconds(Long.MAX_VALUE);

  /**
   * Divisor of the heartbeat interval after a failed heartbeat, when the lock is close to expiring.
   */
  private static final int RETRY_SPEEDUP = 10;

  private final RegionCalls calls;
  private final TransactionAge age;
  private final Bytes primary;
  private final long startTs;
  private final Duration interval;
  private final Duration ttl;
  private Timer next = () -> {};
  private Duration ageMax = NO_AGE_LIMIT;
  private String caller = "";
  private boolean stopped;

  /**
   * Creates a heartbeat.
   *
   * @param interval time between heartbeats
   * @param ttl lifetime of the lock, measured from each heartbeat
   */
  LockHeartbeat(
      RegionCalls calls,
      TransactionAge age,
      Bytes primary,
      long startTs,
      Duration interval,
      Duration ttl) {
    this.calls = calls;
    this.age = age;
    this.primary = primary;
    this.startTs = startTs;
    this.interval = interval;
    this.ttl = ttl;
  }

  void start() {
    start(NO_AGE_LIMIT, "");
  }

  /**
   * Starts sending heartbeats.
   *
   * @param ageMax transaction age after which heartbeats stop
   * @param caller empty for the client's application name
   */
  void start(Duration ageMax, String caller) {
    this.caller = caller;
    this.ageMax = ageMax;
    next = calls.loop().schedule(interval, this::beat);
  }

  void stop() {
    stopped = true;
    next.cancel();
  }

  private void beat() {
    if (stopped || age.elapsed().compareTo(ageMax) > 0) {
      return;
    }
    calls
        .background(
            backoff ->
                calls.callByKey(
                    KeySpace.TRANSACTIONAL,
                    primary,
                    TxnRequests.heartbeat(
                        context ->
                            TxnHeartBeatRequest.newBuilder()
                                // Overloaded stores still admit high-priority requests, so the
                                // locks survive an overload.
                                .setContext(context.toBuilder().setPriority(CommandPri.High))
                                .setPrimaryLock(Wire.of(primary))
                                .setStartVersion(startTs)
                                .setAdviseLockTtl(age.lockTtlMillis(ttl))
                                .build()),
                    backoff.onBehalfOf(caller)))
        .whenComplete((response, failure) -> scheduleNext(failure == null));
  }

  /**
   * Schedules the next heartbeat, even if the lock was not found: the primary's prewrite may still
   * be in flight to a slow store while other stores already hold the transaction's locks.
   * Heartbeats stop when the commit finishes.
   */
  private void scheduleNext(boolean succeeded) {
    if (!stopped) {
      next =
          calls
              .loop()
              .schedule(succeeded ? interval : interval.dividedBy(RETRY_SPEEDUP), this::beat);
    }
  }
}
