package io.arrowraft.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Adds only the requested subcommand to a command, because inspecting all of them takes longer than
 * most commands take to run.
 */
final class Subcommands {
  private static final String HELP = "help";

  private Subcommands() {}

  /**
   * Adds the subcommand named in the arguments. If none matches, adds all of them so that the help
   * can list them.
   *
   * @param words the arguments that are not options
   * @param position the index of the subcommand's name in {@code words}
   */
  static void add(CommandLine command, List<Class<?>> all, List<String> words, int position) {
    String word = position < words.size() ? words.get(position) : HELP;
    List<Class<?>> named =
        all.stream().filter(each -> name(each).equals(word) && !word.equals(HELP)).toList();
    (named.isEmpty() ? all : named).forEach(command::addSubcommand);
  }

  private static String name(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }
}
