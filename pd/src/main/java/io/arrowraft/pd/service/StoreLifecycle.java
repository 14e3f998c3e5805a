package io.arrowraft.pd.service;

import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Store lifecycle operations: draining a store, cancelling the drain, and creating and removing
 * tombstones.
 */
public final class StoreLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLifecycle.class);

  /** Prefix of the settings that record failed stores. They outlive the tombstone records. */
  private static final String FAILED = "failed-store/";

  private StoreLifecycle() {}

  /**
   * Starts draining a store. It becomes a tombstone once it has no peers left.
   *
   * @param destroyed whether the store's data is lost and it will never return
   * @throws IllegalArgumentException if the store cannot be drained, with a message for the user
   */
  public static CompletableFuture<PdResult> drain(LeaderState leader, long id, boolean destroyed) {
    StoreStatus store = known(leader, id);
    if (store.meta().getState() == StoreState.Tombstone) {
      throw new IllegalArgumentException(
          "Store " + id + " has already been removed from the cluster.");
    }
    if (destroyed
        && store.seenWithin(leader.scheduling().settings().config().disconnectedAfter())) {
      throw new IllegalArgumentException(
          "Store %d cannot be marked as destroyed: it sent a heartbeat %d s ago. To drain it, omit the force option."
              .formatted(id, store.silence().toSeconds()));
    }
    if (store.isUp() && !destroyed) {
      requireEnoughStores(leader, id);
    }
    return change(leader, PdCommand.ChangeStore.state(id, StoreState.Offline, destroyed));
  }

  /** Cancels the drain of a store and returns it to the Up state. */
  public static CompletableFuture<PdResult> cancelDrain(LeaderState leader, long id) {
    known(leader, id);
    return change(leader, PdCommand.ChangeStore.state(id, StoreState.Up, false));
  }

  /** Deletes the records of tombstone stores and returns their number. */
  public static CompletableFuture<Integer> removeTombstones(LeaderState leader) {
    List<CompletableFuture<PdResult>> dropped = new ArrayList<>();
    for (StoreStatus store : leader.stores().all()) {
      StorePeers storePeers = leader.regions().storePeers(store.id());
      if (store.meta().getState() == StoreState.Tombstone && storePeers.regions() == 0) {
        dropped.add(change(leader, new PdCommand.ForgetStore(store.id())));
        dropped.add(leader.log().propose(leader.scheduling().settings().forgetStore(store.id())));
      }
    }
    return CompletableFuture.allOf(dropped.toArray(CompletableFuture[]::new))
        .thenApply(done -> dropped.size() / 2);
  }

  /** Permanently removes a store that has failed, although regions still have peers on it. */
  public static CompletableFuture<PdResult> markFailed(LeaderState leader, long id) {
    return change(leader, PdCommand.ChangeSettings.put(FAILED + id, "true"))
        .thenCompose(
            recorded ->
                leader.state().store(id).isEmpty()
                    ? CompletableFuture.completedFuture(recorded)
                    : change(leader, PdCommand.ChangeStore.state(id, StoreState.Tombstone, true)));
  }

  /** Returns whether a store has been removed from the cluster and must not rejoin it. */
  public static boolean isRemoved(LeaderState leader, long id) {
    return leader.state().settings().value(FAILED + id).isPresent()
        || leader.state().store(id).filter(s -> s.getState() == StoreState.Tombstone).isPresent();
  }

  /** Marks a drained store as a tombstone. */
  static void markTombstone(LeaderState leader, long id) {
    LOG.atInfo().addKeyValue("store", id).log("Marking a drained store as a tombstone");
    leader
        .log()
        .propose(PdCommand.ChangeStore.state(id, StoreState.Tombstone, false))
        .whenComplete(
            (result, failure) -> {
              if (failure != null) {
                LOG.atInfo()
                    .addKeyValue("store", id)
                    .addKeyValue("reason", failure.getMessage())
                    .log("Failed to mark a store as a tombstone, will retry");
              }
            });
  }

  /** Rejects the drain if too few stores would remain for the required number of replicas. */
  private static void requireEnoughStores(LeaderState leader, long id) {
    boolean columnar =
        leader.stores().all().stream().anyMatch(store -> store.id() == id && store.isColumnar());
    long others =
        leader.stores().all().stream()
            .filter(store -> store.id() != id && store.isUp() && store.isColumnar() == columnar)
            .filter(store -> store.seenWithin(leader.scheduling().settings().config().downAfter()))
            .count();
    int replicas =
        columnar ? 0 : leader.scheduling().settings().config().get(ClusterSettings.MAX_REPLICAS);
    for (Rule rule : leader.scheduling().settings().rules().rules()) {
      if (rule.requiresLearnersByEngine() == columnar) {
        replicas = Math.max(replicas, rule.count());
      }
    }
    if (others < replicas) {
      throw new IllegalArgumentException(
          ("Store %d cannot be drained: %d replicas are required and only %d other stores are up."
                  + " Add a store first, or %s.")
              .formatted(
                  id,
                  replicas,
                  others,
                  columnar
                      ? "reduce the number of columnar learners (`ctl columnar`)"
                      : "lower max-replicas"));
    }
  }

  /**
   * Proposes a change.
   *
   * @return a future that fails with an IllegalArgumentException if the state machine rejects the
   *     change
   */
  public static CompletableFuture<PdResult> change(LeaderState leader, PdCommand command) {
    return leader
        .log()
        .propose(command)
        .thenApply(
            result -> {
              if (result instanceof PdResult.Rejected rejected) {
                throw new IllegalArgumentException(rejected.reason());
              }
              return result;
            });
  }

  private static StoreStatus known(LeaderState leader, long id) {
    return leader
        .stores()
        .status(id)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "Store " + Long.toUnsignedString(id) + " does not exist."));
  }
}
