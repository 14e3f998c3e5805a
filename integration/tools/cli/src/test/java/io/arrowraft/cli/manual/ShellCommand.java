package io.arrowraft.cli.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A simple command of a shell example.
 *
 * @param program the first word after {@code sudo} and any variable assignments
 * @param arguments the remaining words, without quotes and redirections
 */
record ShellCommand(String program, List<String> arguments) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<ignored>#.*|\\d?>&\\d|\\d?[<>]+ *\\S+)"
              + "|(?<separator>[\\n;|&]+)"
              + "|(?:'[^']*'|\"[^\"]*\"|[^\\s'\";|&])+");
  private static final Pattern QUOTED = Pattern.compile("(['\"])(.*?)\\1", Pattern.DOTALL);

  /** Splits a script into commands at line ends, pipes and list operators. */
  static List<ShellCommand> parse(String script) {
    List<ShellCommand> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    Matcher token = TOKEN.matcher(script.replace("\\\n", " ") + "\n");
    while (token.find()) {
      if (token.group("separator") != null) {
        if (!words.isEmpty()) {
          commands.add(new ShellCommand(words.remove(0), List.copyOf(words)));
        }
        words.clear();
      } else if (token.group("ignored") == null) {
        boolean prefix = words.isEmpty() && token.group().matches("sudo|[A-Z_]+=.*");
        if (!prefix) {
          words.add(QUOTED.matcher(token.group()).replaceAll("$2"));
        }
      }
    }
    return commands;
  }

  /** Returns the word that follows an option, or {@code otherwise} if the option is absent. */
  String option(String name, String otherwise) {
    int index = arguments.indexOf(name);
    return index < 0 ? otherwise : arguments.get(index + 1);
  }

  @Override
  public String toString() {
    return program + " " + String.join(" ", arguments);
  }
}
