package io.arrowraft.cli.config;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Quantities;
import io.arrowraft.config.Setting;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.sql.config.SqlSettings;
import java.io.PrintWriter;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Commands for configuration files, which need no running cluster. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Print a template for a configuration file.",
    subcommands = ConfigCommand.Template.class)
public final class ConfigCommand {
  private ConfigCommand() {}

  /** The kinds of configuration file, named as users type them. */
  enum Kind {
    store,
    pd,
    sql,
    up
  }

  @Command(
      name = "template",
      mixinStandardHelpOptions = true,
      description = "Print a TOML file that documents every setting and its default.")
  static final class Template implements Callable<Integer> {
    @Parameters(
        paramLabel = "KIND",
        defaultValue = "store",
        description =
            "Kind of process that will read the file: ${COMPLETION-CANDIDATES} (default:"
                + " ${DEFAULT-VALUE}).")
    private Kind kind;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
      PrintWriter out = spec.commandLine().getOut();
      out.print(template(kind));
      out.flush();
      return 0;
    }
  }

  private static String template(Kind kind) {
    MachineResources machine = MachineResources.REFERENCE;
    Configuration values =
        switch (kind) {
          case store -> StoreSettings.CATALOG.defaults(machine);
          case pd -> PdSettings.CATALOG.defaults(machine);
          case sql -> SqlSettings.CATALOG.defaults(machine);
          case up -> ClusterConfig.sharing(machine, 3, 1, OptionalLong.empty()).combined();
        };
    List<Setting<?>> settings =
        kind == Kind.up ? ClusterConfig.configurable() : values.catalog().settings();
    String command =
        kind == Kind.store ? "store run" : kind == Kind.sql ? "sql-server" : kind.name();
    return ConfigFile.comment(
            "##",
            "Configuration file for `arrowraft %s --config FILE`. Every setting shows its default;"
                    .formatted(command)
                + " remove the # in front of a setting to change it. Defaults that depend on the"
                + " machine are shown for %s of memory and %d processors%s."
                    .formatted(
                        Quantities.formatSize(machine.memoryBytes()),
                        machine.processors(),
                        kind == Kind.up
                            ? ", shared by three stores. Sizes apply to each process"
                            : "")
                + " Add --config-check to validate the file and see the values for your machine.")
        + ConfigFile.template(values, settings);
  }
}
