package io.arrowraft.cli.process;

import io.arrowraft.cli.config.ConfigOptions;
import io.arrowraft.cli.config.SettingFlag;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.SettingSource;
import io.arrowraft.runtime.security.SecurityOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Command line options shared by all server processes, and the logic that applies them. */
public final class ServingOptions {
  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = {
        "Log to logs/ under the data directory, in this format: ${COMPLETION-CANDIDATES}",
        "(default: print only warnings and errors, to the terminal)."
      })
  private LogFormat logFormat;

  @Option(
      names = "--stop-with-parent",
      hidden = true,
      description = "Stop when standard input is closed.")
  private boolean stopWithParent;

  @Option(
      names = "--inherit",
      hidden = true,
      description = "SOURCE:KEY=VALUE, by which `up` passes on a value together with its source.")
  private List<String> inherited = List.of();

  @Option(
      names = "--print-jvm-options",
      hidden = true,
      description = "Print the options with which the launcher should start the JVM, and exit.")
  private boolean printJvmOptions;

  private final CompletableFuture<Void> clusterStops = new CompletableFuture<>();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns the arguments that pass the given settings on to a child process. */
  static List<String> inheritArguments(Configuration settings) {
    List<String> arguments = new ArrayList<>();
    for (SettingSource source : SettingSource.values()) {
      settings
          .values(source)
          .forEach((key, value) -> arguments.add("--inherit=" + source + ":" + key + "=" + value));
    }
    return arguments;
  }

  /**
   * Collects the settings from all options. The caller checks the constraints between settings.
   *
   * @throws IllegalArgumentException for an unknown key or an invalid value
   */
  public Configuration settings(
      SettingCatalog catalog, ConfigOptions options, List<SettingFlag> flags) {
    Configuration settings = catalog.defaults(MachineResources.current());
    for (String value : inherited) {
      String[] parts = value.split("[:=]", 3);
      settings = settings.with(SettingSource.valueOf(parts[0]), Map.of(parts[1], parts[2]));
    }
    return settings
        .with(SettingSource.FILE, options.fileValues(catalog))
        .with(SettingSource.COMMAND_LINE, options.commandLineValues(flags));
  }

  /**
   * Prints the JVM's options if the launcher requested them, and returns whether it did. The first
   * line has the memory options. Each further line is one option, which may contain spaces.
   *
   * @param data the data directory; empty if there is none
   */
  public boolean printedJvmOptions(JvmSizes sizes, String data) throws IOException {
    if (printJvmOptions) {
      spec.commandLine().getOut().println(String.join(" ", sizes.options()));
      if (!data.isEmpty()) {
        ScratchDirectory.prepare(Path.of(data)).forEach(spec.commandLine().getOut()::println);
      }
      spec.commandLine().getOut().flush();
    }
    return printJvmOptions;
  }

  /**
   * Throws if the security options would prevent the server from starting, for example because a
   * TLS file is unreadable. Used by {@code --config-check}.
   */
  public static void checkSecurity(SecurityOptions security, String host) {
    security.requireSafe(new InetSocketAddress(host, 0));
    for (String file : List.of(security.caPath(), security.certPath(), security.keyPath())) {
      if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
        throw new IllegalArgumentException(
            "Cannot read the TLS file %s. Check its path and permissions.".formatted(file));
      }
    }
  }

  /** Returns the configured data directory. Fails if none is set, because there is no default. */
  public Path dataDirectory(Configuration settings, Setting<String> setting) {
    if (settings.get(setting).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "A data directory is required. Use --data=DIR, or set %s in the configuration file."
              .formatted(setting.key()));
    }
    return Path.of(settings.get(setting));
  }

  /**
   * Deletes the temporary files of an earlier run, and redirects the log into the data directory if
   * a log format was given.
   */
  public void useDirectory(Path data) throws IOException {
    ScratchDirectory.clear(data);
    if (logFormat != null) {
      logFormat.apply(data);
    }
  }

  /**
   * Returns a future that completes when the supervising process exits or stops the whole cluster.
   * In that case, no node remains to take over leadership.
   */
  public CompletableFuture<Void> clusterStops() {
    return clusterStops;
  }

  /**
   * Serves until the process must stop.
   *
   * @see ServingProcess#serve
   */
  public int serve(AutoCloseable node, CompletableFuture<FatalExit> end)
      throws InterruptedException {
    return ServingProcess.serve(
        node,
        spec.commandLine().getOut(),
        stopWithParent ? Optional.of(clusterStops) : Optional.empty(),
        end);
  }
}
