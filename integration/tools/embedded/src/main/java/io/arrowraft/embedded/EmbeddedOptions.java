package io.arrowraft.embedded;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.server.settings.RaftSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Options of an embedded cluster.
 *
 * <p>Stores and the placement driver accept the settings that {@code arrowraft config template}
 * lists, except for addresses and directories:
 *
 * <pre>{@code
 * EmbeddedOptions.defaults(directory)
 *     .withConfigFile(Path.of("cluster.toml"))
 *     .withSetting("storage.block-cache.capacity", "1GiB");
 * }</pre>
 *
 * @param directory root of the data directories; a cluster restarts from the same directory
 * @param stores number of stores
 * @param columnarStores number of additional stores for analytics; soon after the start, each
 *     region has a learner on one of them
 * @param replicas number of replicas of each region, unless {@code replication.max-replicas} is
 *     set; at most {@code stores}
 * @param placementDrivers number of placement driver members: 1, 3 or 5. It cannot be changed for
 *     an existing directory
 * @param security security settings for all connections
 * @param fileSettings the values of a configuration file, by key
 * @param settings values by key, which override the file. Sizes apply to each store
 */
@RecordBuilder
public record EmbeddedOptions(
    Path directory,
    int stores,
    int columnarStores,
    int replicas,
    int placementDrivers,
    SecurityOptions security,
    Map<String, String> fileSettings,
    Map<String, String> settings)
    implements EmbeddedOptionsBuilder.With {

  public EmbeddedOptions {
    fileSettings = Map.copyOf(fileSettings);
    settings = Map.copyOf(settings);
    Objects.requireNonNull(directory, "directory");
    Objects.requireNonNull(security, "security");
    if (stores < 1) {
      throw new IllegalArgumentException("stores must be at least 1, but is " + stores + ".");
    }
    if (replicas < 1 || replicas > stores) {
      throw new IllegalArgumentException(
          "replicas must be between 1 and the number of stores ("
              + stores
              + "), but is "
              + replicas
              + ".");
    }
    if (columnarStores < 0) {
      throw new IllegalArgumentException(
          "columnarStores must be at least 0, but is " + columnarStores + ".");
    }
    if (placementDrivers != 1 && placementDrivers != 3 && placementDrivers != 5) {
      throw new IllegalArgumentException(
          "placementDrivers must be 1, 3 or 5, but is " + placementDrivers + ".");
    }
  }

  /** Returns options for three stores, three replicas and one placement driver. */
  public static EmbeddedOptions defaults(Path directory) {
    return new EmbeddedOptions(directory, 3, 0, 3, 1, SecurityOptions.none(), Map.of(), Map.of());
  }

  /** Sets the number of stores, and sets the replica count to the same number, up to three. */
  @Override
  public EmbeddedOptions withStores(int count) {
    return with().stores(count).replicas(Math.min(3, count)).build();
  }

  /**
   * Reads settings from a TOML file.
   *
   * @throws IllegalArgumentException naming each unknown key and invalid value
   */
  public EmbeddedOptions withConfigFile(Path file) {
    return withFileSettings(ConfigFile.read(ClusterConfig.CATALOG, file));
  }

  /**
   * Adds one setting, such as {@code ("gc.gc-life-time", "1h")}.
   *
   * @throws IllegalArgumentException if the key is unknown or the value is invalid
   */
  public EmbeddedOptions withSetting(String key, String value) {
    ClusterConfig.CATALOG.require(key).parse(value);
    Map<String, String> more = new TreeMap<>(settings);
    more.put(key, value);
    return withSettings(more);
  }

  /** Sets {@code coprocessor.region-split-size}. */
  public EmbeddedOptions withSplitBytes(long bytes) {
    return withSetting(RaftSettings.SPLIT_SIZE.key(), Long.toString(bytes));
  }
}
