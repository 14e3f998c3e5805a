package io.arrowraft.sql.config;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.runtime.SharedDefaults;
import java.util.List;

/** The settings of an SQL server. */
public final class SqlSettings {
  // The server.

  public static final Setting<List<String>> PD_ENDPOINTS =
      Setting.list("pd.endpoints", SharedDefaults.HOST + ":" + SharedDefaults.PD_PORT)
          .description("Addresses of the placement driver's members, as HOST:PORT.");

  public static final Setting<String> HOST =
      Setting.string("host", SharedDefaults.HOST).description("Address to listen on.");

  public static final Setting<String> CA_PATH = TlsSettings.caPath("security.ca-path");

  // Sessions.

  public static final Setting<Integer> SESSIONS_MAX =
      Setting.integer("sql.max-connections", 512)
          .range(1, 16_384)
          .description("Maximum number of sessions, over both protocols.");

  // Planning.

  // Execution.

  // Writes.

  // Routing and Spark.

  // Accounts.

  // The MySQL protocol.

  public static final Setting<Integer> MYSQL_PORT =
      Setting.integer("port", 4000).range(0, 65_535).description("Port for the MySQL protocol.");

  // Flight SQL.

  public static final Setting<Integer> FLIGHT_PORT =
      Setting.integer("flight.port", 4001)
          .range(0, 65_535)
          .description("Port for Arrow Flight SQL.");

  // The catalog must be the last constant.

  public static final SettingCatalog CATALOG =
      SettingCatalog.of("an SQL server", SqlSettings.class, TlsSettings.class);

  private SqlSettings() {}

  /** Returns defaults that are the same on every machine, for tests and benchmarks. */
  public static Configuration fixed() {
    return CATALOG.defaults(MachineResources.REFERENCE);
  }
}
