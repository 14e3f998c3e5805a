package io.arrowraft.cli;

import io.arrowraft.cli.config.ConfigOptions;
import io.arrowraft.cli.config.SettingFlag;
import io.arrowraft.cli.process.ClusterLayout;
import io.arrowraft.cli.process.ClusterSupervisor;
import io.arrowraft.cli.process.LocalPorts;
import io.arrowraft.cli.process.LocalSqlServer;
import io.arrowraft.cli.process.LogFormat;
import io.arrowraft.cli.quickstart.DemoTables;
import io.arrowraft.cli.security.LocalTls;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Quantities;
import io.arrowraft.config.SettingSource;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.sql.config.SqlSettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a cluster of separate processes on this machine until it is stopped. */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = {
      "Start a local cluster, with each placement driver, store and SQL server in its own process.",
      "Runs in the foreground and restarts any process that exits. Ctrl-C or SIGTERM stops all"
          + " processes cleanly.",
      "To restart an existing cluster with its data, pass the same --data directory."
    })
final class UpCommand implements Callable<Integer> {
  private static final List<SettingFlag> FLAGS =
      List.of(
          SettingFlag.mebibytes("--split-size", RaftSettings.SPLIT_SIZE),
          SettingFlag.of("--api-version", "N", StorageSettings.API_VERSION));

  @Option(
      names = "--stores",
      defaultValue = "3",
      paramLabel = "N",
      description = "Number of stores (default: ${DEFAULT-VALUE}).")
  private int stores;

  @Option(
      names = "--columnar",
      defaultValue = "0",
      paramLabel = "N",
      description = {
        "Number of additional columnar stores for analytics (default: ${DEFAULT-VALUE}).",
        "Every region gets a learner replica on one of them, from which Spark reads. They remain in"
            + " the cluster until they are drained."
      })
  private int columnar;

  @Option(
      names = "--pd",
      paramLabel = "N",
      description = {
        "Number of placement driver members: 1, 3 or 5. The cluster tolerates the failure of a"
            + " minority.",
        "If the existing cluster has fewer, members are added (default: the existing number, or 1)."
      })
  private Integer placementDrivers;

  @Option(
      names = "--pd-port",
      defaultValue = "" + SharedDefaults.PD_PORT,
      paramLabel = "PORT",
      description = {
        "Port of the first placement driver member; further members use consecutive ports (default:"
            + " ${DEFAULT-VALUE}).",
        "To run a second cluster on this machine, choose a port that differs by at least 50."
      })
  private int pdPort;

  @Option(
      names = "--store-port",
      paramLabel = "PORT",
      description = {
        "Port of the first store; further stores use consecutive ports",
        "(default: 20160, or --pd-port plus 10 if --pd-port is given)."
      })
  private Integer storePort;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description = {
        "HTTP port of the first store, which serves /metrics, /status and /config; further stores"
            + " use consecutive ports",
        "(default: --store-port plus 20, normally 20180)."
      })
  private Integer statusPort;

  @Option(
      names = "--data",
      defaultValue = ClusterLayout.DEFAULT_DATA_DIR,
      paramLabel = "DIR",
      description =
          "Directory for the cluster's data and logs. Created if it does not exist (default:"
              + " ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(
      names = "--demo",
      arity = "0..1",
      fallbackValue = "0.01",
      paramLabel = "SCALE",
      description = {
        "Load the TPC-H tables into the namespace tpch, unless they already exist.",
        "SCALE is the scale factor: ${FALLBACK-VALUE} if omitted, which is 87,000 rows; 1 is 8.7"
            + " million rows."
      })
  private Double demoScale;

  @Option(
      names = "--tls",
      description = {
        "Use TLS on all connections.",
        "Certificates for the nodes, an administrator and a client are generated in tls/ under the"
            + " data directory."
      })
  private boolean tls;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = {
        "Total memory for the placement driver and the stores, such as 16GiB",
        "(default: an eighth of the machine's memory per store)."
      })
  private String memory;

  @Option(
      names = "--labels",
      paramLabel = "KEY=VALUE,...",
      description = {
        "Location labels of a store, such as zone=a,host=h1. Repeat the option once per store, in"
            + " store order.",
        "If there are more stores than values, the values are assigned round-robin. The members of the placement driver get the same values."
      })
  private List<String> labels = List.of();

  @Option(
      names = "--log-format",
      defaultValue = "text",
      paramLabel = "FORMAT",
      description =
          "Log format of all processes: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private LogFormat logFormat;

  @Option(
      names = "--sql-port",
      paramLabel = "PORT",
      description = {
        "Port of the SQL server for the MySQL protocol; Flight SQL and its status use the next two",
        "(default: 4000, 4001 and 10080, or from --pd-port plus 7 if --pd-port is given)."
      })
  private Integer sqlPort;

  @Option(
      names = "--sql-config",
      paramLabel = "FILE",
      description = "Configuration file of the SQL server; see `arrowraft config template sql`.")
  private Path sqlConfig;

  @Option(names = "--no-sql", description = "Do not start an SQL server.")
  private boolean noSql;

  @Mixin private ConfigOptions options;

  private CommandSpec spec;

  @Spec
  void addFlags(CommandSpec command) {
    spec = command;
    FLAGS.forEach(flag -> flag.addTo(command, StoreSettings.fixed()));
  }

  @Override
  public Integer call() throws Exception {
    if (columnar < 0) {
      throw new IllegalArgumentException("--columnar must be at least 0, but is " + columnar + ".");
    }
    labels.forEach(ServerSettings.LABELS::parse);
    if (demoScale != null) {
      TpchScale.require(spec.commandLine(), "--demo", demoScale);
    }
    PrintWriter out = spec.commandLine().getOut();
    ClusterLayout layout =
        new ClusterLayout(
            data.toAbsolutePath(),
            stores,
            placementDrivers == null ? 0 : placementDrivers,
            LocalPorts.of(pdPort, storePort, statusPort));
    ClusterSupervisor.Sizing sizing = sizing();
    ClusterConfig config = sizing.of(stores + columnar, Math.max(1, layout.placementDrivers()));
    LocalSqlServer sqlServer =
        LocalSqlServer.of(
            pdPort,
            sqlPort,
            sqlConfig == null ? Map.of() : ConfigFile.read(SqlSettings.CATALOG, sqlConfig));
    if (options.isCheck()) {
      options.printCheck(
          "each process of the cluster", config.combined(), ClusterConfig.configurable());
      return 0;
    }
    LocalTls security = tls ? LocalTls.inDataDirectory(layout.data()) : LocalTls.none();
    ClusterSupervisor supervisor =
        new ClusterSupervisor(layout, sizing, labels, logFormat, security, out);
    Thread shutdownHook = new Thread(() -> stopOnSignal(supervisor), "stop");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    try {
      supervisor.start(columnar);
      if (!noSql) {
        supervisor.startSqlServer(sqlServer);
      }
      if (demoScale != null) {
        ClientOptions client =
            ClientOptions.of(supervisor.pdAddresses()).withSecurity(security.client());
        new DemoTables(client, layout.data(), demoScale, out).load();
      }
      supervisor.printReady();
    } catch (Exception failure) {
      if (!tryRemoveShutdownHook(shutdownHook)) {
        // A signal arrived during startup. The failure was caused by the shutdown hook stopping the
        // processes.
        return supervisor.awaitStop();
      }
      supervisor.close();
      throw failure;
    }
    return supervisor.awaitStop();
  }

  /**
   * Returns a function that computes the cluster's settings for given numbers of stores and
   * placement drivers. The configuration file is read only once, so that restarted and added
   * processes get the same settings.
   */
  private ClusterSupervisor.Sizing sizing() {
    Map<String, String> file = options.fileValues(ClusterConfig.CATALOG);
    Map<String, String> commandLine = options.commandLineValues(FLAGS);
    OptionalLong memoryBytes =
        memory == null
            ? OptionalLong.empty()
            : OptionalLong.of(
                Quantities.parseSize(memory)
                    .orElseThrow(
                        () ->
                            new IllegalArgumentException(
                                "Invalid value '%s' for --memory: expected a size, such as 16GiB."
                                    .formatted(memory))));
    return (storeCount, pdCount) ->
        ClusterConfig.sharing(MachineResources.current(), storeCount, pdCount, memoryBytes)
            .with(SettingSource.FILE, file)
            .with(SettingSource.COMMAND_LINE, commandLine)
            .validate(storeCount, pdCount);
  }

  /**
   * Removes a shutdown hook. Returns false if shutdown has already begun, when hooks can no longer
   * be removed.
   */
  private static boolean tryRemoveShutdownHook(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      return false;
    }
  }

  private static void stopOnSignal(ClusterSupervisor supervisor) {
    supervisor.close();
    // A requested stop exits with 0, regardless of the signal.
    Runtime.getRuntime().halt(0);
  }
}
