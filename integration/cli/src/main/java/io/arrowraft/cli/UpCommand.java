package io.arrowraft.cli;

import io.arrowraft.cli.config.ConfigOptions;
import io.arrowraft.cli.config.SettingFlag;
import io.arrowraft.cli.process.ClusterLayout;
import io.arrowraft.cli.process.ClusterSupervisor;
import io.arrowraft.cli.process.LocalPorts;
import io.arrowraft.cli.process.LogFormat;
import io.arrowraft.cli.quickstart.DemoTables;
import io.arrowraft.cli.security.LocalTls;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.Machine;
import io.arrowraft.config.Quantities;
import io.arrowraft.config.SettingSource;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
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
      "Start placement drivers and stores as separate processes on this machine.",
      "Stays in the foreground; Ctrl-C or SIGTERM stops every process cleanly. A process that dies"
          + " is started again.",
      "The same --data directory finds all data again."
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
      description = "How many stores (default: ${DEFAULT-VALUE}).")
  private int stores;

  @Option(
      names = "--columnar",
      defaultValue = "0",
      paramLabel = "N",
      description = {
        "Stores for analytics, besides the others: every region gets a learner on one of them,",
        "and Spark reads there. They stay until they are drained (default: ${DEFAULT-VALUE})."
      })
  private int columnar;

  @Option(
      names = "--pd",
      paramLabel = "N",
      description = {
        "How many placement drivers: 1, 3 or 5, of which a minority may fail",
        "(default: as many as the data has, or 1). Data that has fewer gains members."
      })
  private Integer placementDrivers;

  @Option(
      names = "--pd-port",
      defaultValue = "" + SharedDefaults.PD_PORT,
      paramLabel = "PORT",
      description = {
        "Port of the first placement driver; the others follow (default: ${DEFAULT-VALUE}).",
        "A second cluster on this machine needs no more than another one, 50 or more away."
      })
  private int pdPort;

  @Option(
      names = "--store-port",
      paramLabel = "PORT",
      description = {
        "Port of the first store; the others follow",
        "(default: 20160, or 10 above --pd-port if that is given)."
      })
  private Integer storePort;

  @Option(
      names = "--status-port",
      paramLabel = "PORT",
      description = {
        "Port of the first store's /metrics, /status and /config; the others follow",
        "(default: 20 above --store-port, so 20180)."
      })
  private Integer statusPort;

  @Option(
      names = "--data",
      defaultValue = ClusterLayout.USUAL_DATA,
      paramLabel = "DIR",
      description =
          "Where everything is kept; made if it is not there (default: ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(
      names = "--demo",
      arity = "0..1",
      fallbackValue = "0.01",
      paramLabel = "SCALE",
      description = {
        "Load the tables of TPC-H as tpch.lineitem and so on, unless they are there",
        "(scale factor if none is given: ${FALLBACK-VALUE}, 87,000 rows; 1 is 8.7 million)."
      })
  private Double demoScale;

  @Option(
      names = "--tls",
      description = {
        "TLS on every connection, with certificates of this cluster's own in tls/ in the data",
        "directory: one each for its nodes, an administrator and a client."
      })
  private boolean tls;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = {
        "Memory of all processes together, such as 16GiB, which the stores divide",
        "(default: up to 1GiB for each store)."
      })
  private String memory;

  @Option(
      names = "--labels",
      paramLabel = "KEY=VALUE,...",
      description = {
        "Where a store stands, such as zone=a,host=h1. Given once for each store, in their order;",
        "given less often, the stores take turns."
      })
  private List<String> labels = List.of();

  @Option(
      names = "--log-format",
      defaultValue = "text",
      paramLabel = "FORMAT",
      description = "How processes log: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private LogFormat logFormat;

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
      throw new IllegalArgumentException("--columnar must be 0 or more, is " + columnar);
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
    if (options.isCheck()) {
      options.printCheck(
          "each process of the cluster", config.combined(), ClusterConfig.configurable());
      return 0;
    }
    LocalTls security = tls ? LocalTls.beside(layout.data()) : LocalTls.none();
    ClusterSupervisor supervisor =
        new ClusterSupervisor(layout, sizing, labels, logFormat, security, out);
    Thread stopper = new Thread(() -> stopBySignal(supervisor), "stop");
    Runtime.getRuntime().addShutdownHook(stopper);
    try {
      supervisor.start(columnar);
      if (demoScale != null) {
        ClientOptions client =
            ClientOptions.of(supervisor.pdAddresses()).withSecurity(security.client());
        new DemoTables(client, layout.data(), demoScale, out).load();
      }
      supervisor.announce();
    } catch (Exception failure) {
      if (!isRemoved(stopper)) {
        // A signal arrived during startup. The failure was caused by the shutdown hook stopping the
        // processes.
        return supervisor.awaitEnd();
      }
      supervisor.close();
      throw failure;
    }
    return supervisor.awaitEnd();
  }

  /** Reads the file once, so that restarted and added processes get the same settings. */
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
        ClusterConfig.sharing(Machine.current(), storeCount, pdCount, memoryBytes)
            .with(SettingSource.FILE, file)
            .with(SettingSource.COMMAND_LINE, commandLine)
            .validate(storeCount, pdCount);
  }

  /**
   * Removes a shutdown hook. Returns false if shutdown has already begun, when hooks can no longer
   * be removed.
   */
  private static boolean isRemoved(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      return false;
    }
  }

  private static void stopBySignal(ClusterSupervisor supervisor) {
    supervisor.close();
    // A requested stop exits with 0, regardless of the signal.
    Runtime.getRuntime().halt(0);
  }
}
