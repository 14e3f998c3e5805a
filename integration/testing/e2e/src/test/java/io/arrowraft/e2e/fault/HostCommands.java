package io.arrowraft.e2e.fault;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import java.io.UncheckedIOException;
import java.util.List;

/** Runs operating system commands. */
final class HostCommands {

  /** Thrown if a command is missing or not permitted on this machine. */
  static final class DeniedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DeniedException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private HostCommands() {}

  /**
   * Runs a command and waits for it to exit.
   *
   * @return its output
   * @throws DeniedException with the output if the command is missing or fails
   */
  static String run(String... command) {
    Program program = Program.of(List.of(command));
    ProgramResult result;
    try {
      result = program.run();
    } catch (UncheckedIOException absent) {
      throw new DeniedException("'" + program + "' cannot be run: " + absent.getMessage(), absent);
    }
    if (result.exitCode() != 0) {
      throw new DeniedException(
          "'%s' exited with code %d: %s"
              .formatted(program, result.exitCode(), result.output().trim()),
          null);
    }
    return result.output();
  }

  /**
   * Runs a clean-up command. A failure is only printed, so that it does not mask a test failure.
   */
  static void undo(List<String> command) {
    try {
      run(command.toArray(String[]::new));
    } catch (DeniedException gone) {
      System.out.println("NOTICE: clean-up failed: " + gone.getMessage());
    }
  }
}
