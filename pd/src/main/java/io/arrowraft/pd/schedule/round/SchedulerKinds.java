package io.arrowraft.pd.schedule.round;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.pd.schedule.Scheduler;
import io.arrowraft.pd.schedule.balance.BalanceHot;
import io.arrowraft.pd.schedule.balance.BalanceLeader;
import io.arrowraft.pd.schedule.balance.BalanceRegion;
import io.arrowraft.pd.schedule.balance.EvictImpairedStores;
import io.arrowraft.pd.schedule.balance.EvictLeader;
import io.arrowraft.pd.schedule.balance.GrantLeader;
import io.arrowraft.pd.schedule.balance.PreferPrimaryZone;
import io.arrowraft.pd.schedule.balance.RejectLeader;
import io.arrowraft.pd.schedule.balance.ShuffleHot;
import io.arrowraft.pd.schedule.balance.ShuffleLeader;
import io.arrowraft.pd.schedule.balance.ShuffleRegion;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Creates schedulers from their PD-compatible names. */
final class SchedulerKinds {
  /** Schedulers that are enabled by default. */
  static final List<String> DEFAULTS =
      List.of(
          "balance-hot-region-scheduler",
          "balance-leader-scheduler",
          "balance-region-scheduler",
          "evict-slow-store-scheduler",
          "label-scheduler",
          PreferPrimaryZone.NAME);

  private static final Map<String, Function<JsonNode, Scheduler>> KINDS = kinds();

  private SchedulerKinds() {}

  private static Map<String, Function<JsonNode, Scheduler>> kinds() {
    TreeMap<String, Function<JsonNode, Scheduler>> kinds = new TreeMap<>();
    kinds.put("balance-leader-scheduler", config -> new BalanceLeader());
    kinds.put("balance-region-scheduler", config -> new BalanceRegion());
    kinds.put(BalanceHot.NAME, config -> new BalanceHot());
    kinds.put("evict-slow-store-scheduler", config -> new EvictImpairedStores());
    kinds.put("label-scheduler", config -> new RejectLeader());
    kinds.put(PreferPrimaryZone.NAME, config -> new PreferPrimaryZone());
    kinds.put(EvictLeader.NAME, EvictLeader::new);
    kinds.put(GrantLeader.NAME, GrantLeader::new);
    kinds.put("shuffle-leader-scheduler", config -> new ShuffleLeader());
    kinds.put("shuffle-region-scheduler", config -> new ShuffleRegion());
    kinds.put("shuffle-hot-region-scheduler", config -> new ShuffleHot());
    return kinds;
  }

  /** Returns whether the scheduler's settings are a list of stores. */
  static boolean takesStores(String name) {
    return name.equals(EvictLeader.NAME) || name.equals(GrantLeader.NAME);
  }

  static boolean isKnown(String name) {
    return KINDS.containsKey(name);
  }

  /**
   * Creates a scheduler with the given settings.
   *
   * @throws IllegalArgumentException if there is no such scheduler, or the settings are invalid
   */
  static Scheduler create(String name, JsonNode config) {
    Function<JsonNode, Scheduler> kind = KINDS.get(name);
    if (kind == null) {
      throw new IllegalArgumentException(
          "Unknown scheduler '" + name + "'. Supported schedulers: " + KINDS.keySet());
    }
    return kind.apply(config);
  }
}
