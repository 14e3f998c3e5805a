package io.arrowraft.e2e;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A test application in {@code integration/testing/clients}: the tests and the example for one
 * language's official client, run with that language's tools.
 *
 * @param fetch command that downloads the dependencies
 * @param test command that runs the tests
 * @param greet command that runs the documented example
 */
record ClientProgram(
    String name, List<String> fetch, List<String> test, List<String> greet, String example) {

  /** The address that the examples use, which is the launcher's default. */
  private static final String DOCUMENTED_ADDRESS = "127.0.0.1:2379";

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** Directories that a manual build leaves in the source tree. */
  private static final Set<String> BUILT = Set.of("target", "environment", "__pycache__");

  /** Returns the source directory of the client applications. */
  static Path home() {
    return SourceTree.resolve("integration/testing/clients");
  }

  /** Returns the directory of the working copy, which keeps build output out of the source tree. */
  private Path folder() {
    return Path.of("target", "clients", name).toAbsolutePath();
  }

  /**
   * Copies the application and fetches its dependencies, or skips the test with a notice if that
   * fails.
   */
  void prepare() {
    copy(home().resolve(name), folder());
    program(fetch).runOrSkip();
  }

  ProgramResult test(Map<String, String> environment) {
    return program(test).withEnvironment(environment).run();
  }

  /** Runs the documented example with only its address replaced. */
  ProgramResult greet(String pdAddress) throws IOException {
    Path source = folder().resolve(example);
    String written = Files.readString(source);
    if (!written.contains(DOCUMENTED_ADDRESS)) {
      throw new IllegalStateException(source + " does not connect to " + DOCUMENTED_ADDRESS);
    }
    Files.writeString(source, written.replace(DOCUMENTED_ADDRESS, pdAddress));
    return program(greet).run();
  }

  private Program program(List<String> command) {
    return Program.of(command).in(folder()).withTimeout(TIMEOUT);
  }

  static void copy(Path from, Path to) {
    try (Stream<Path> children = Files.list(from)) {
      Files.createDirectories(to);
      for (Path child : (Iterable<Path>) children::iterator) {
        String called = child.getFileName().toString();
        if (!Files.isDirectory(child)) {
          // Copying updates the modification time, so Cargo rebuilds instead of reusing another
          // checkout's output from the shared cache.
          Files.copy(child, to.resolve(called), REPLACE_EXISTING);
        } else if (!BUILT.contains(called)) {
          copy(child, to.resolve(called));
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
