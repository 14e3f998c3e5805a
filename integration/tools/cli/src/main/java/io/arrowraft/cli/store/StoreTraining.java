package io.arrowraft.cli.store;

import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingSource;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.nio.file.Path;
import java.util.Map;

/**
 * Starts a store as {@code store run} does, so that the class archive has the classes that an
 * embedded store does not load.
 */
public final class StoreTraining {
  private static final String ANY_PORT = "127.0.0.1:0";

  private StoreTraining() {}

  /** Adds a store to a cluster, and stops it. */
  public static void run(Path data, String pdAddress) {
    Map<String, String> settings =
        Map.of(
            ServerSettings.PD_ENDPOINTS.key(), pdAddress,
            ServerSettings.ADDRESS.key(), ANY_PORT,
            ServerSettings.STATUS_ADDRESS.key(), ANY_PORT,
            StorageSettings.RESERVE_SPACE.key(), "0");
    StoreRunCommand.start(
            data,
            StoreSettings.CATALOG
                .defaults(MachineResources.current())
                .with(SettingSource.COMMAND_LINE, settings))
        .close();
  }
}
