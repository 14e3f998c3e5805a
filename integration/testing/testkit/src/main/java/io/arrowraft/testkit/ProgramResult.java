package io.arrowraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The result of a program that has exited.
 *
 * @param command the command line, for messages
 * @param exitCode the exit code, which is 128 + N if the signal N killed the process
 * @param output standard output and standard error
 */
public record ProgramResult(String command, int exitCode, String output) {
  /** Asserts that the exit code is 0, and returns the output. */
  public String success() {
    return exitedWith(0);
  }

  /** Asserts that the exit code is not 0, and returns the output. */
  public String failure() {
    assertThat(exitCode).as("exit code of `%s`: %s", command, output).isNotZero();
    return output;
  }

  /** Asserts the exit code, and returns the output. */
  public String exitedWith(int expectedCode) {
    assertThat(exitCode).as("exit code of `%s`: %s", command, output).isEqualTo(expectedCode);
    return output;
  }
}
