package io.arrowraft.server.status;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.SettingChange;
import io.arrowraft.config.SettingSource;
import io.arrowraft.server.flow.FlowLimits;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.snapshot.SnapshotLimits;
import io.arrowraft.server.store.StoreNode;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the settings of a running store. A change is validated, then persisted, then applied, so
 * a change that fails has no effect and one that was acknowledged survives a restart. Thread-safe.
 */
public final class OnlineConfig {
  private static final Logger LOG = LoggerFactory.getLogger(OnlineConfig.class);

  private final StoreNode node;
  private final Consumer<Map<String, String>> persist;
  private final Consumer<String> logLevels;
  private volatile Configuration current;

  /**
   * Creates the online configuration of a running store.
   *
   * @param node a store that was started with {@code settings}
   * @param persist durably replaces all online values
   * @param logLevels receives the new value of {@code log.level}
   */
  public OnlineConfig(
      Configuration settings,
      StoreNode node,
      Consumer<Map<String, String>> persist,
      Consumer<String> logLevels) {
    this.current = settings;
    this.node = node;
    this.persist = persist;
    this.logLevels = logLevels;
  }

  /** Returns the settings that are in effect. */
  public Configuration current() {
    return current;
  }

  /**
   * Applies all of a change, or none of it.
   *
   * @throws IllegalArgumentException naming the setting, the value and the remedy
   */
  public synchronized void change(SettingChange change) {
    Configuration next = current.with(change);
    FlowLimits flow = FlowLimits.from(next);
    SnapshotLimits snapshots = SnapshotLimits.from(next);
    persist.accept(next.values(SettingSource.ONLINE));

    node.services().flow().reconfigure(flow);
    node.services().maxTsLimit().reconfigure(next.get(ServerSettings.MAX_TS_DRIFT));
    node.services().slowLog().reconfigure(next.get(ServerSettings.SLOW_LOG_THRESHOLD));
    node.replicas().snapshots().reconfigure(snapshots);
    node.replicas()
        .reconfigure(
            node.replicas()
                .config()
                .withSplitBytes(next.get(RaftSettings.SPLIT_SIZE))
                .withSplitKeys(next.get(RaftSettings.SPLIT_KEYS)));
    String level = next.get(ServerSettings.LOG_LEVEL);
    if (!level.equals(current.get(ServerSettings.LOG_LEVEL))) {
      logLevels.accept(level);
    }
    current = next;
    node.settingChanges().add(change);
    LOG.atInfo()
        .addKeyValue("set", change.set())
        .addKeyValue("reset", change.reset())
        .log("Changed settings online");
  }
}
