package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs {@link ImportLoader} in a separate process, so that it can be killed. */
final class LoaderProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  private final RunningProgram process;

  private LoaderProcess(RunningProgram process) {
    this.process = process;
  }

  /**
   * @param resumed whether to resume the import of an earlier run
   */
  static LoaderProcess start(String pdAddress, boolean resumed) {
    // The import runs long enough to benefit from C2.
    Program loader =
        ChildJvm.of(ImportLoader.class, "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=4");
    return new LoaderProcess(loader.withTimeout(TIMEOUT).start(pdAddress, resumed));
  }

  long rows() {
    List<String> progress = process.linesAfter(ImportLoader.PROGRESS);
    return progress.isEmpty() ? 0 : Long.parseLong(progress.get(progress.size() - 1));
  }

  /** Waits until this many rows have been imported, while the loader is still running. */
  void awaitRows(long wanted) {
    awaitCondition(
        wanted + " imported rows",
        TIMEOUT,
        () -> {
          if (!process.isAlive()) {
            throw new IllegalStateException("the loader ended too soon: " + this);
          }
          return rows() >= wanted ? Optional.empty() : Optional.of(toString());
        });
  }

  /** Waits until the loader exits, and returns the row count that it reported. */
  long awaitDone() {
    process.awaitExit();
    List<String> totals = process.linesAfter(ImportLoader.DONE);
    assertThat(totals).as("the final count after %s", this).isNotEmpty();
    return Long.parseLong(totals.get(0));
  }

  /** Kills the loader with SIGKILL. */
  void kill() {
    process.kill();
  }

  @Override
  public String toString() {
    return rows()
        + " rows; output: "
        + process.lines().stream().filter(line -> !line.startsWith(ImportLoader.PROGRESS)).toList();
  }

  @Override
  public void close() {
    process.close();
  }
}
