package io.arrowraft.cli.process;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingSource;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.sql.config.SqlSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The SQL server of a local cluster.
 *
 * @param settings its settings, with the ports
 */
public record LocalSqlServer(Configuration settings) {
  private static final long HEAP_BYTES_MAX = 2L << 30;

  /**
   * Offset from the placement driver's port, between the ports of its members and of the stores.
   */
  private static final int PD_DISTANCE = 7;

  /**
   * Creates the settings. With the default port of the placement driver, the server has its default
   * ports. Otherwise its three ports are consecutive.
   *
   * @param port the port for the MySQL protocol, or null to derive it
   * @param file the values of the server's configuration file
   */
  public static LocalSqlServer of(int pdPort, Integer port, Map<String, String> file) {
    Configuration settings = SqlSettings.CATALOG.defaults(MachineResources.current());
    settings =
        settings.with(
            SettingSource.LOCAL_CLUSTER,
            SqlSettings.HEAP,
            Math.min(HEAP_BYTES_MAX, settings.get(SqlSettings.HEAP)));
    // No other server takes the clients in the meantime.
    for (Setting<Duration> wait :
        List.of(SqlSettings.WARM_UP_TIME, SqlSettings.SHUTDOWN_GRACE, SqlSettings.DRAIN_TIMEOUT)) {
      settings = settings.with(SettingSource.LOCAL_CLUSTER, wait, Duration.ZERO);
    }
    if (port != null || pdPort != SharedDefaults.PD_PORT) {
      int first = port == null ? pdPort + PD_DISTANCE : port;
      SettingSource source =
          port == null ? SettingSource.LOCAL_CLUSTER : SettingSource.COMMAND_LINE;
      settings =
          settings
              .with(source, SqlSettings.MYSQL_PORT, first)
              .with(source, SqlSettings.FLIGHT_PORT, first + 1)
              .with(source, SqlSettings.STATUS_PORT, first + 2);
    }
    return new LocalSqlServer(settings.with(SettingSource.FILE, file).validate());
  }

  /** Returns the commands with which a user connects. */
  List<String> instructions() {
    int flightPort = settings.get(SqlSettings.FLIGHT_PORT);
    return List.of(
        "sql: mysql --host 127.0.0.1 --port %d --user root"
            .formatted(settings.get(SqlSettings.MYSQL_PORT)),
        "sql: arrowraft sql"
            + (flightPort == SqlSettings.fixed().get(SqlSettings.FLIGHT_PORT)
                ? ""
                : " --port " + flightPort));
  }
}
