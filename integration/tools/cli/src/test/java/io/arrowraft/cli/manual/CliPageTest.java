package io.arrowraft.cli.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.ArrowraftCommand;
import io.arrowraft.cli.process.FatalExit;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command-line reference from the picocli model. */
class CliPageTest {
  private static final String PAGE = "reference/cli.md";
  private static final List<String> HEADER = List.of("Argument", "Required", "Description");

  private static final Map<Integer, String> EXIT_CODES =
      Map.of(
          ExitCode.OK, "Success.",
          ExitCode.SOFTWARE, "The command failed, or a check found a problem.",
          ExitCode.USAGE, "The command line is invalid.",
          FatalExit.INTERNAL_ERROR, "A server stopped because of an internal error.",
          FatalExit.DISK_FAILED, "A disk operation failed.",
          FatalExit.DISK_FULL, "The disk is full.",
          FatalExit.DATA_CORRUPT, "The data directory is corrupt.",
          FatalExit.STORE_REMOVED, "The store was removed from the cluster. Do not restart it.",
          FatalExit.DATA_LOST, "The data directory has lost synced data. Replace the node.");

  @Test
  void describesEveryVisibleCommand() throws IOException {
    CommandSpec root = ArrowraftCommand.commandLine().getCommandSpec();
    List<List<String>> overview =
        subcommands(root)
            .map(
                command ->
                    List.of(
                        "[`%s`](#arrowraft-%1$s)".formatted(command.name()),
                        command.usageMessage().description()[0]))
            .toList();
    StringBuilder page = new StringBuilder(Manual.table(List.of("Command", "Purpose"), overview));
    subcommands(root).forEach(command -> describe(command, 2, page));

    Manual.assertGenerated(PAGE, "commands", page.toString());
  }

  @Test
  void describesEveryExitCode() throws IOException, IllegalAccessException {
    for (Field code : FatalExit.class.getFields()) {
      assertThat(EXIT_CODES).as("description of %s", code).containsKey(code.getInt(null));
    }
    List<List<String>> rows = new ArrayList<>();
    new TreeMap<>(EXIT_CODES).forEach((code, text) -> rows.add(List.of(code.toString(), text)));

    Manual.assertGenerated(PAGE, "exit-codes", Manual.table(List.of("Code", "Meaning"), rows));
  }

  private static Stream<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden() && !child.helpCommand());
  }

  private static void describe(CommandSpec command, int level, StringBuilder page) {
    String description = description(command);
    assertThat(description).as("description of %s", command.qualifiedName()).isNotBlank();
    page.append(
        "\n%s %s\n\n%s\n".formatted("#".repeat(level), command.qualifiedName(), description));
    if (command.aliases().length > 0) {
      page.append("\nAlias: `%s`.\n".formatted(String.join("`, `", command.aliases())));
    }
    // Options that are shared by a group of commands, such as ctl, are listed only for the group.
    CommandSpec group = group(command);
    List<List<String>> shared = group.equals(command) ? List.of() : options(group);
    List<List<String>> options = options(command);
    List<List<String>> rows = new ArrayList<>();
    command.positionalParameters().stream()
        .filter(parameter -> !parameter.hidden())
        .forEach(
            parameter ->
                rows.add(
                    row(label(parameter) + (parameter.isMultiValue() ? "..." : ""), parameter)));
    options.stream().filter(option -> !shared.contains(option)).forEach(rows::add);
    if (!rows.isEmpty()) {
      page.append('\n').append(Manual.table(HEADER, rows));
    }
    String unsupported =
        shared.stream()
            .filter(option -> !options.contains(option))
            .map(option -> option.get(0).replaceFirst("[=\\[][^`]*", ""))
            .collect(joining(", "));
    if (!unsupported.isEmpty()) {
      page.append("\nDoes not accept %s.\n".formatted(unsupported));
    }
    subcommands(command).forEach(child -> describe(child, level + 1, page));
  }

  private static CommandSpec group(CommandSpec command) {
    return command.parent().parent() == null ? command : group(command.parent());
  }

  /** Formats a command's description. Its indented lines keep their layout in a code block. */
  private static String description(CommandSpec command) {
    return (String.join("\n", command.usageMessage().description()) + "\n")
        .replaceAll("(?m)(?:^  .*\\n)+", "\n```text\n$0```\n\n")
        .strip();
  }

  /** Replaces picocli's default label, such as {@code <limit>}, with the usual upper case. */
  private static String label(ArgSpec argument) {
    String label = argument.paramLabel();
    return label.startsWith("<") ? label.replaceAll("[<>]", "").toUpperCase(Locale.ROOT) : label;
  }

  private static List<List<String>> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.inherited())
        .filter(option -> !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .map(option -> row(syntax(option), option))
        .toList();
  }

  private static String syntax(OptionSpec option) {
    String value = option.arity().min() == 0 ? "[=%s]" : "=%s";
    return String.join(", ", option.names())
        + (option.typeInfo().isBoolean() ? "" : value.formatted(label(option)));
  }

  private static List<String> row(String syntax, ArgSpec argument) {
    String description = String.join(" ", argument.description()).strip();
    assertThat(description)
        .as("description of %s in %s", syntax, argument.command().qualifiedName())
        .isNotBlank();
    return List.of("`" + syntax + "`", argument.required() ? "yes" : "no", description);
  }
}
