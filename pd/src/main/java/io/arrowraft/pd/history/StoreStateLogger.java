package io.arrowraft.pd.history;

import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.StoreState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs store state changes, such as a store joining, disconnecting, going down or being removed.
 */
final class StoreStateLogger {
  private static final Logger LOG = LoggerFactory.getLogger(StoreStateLogger.class);

  private final Map<Long, String> states = new TreeMap<>();

  /** A change of one store's state; {@code before} is empty for a store that was not known. */
  record Change(long store, String before, String now) {}

  void reset() {
    states.clear();
  }

  /** Logs and returns the state changes since the last call. */
  List<Change> update(List<StoreStatus> stores, ScheduleConfig config) {
    List<Change> changes =
        stores.stream()
            .map(
                store ->
                    new Change(
                        store.id(), states.getOrDefault(store.id(), ""), stateOf(store, config)))
            .filter(change -> !change.before().equals(change.now()))
            .toList();
    for (Change change : changes) {
      states.put(change.store(), change.now());
      LOG.atInfo()
          .addKeyValue("store", change.store())
          .addKeyValue("before", change.before())
          .addKeyValue("state", change.now())
          .log("Store state changed");
    }
    states.keySet().retainAll(stores.stream().map(StoreStatus::id).collect(Collectors.toSet()));
    return changes;
  }

  private static String stateOf(StoreStatus store, ScheduleConfig config) {
    if (store.meta().getState() != StoreState.Up) {
      return store.meta().getState().name();
    }
    if (!store.seenWithin(config.downAfter())) {
      return "Down";
    }
    return store.seenWithin(config.disconnectedAfter()) ? "Up" : "Disconnected";
  }
}
