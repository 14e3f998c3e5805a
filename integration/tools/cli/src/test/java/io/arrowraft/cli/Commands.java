package io.arrowraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Runs {@code arrowraft} commands in the test's process. */
public final class Commands {
  record Result(int code, String out, String err) {}

  private Commands() {}

  /**
   * Runs a command, checks its exit code, and returns its standard output and standard error
   * together.
   */
  public static String run(int expectedCode, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    int code = ArrowraftCommand.commandLine(arguments).setOut(both).setErr(both).execute(arguments);
    assertThat(code).as("%s", output).isEqualTo(expectedCode);
    return output.toString();
  }

  /** Runs {@code ctl} against a cluster. */
  static Result ctl(String pdAddress, String... arguments) {
    String[] all =
        Stream.concat(Stream.of("ctl", "--pd=" + pdAddress), Stream.of(arguments))
            .toArray(String[]::new);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine command = ArrowraftCommand.commandLine(all);
    int code =
        command.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true)).execute(all);
    return new Result(code, out.toString(), err.toString());
  }

  /** Parses the arguments without running the command, and throws if they are invalid. */
  public static ParseResult parse(String... words) {
    return ArrowraftCommand.commandLine(words).parseArgs(words);
  }
}
