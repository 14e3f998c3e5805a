package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.Scheduler;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leaders off a store that reports a slow or nearly full disk, until it recovers. A slow
 * store is evicted only if it is the only one, because moving leaders makes a general slowdown
 * worse. Full stores are evicted as long as another store can accept their writes. The scheduler's
 * name is the one that TiKV's tools use.
 */
public final class EvictImpairedStores implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(EvictImpairedStores.class);

  /** A store has recovered when its slow score is at most this value. */
  private static final long RECOVERED = 10;

  /** Id of the store being evicted, or 0 if none. */
  private long slowStore;

  @Override
  public String name() {
    return "evict-slow-store-scheduler";
  }

  @Override
  public Operator.Kind kind() {
    return Operator.Kind.LEADER;
  }

  @Override
  public List<Operator> propose(ClusterView view, int maxOperators) {
    List<Operator> operators = new ArrayList<>();
    for (StoreView store : evicted(view)) {
      String reason = isFull(store) ? "evict-full-store" : "evict-slow-store";
      operators.addAll(
          LeaderMoves.outOf(view, store, maxOperators - operators.size(), kind(), reason));
    }
    return operators;
  }

  @Override
  public Set<Long> barredFromLeading(ClusterView view) {
    updateSlowStore(view);
    return evicted(view).stream().map(StoreView::id).collect(Collectors.toSet());
  }

  private List<StoreView> evicted(ClusterView view) {
    List<StoreView> withSpace =
        view.stores().stream().filter(s -> s.takesLeaders() && !isFull(s)).toList();
    // A slow leader is better than one that rejects writes.
    boolean needsSlow = withSpace.size() == 1 && withSpace.get(0).id() == slowStore;
    return view.stores().stream()
        .filter(s -> (isFull(s) && !withSpace.isEmpty()) || (s.id() == slowStore && !needsSlow))
        .toList();
  }

  private static boolean isFull(StoreView store) {
    return !store.isDisconnected() && store.status().stats().getIsDiskFull();
  }

  private void updateSlowStore(ClusterView view) {
    if (slowStore != 0) {
      StoreView store = view.storeOrNull(slowStore);
      if (store == null || store.mustLeave() || score(store) <= RECOVERED) {
        LOG.atInfo()
            .addKeyValue("store", slowStore)
            .log("Stopped evicting leaders from a store that is no longer slow");
        slowStore = 0;
      }
      return;
    }
    int threshold = view.config().get(ClusterSettings.SLOW_STORE_EVICTING_SCORE);
    List<StoreView> slow =
        view.stores().stream().filter(s -> s.takesLeaders() && score(s) >= threshold).toList();
    long healthy =
        view.stores().stream().filter(s -> s.takesLeaders() && score(s) <= RECOVERED).count();
    if (threshold > 0 && slow.size() == 1 && healthy > 0) {
      slowStore = slow.get(0).id();
      LOG.atWarn()
          .addKeyValue("store", slowStore)
          .addKeyValue("score", score(slow.get(0)))
          .log("Evicting leaders from a slow store");
    }
  }

  private static long score(StoreView store) {
    return store.status().stats().getSlowScore();
  }
}
