package io.arrowraft.cli.sqlserver;

import io.arrowraft.cli.config.ConfigOptions;
import io.arrowraft.cli.config.SettingFlag;
import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.cli.process.ServingOptions;
import io.arrowraft.cli.process.ServingProcess;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.sql.config.SqlSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one SQL server in this process. */
@Command(
    name = "sql-server",
    mixinStandardHelpOptions = true,
    description = {
      "Run an SQL server, which serves the MySQL protocol and Arrow Flight SQL.",
      "It stores no data, and any number of them can serve one cluster. `arrowraft up` also starts one."
    })
public final class SqlServerCommand implements Callable<Integer> {
  private static final List<SettingFlag> FLAGS =
      Stream.concat(
              Stream.of(
                  SettingFlag.of("--pd", "HOST:PORT,...", SqlSettings.PD_ENDPOINTS),
                  SettingFlag.of(
                      "--address-mapping", "ADVERTISED=REACHABLE,...", SqlSettings.ADDRESS_MAPPING),
                  SettingFlag.of("--labels", "KEY=VALUE,...", SqlSettings.LABELS),
                  SettingFlag.of("--host", "HOST", SqlSettings.HOST),
                  SettingFlag.of("--port", "PORT", SqlSettings.MYSQL_PORT),
                  SettingFlag.of("--flight-port", "PORT", SqlSettings.FLIGHT_PORT),
                  SettingFlag.of("--status-port", "PORT", SqlSettings.STATUS_PORT),
                  SettingFlag.of("--root-password-file", "FILE", SqlSettings.ROOT_PASSWORD_FILE)),
              SettingFlag.tls(SqlSettings.CA_PATH).stream())
          .toList();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for temporary files and for the logs of --log-format (default: the system's"
              + " temporary directory and the working directory).")
  private Path data;

  @Mixin private ConfigOptions options;
  @Mixin private ServingOptions serving;

  private CommandSpec spec;

  @Spec
  void addFlags(CommandSpec command) {
    spec = command;
    FLAGS.forEach(flag -> flag.addTo(command, SqlSettings.fixed()));
  }

  @Override
  public Integer call() throws Exception {
    Configuration settings = serving.settings(SqlSettings.CATALOG, options, FLAGS).validate();
    if (serving.printedJvmOptions(SqlSettings.jvmSizes(settings), Objects.toString(data, ""))) {
      return 0;
    }
    if (options.isCheck()) {
      ServingOptions.checkSecurity(
          SqlServerProcess.security(settings), SqlServerProcess.statusHost(settings));
      options.printCheck("the SQL server", settings, SqlSettings.CATALOG.settings());
      return 0;
    }
    serving.useDirectory(Objects.requireNonNullElse(data, Path.of(".")));
    ServingProcess.setLogLevel(settings.get(SqlSettings.LOG_LEVEL));
    SqlServerProcess process =
        SqlServerProcess.start(
            SqlSettings.inJvm(settings, JvmSizes.current()), ProcessMeters.prometheus());
    spec.commandLine().getOut().println(process.describePorts());
    return serving.serve(process::shutDown, new CompletableFuture<>());
  }
}
