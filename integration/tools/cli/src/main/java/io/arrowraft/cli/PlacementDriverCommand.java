package io.arrowraft.cli;

import io.arrowraft.cli.config.ConfigOptions;
import io.arrowraft.cli.config.SettingFlag;
import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.cli.process.ServingOptions;
import io.arrowraft.cli.process.ServingProcess;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.SettingSource;
import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs one placement driver member in this process. */
@Command(
    name = "pd",
    mixinStandardHelpOptions = true,
    description =
        "Run one placement driver member in this process. To start a whole local cluster, use"
            + " `arrowraft up`.")
final class PlacementDriverCommand implements Callable<Integer> {

  private static final List<SettingFlag> FLAGS =
      Stream.concat(
              Stream.of(
                  SettingFlag.of("--data", "DIR", PdSettings.DATA_DIR),
                  SettingFlag.of("--host", "HOST", PdSettings.HOST),
                  SettingFlag.of("--port", "PORT", PdSettings.PORT),
                  SettingFlag.of("--name", "NAME", PdSettings.NAME),
                  SettingFlag.of("--advertise-host", "HOST", PdSettings.ADVERTISE_HOST),
                  SettingFlag.of(
                      "--initial-cluster", "NAME=HOST:PORT,...", PdSettings.INITIAL_CLUSTER),
                  SettingFlag.of("--join", "HOST:PORT,...", PdSettings.JOIN),
                  SettingFlag.of("--labels", "KEY=VALUE,...", PdSettings.LABELS),
                  SettingFlag.of("--replicas", "N", ClusterSettings.MAX_REPLICAS),
                  SettingFlag.of("--manual-wal-flush", "", PdSettings.MANUAL_WAL_FLUSH)),
              SettingFlag.tls(PdSettings.CA_PATH).stream())
          .toList();

  @Mixin private ConfigOptions options;
  @Mixin private ServingOptions serving;

  @Spec
  void addFlags(CommandSpec spec) {
    Configuration defaults = PdSettings.fixed();
    FLAGS.forEach(flag -> flag.addTo(spec, defaults));
  }

  @Override
  public Integer call() throws Exception {
    Configuration settings = serving.settings(PdSettings.CATALOG, options, FLAGS);
    PdConfig config = PdConfig.from(settings);
    config.requireReachable();
    if (serving.printedJvmOptions(
        PdSettings.jvmSizes(settings), settings.get(PdSettings.DATA_DIR))) {
      return 0;
    }
    if (options.isCheck()) {
      ServingOptions.checkSecurity(config.security(), config.host());
      options.printCheck("the placement driver", settings, PdSettings.CATALOG.settings());
      return 0;
    }
    Path data = serving.dataDirectory(settings, PdSettings.DATA_DIR);
    serving.useDirectory(data);
    if (settings.source(PdSettings.LOG_LEVEL) != SettingSource.DEFAULT) {
      ServingProcess.setLogLevel(settings.get(PdSettings.LOG_LEVEL));
    }
    PdProcess process =
        PdProcess.start(
                data,
                PdConfig.from(PdSettings.inJvm(settings, JvmSizes.current())),
                ServingProcess::onFault,
                ProcessMeters.prometheus())
            .extend(DashboardExtension::new);
    return serving.serve(process, new CompletableFuture<>());
  }
}
