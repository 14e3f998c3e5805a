package io.arrowraft.cli.config;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.Setting;
import io.arrowraft.config.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command-line option that is a shortcut for one setting. Its help text and its default come from
 * the setting's declaration.
 *
 * @param label names the option's argument; empty for an option that sets a boolean to true
 * @param unit appended to an argument that is a plain number, such as {@code MiB}
 */
public record SettingFlag(List<String> names, String label, Setting<?> setting, String unit) {

  public static SettingFlag of(String name, String label, Setting<?> setting) {
    return new SettingFlag(List.of(name), label, setting, "");
  }

  /** Creates an option for a size, which is in MiB unless the argument has a unit. */
  public static SettingFlag mebibytes(String name, Setting<Long> setting) {
    return new SettingFlag(List.of(name), "MIB", setting, "MiB");
  }

  /** Returns the TLS options of a server. */
  public static List<SettingFlag> tls(Setting<String> caPath) {
    return List.of(
        new SettingFlag(List.of("--ca-path", "--cacert-path"), "FILE", caPath, ""),
        of("--cert-path", "FILE", TlsSettings.CERT_PATH),
        of("--key-path", "FILE", TlsSettings.KEY_PATH),
        of("--cert-allowed-cn", "NAME,...", TlsSettings.ALLOWED_NAMES),
        of("--cert-member-cn", "NAME,...", TlsSettings.MEMBER_NAMES),
        of("--cert-administrator-cn", "NAME,...", TlsSettings.ADMINISTRATOR_NAMES),
        of("--cert-monitor-cn", "NAME,...", TlsSettings.MONITOR_NAMES),
        of("--cert-optional", "", TlsSettings.CERT_OPTIONAL),
        of("--client-permissions", "NAME,...", TlsSettings.CLIENT_PERMISSIONS),
        of("--insecure", "", TlsSettings.INSECURE));
  }

  /**
   * Adds this option to a command.
   *
   * @param defaults supplies the default for the help text
   */
  public void addTo(CommandSpec command, Configuration defaults) {
    String byDefault = label.isEmpty() ? "" : setting.defaultRule().orElse(defaults.text(setting));
    OptionSpec.Builder option =
        OptionSpec.builder(names.toArray(String[]::new))
            .description(
                "%s Sets %s%s."
                    .formatted(
                        setting.description(),
                        key(),
                        byDefault.isEmpty() ? "" : " (default: " + byDefault + ")"));
    if (label.isEmpty()) {
      option.type(boolean.class);
    } else if (defaults.get(setting) instanceof List) {
      option.paramLabel(label).type(List.class).auxiliaryTypes(String.class);
    } else {
      // Declare directory options as Path, so that the shared Path converter rejects non-local
      // paths.
      option.paramLabel(label).type(label.equals("DIR") ? Path.class : String.class);
    }
    command.addOption(option.build());
  }

  String key() {
    return setting.key();
  }

  /** Returns the value in its text form, if the option was given. */
  Optional<String> value(CommandSpec command) {
    OptionSpec option = command.commandLine().getParseResult().matchedOption(names.get(0));
    if (option == null) {
      return Optional.empty();
    }
    Object value = option.getValue();
    String text =
        value instanceof List ? String.join(",", option.stringValues()) : value.toString();
    return Optional.of(text.matches("\\d+") ? text + unit : text);
  }
}
