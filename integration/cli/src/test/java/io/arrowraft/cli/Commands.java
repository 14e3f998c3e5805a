package io.arrowraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The command line, in this process. */
final class Commands {
  private Commands() {}

  /** All that it has said, results and errors. */
  static String run(int expectedCode, String... words) {
    StringWriter said = new StringWriter();
    PrintWriter both = new PrintWriter(said, true);
    int code = Arrowraft.commandLine(words).setOut(both).setErr(both).execute(words);
    assertThat(code).as("%s", said).isEqualTo(expectedCode);
    return said.toString();
  }
}
