package io.arrowraft.cli;

import io.arrowraft.cli.process.ServingProcess;
import io.arrowraft.cli.quickstart.Quickstart;
import io.arrowraft.cli.quickstart.QuickstartOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code quickstart} command, which runs an end-to-end demonstration. */
@Command(
    name = "quickstart",
    mixinStandardHelpOptions = true,
    description = {
      "Start a cluster in this process, load TPC-H, and query it with Spark, also while it is"
          + " written to.",
      "Every answer is compared with Parquet; exit code 0 only if all agree and the stores did the"
          + " work."
    })
final class QuickstartCommand implements Callable<Integer> {
  @Option(
      names = "--scale",
      defaultValue = "0.01",
      description =
          "Scale factor of TPC-H; 1 is about 6 million lines (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(names = "--keep", description = "Leave the cluster up at the end, until Ctrl-C.")
  private boolean keep;

  @Option(
      names = "--verbose",
      description = "Show more: timestamps, regions, what was pushed down, warnings.")
  private boolean verbose;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    TpchScale.require(spec.commandLine(), "--scale", scale);
    Path directory = Files.createTempDirectory("arrowraft-quickstart-");
    Thread cleaner = new Thread(() -> deleteTree(directory), "clean");
    Runtime.getRuntime().addShutdownHook(cleaner);
    if (!verbose) {
      ServingProcess.setLogLevel("error");
    }
    QuickstartOutput output = new QuickstartOutput(spec.commandLine().getOut(), verbose);
    return new Quickstart(scale, directory, output).run(keep) ? 0 : 1;
  }

  static void deleteTree(Path root) {
    try (Stream<Path> found = Files.walk(root)) {
      for (Path path : (Iterable<Path>) found.sorted(Comparator.reverseOrder())::iterator) {
        Files.deleteIfExists(path);
      }
    } catch (IOException | UncheckedIOException leftBehind) {
      System.err.println("arrowraft: could not remove " + root + ": " + leftBehind.getMessage());
    }
  }
}
