package io.arrowraft.cli.config;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.Quantities;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.SettingSource;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which {@code store run}, {@code pd} and {@code up} receive their settings. */
public final class ConfigOptions {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file in TOML. `arrowraft config template` prints one.")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set one setting, overriding the file. Can be repeated.")
  private List<String> assignments = List.of();

  @Option(
      names = "--config-check",
      description = "Validate the settings, print their values and sources, and exit.")
  private boolean check;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns whether the command should only validate its settings. */
  public boolean isCheck() {
    return check;
  }

  /** Returns the values of the configuration file, if there is one. */
  public Map<String, String> fileValues(SettingCatalog catalog) {
    return file == null ? Map.of() : ConfigFile.read(catalog, file);
  }

  /** Returns the values of {@code --set} and of the command's {@link SettingFlag} options. */
  public Map<String, String> commandLineValues(List<SettingFlag> flags) {
    Map<String, String> values = new TreeMap<>();
    flags.forEach(flag -> flag.value(spec).ifPresent(text -> values.put(flag.key(), text)));
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      if (parts.length < 2) {
        throw new ParameterException(
            spec.commandLine(),
            "--set expects KEY=VALUE, such as log.level=debug, but got '%s'."
                .formatted(assignment));
      }
      if (values.put(parts[0], parts[1]) != null) {
        throw new ParameterException(
            spec.commandLine(),
            parts[0] + " is given twice on the command line. Remove one of the values.");
      }
    }
    return values;
  }

  /** Prints the result of {@code --config-check} for one kind of server. */
  public void printCheck(String title, Configuration values, List<Setting<?>> shown) {
    List<String[]> rows = new ArrayList<>();
    rows.add(new String[] {"SETTING", "VALUE", "SOURCE"});
    for (Setting<?> setting : shown) {
      SettingSource source = values.source(setting);
      // Show explicit settings and computed defaults. Constant defaults are omitted because the
      // configuration template lists them.
      if (source != SettingSource.DEFAULT || setting.defaultRule().isPresent()) {
        rows.add(new String[] {setting.key(), values.text(setting), source.label()});
      }
    }
    int keyWidth = rows.stream().mapToInt(row -> row[0].length()).max().orElseThrow();
    int valueWidth = rows.stream().mapToInt(row -> row[1].length()).max().orElseThrow();
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "The configuration of %s is valid on this machine (%s, %d processors).%n",
        title,
        Quantities.formatSize(values.machine().memoryBytes() >> 20 << 20),
        values.machine().processors());
    rows.forEach(
        row -> out.printf("%-" + keyWidth + "s  %-" + valueWidth + "s  %s%n", (Object[]) row));
    out.flush();
  }
}
