package io.arrowraft.pd.unsaferecovery;

import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.StoreLifecycle;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point for unsafe recovery. A rejected request fails with an {@link
 * IllegalArgumentException} whose message is meant for the operator, and changes nothing.
 */
public final class UnsafeRecovery {
  private final LeaderState leader;
  private final RpcClient client;
  private final EventLoop loop;
  private final TimeSource time;

  /** The latest run on this member; null if there has been none. */
  private RecoveryRun run;

  /** The state of a recovery. */
  public enum State {
    /** This member has not run a recovery since it started. */
    IDLE,
    RUNNING,
    FINISHED,
    FAILED,
    /** The member lost its leadership. The request must be repeated. */
    INTERRUPTED
  }

  /** An event in a recovery. */
  public record Event(Instant time, String info) {}

  /**
   * The progress of a recovery.
   *
   * @param ranges the ranges that it has rebuilt or is rebuilding
   */
  public record Progress(State state, List<Event> events, List<LostRange> ranges) {}

  /**
   * The result of a dry run.
   *
   * @param unsettled regions that have a majority, but are rebuilt too unless they become available
   */
  public record Preview(List<LostRange> ranges, Set<Long> unsettled) {}

  public UnsafeRecovery(LeaderState leader, RpcClient client, EventLoop loop, TimeSource time) {
    this.leader = leader;
    this.client = client;
    this.loop = loop;
    this.time = time;
  }

  /** Validates a request and returns what a recovery would do now, without changing anything. */
  public CompletableFuture<Preview> preview(Set<Long> failed) {
    SurvivingStores stores = new SurvivingStores(leader, client, loop, failed);
    validate(stores);
    CompletableFuture<?>[] probes =
        leader.stores().all().stream()
            .filter(store -> failed.contains(store.id()))
            .map(stores::requireNoResponse)
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(probes)
        .thenCompose(none -> stores.inspect(0, Map.of()))
        .thenApply(
            reports -> {
              RecoveryPlan plan = new RecoveryPlan(reports, region -> false);
              return new Preview(plan.ranges(leader.regions()), plan.unsettled());
            });
  }

  /** Validates a request and starts the recovery, which fails if it exceeds the timeout. */
  public CompletableFuture<Void> start(Set<Long> failed, Duration timeout) {
    return preview(failed)
        .thenAccept(
            preview -> {
              SurvivingStores stores = new SurvivingStores(leader, client, loop, failed);
              // A store may have returned, or another run may have started, during the dry run.
              validate(stores);
              RecoveryRun next = new RecoveryRun(stores, time, timeout);
              if (run != null) {
                next.continueFrom(run);
              }
              run = next;
              run.start();
            });
  }

  /** Returns the progress of the latest recovery that this member has run. */
  public Progress progress() {
    return run != null
        ? run.progress()
        : new Progress(
            State.IDLE,
            List.of(new Event(Instant.ofEpochMilli(time.wallMillis()), "No ongoing recovery.")),
            List.of());
  }

  private void validate(SurvivingStores stores) {
    if (run != null && run.isRunning()) {
      throw new IllegalArgumentException(
          "An unsafe recovery is already running. Wait until it finishes or times out.");
    }
    if (stores.failed().isEmpty()) {
      throw new IllegalArgumentException("Specify at least one failed store.");
    }
    stores.failed().stream()
        .filter(id -> !StoreLifecycle.isRemoved(leader, id))
        .forEach(this::requireSilent);
    if (stores.all().isEmpty()) {
      throw new IllegalArgumentException(
          "No store would remain. Start a new store first, or restore a backup into a new cluster.");
    }
  }

  private void requireSilent(long id) {
    StoreStatus store =
        leader
            .stores()
            .status(id)
            .orElseThrow(() -> new IllegalArgumentException("Store " + id + " does not exist."));
    Duration required = leader.config().disconnectedAfter();
    if (store.seenWithin(required)) {
      throw new IllegalArgumentException(
          ("Store %d is not known to have failed: %s %d s ago. If the store is lost for good, retry"
                  + " when it has sent no heartbeat for %d s.")
              .formatted(
                  id,
                  leader.stores().isSeenWithin(id, required)
                      ? "it sent a heartbeat"
                      : "the placement driver leader was elected only",
                  store.silence().toSeconds(),
                  required.toSeconds()));
    }
  }
}
