package io.arrowraft.cli;

import java.util.HashSet;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Forwards the options given to a parent command to its subcommand. Only the last subcommand runs,
 * so without this, {@code ctl store --pd other:2379 delete 4} would change the cluster at the
 * default address.
 */
final class ParentOptions {
  private ParentOptions() {}

  /**
   * @throws ParameterException if the subcommand cannot use an option, or the option is repeated
   */
  static void propagate(ParseResult root) {
    ParseResult last = root;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    if (last.commandSpec().helpCommand()
        || root.asCommandLineList().stream().anyMatch(ParentOptions::printsHelp)) {
      return;
    }
    Set<String> given = new HashSet<>();
    last.matchedOptionsSet().forEach(option -> given.add(option.longestName()));
    for (ParseResult parent = root; parent.hasSubcommand(); parent = parent.subcommand()) {
      for (OptionSpec option : parent.matchedOptionsSet()) {
        if (option.scopeType() == CommandLine.ScopeType.LOCAL) {
          propagate(option, last.commandSpec(), given);
        }
      }
    }
  }

  private static boolean printsHelp(CommandLine command) {
    return command.isUsageHelpRequested() || command.isVersionHelpRequested();
  }

  private static void propagate(OptionSpec option, CommandSpec command, Set<String> given) {
    String name = option.longestName();
    OptionSpec own = command.findOption(name);
    if (own == null) {
      throw rejected(command, name, "does not apply to `%s`. Remove it.");
    }
    if (!given.add(name)) {
      throw rejected(command, name, "is given more than once for `%s`. Remove one of them.");
    }
    if (!own.type().equals(option.type())) {
      throw rejected(command, name, "must follow `%s`. Move it there.");
    }
    own.setValue(option.getValue());
  }

  private static ParameterException rejected(CommandSpec command, String name, String problem) {
    return new ParameterException(
        command.commandLine(),
        "The option " + name + " " + problem.formatted(command.qualifiedName()));
  }
}
