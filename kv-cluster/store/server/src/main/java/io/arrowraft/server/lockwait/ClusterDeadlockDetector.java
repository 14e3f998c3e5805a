package io.arrowraft.server.lockwait;

import io.arrowraft.proto.waits.WaitAnswer;
import io.arrowraft.proto.waits.WaitNews;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards this store's lock waits to the store that runs the cluster's deadlock detector.
 * Thread-safe.
 */
public final class ClusterDeadlockDetector implements DeadlockDetector {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterDeadlockDetector.class);
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);
  private static final Duration DETECTOR_CACHE_TTL = Duration.ofSeconds(2);

  private final long storeId;
  private final DeadlockDetectorService own;
  private final Supplier<? extends CompletionStage<Long>> firstLeader;
  private final RaftAddressResolver addresses;
  private final RpcClient client;
  private final TimeSource time;
  private volatile Known known;

  private record Known(long storeId, long sinceNanos) {}

  /**
   * Creates a client of the cluster's deadlock detector.
   *
   * @param firstLeader looks up the store that leads the region containing the empty key
   */
  public ClusterDeadlockDetector(
      long storeId,
      DeadlockDetectorService own,
      Supplier<? extends CompletionStage<Long>> firstLeader,
      RaftAddressResolver addresses,
      RpcClient client,
      TimeSource time) {
    this.storeId = storeId;
    this.own = own;
    this.firstLeader = firstLeader;
    this.addresses = addresses;
    this.client = client;
    this.time = time;
  }

  @Override
  public CompletionStage<Optional<Deadlock>> waits(WaitFor edge, Duration timeout) {
    WaitNews update =
        WaitNews.newBuilder().setBegins(edge.toProto()).setBoundMs(timeout.toMillis() + 1).build();
    return report(update)
        .handle(
            (response, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "Failed to report a lock wait to the deadlock detector", Async.cause(failure));
                return Optional.empty();
              }
              return deadlock(response);
            });
  }

  private static Optional<Deadlock> deadlock(WaitAnswer response) {
    return response.getChainCount() == 0
        ? Optional.empty()
        : Optional.of(new Deadlock(response.getChainList().stream().map(WaitFor::of).toList()));
  }

  @Override
  public void ended(WaitFor edge) {
    report(WaitNews.newBuilder().addEnded(edge.toProto()).build())
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                // The detector drops the wait when its timeout expires.
                LOG.debug(
                    "Failed to report the end of a lock wait to the deadlock detector",
                    Async.cause(failure));
              }
            });
  }

  /**
   * Sends an update to the cached detector store. If that store is no longer the detector, looks it
   * up again and retries once.
   */
  private CompletionStage<WaitAnswer> report(WaitNews update) {
    return detectorStore()
        .thenCompose(store -> report(store, update))
        .thenCompose(
            response -> {
              if (!response.getElsewhere()) {
                return CompletableFuture.completedFuture(response);
              }
              known = null;
              return detectorStore().thenCompose(store -> report(store, update));
            });
  }

  private CompletionStage<WaitAnswer> report(long store, WaitNews update) {
    if (store == storeId) {
      return own.report(update);
    }
    return addresses
        .addressOf(store)
        .thenCompose(
            address -> client.call(address, DeadlockDetectorService.TELL, update, CALL_TIMEOUT))
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                known = null;
              }
            });
  }

  private CompletionStage<Long> detectorStore() {
    Known last = known;
    if (last != null && time.nanos() - last.sinceNanos() < DETECTOR_CACHE_TTL.toNanos()) {
      return CompletableFuture.completedFuture(last.storeId());
    }
    return firstLeader
        .get()
        .thenApply(
            store -> {
              known = new Known(store, time.nanos());
              return store;
            });
  }
}
