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
      "Run a demo: start a cluster in this process, load TPC-H and query it with Spark, also during"
          + " concurrent writes.",
      "Query results are compared with the same queries on Parquet files. Exits with 0 only if all"
          + " results match and the queries were pushed down to the stores."
    })
final class QuickstartCommand implements Callable<Integer> {
  @Option(
      names = "--scale",
      defaultValue = "0.01",
      description =
          "TPC-H scale factor, from 0.001 to 10. At 1, lineitem has about 6 million rows (default:"
              + " ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--keep",
      description = "Keep the cluster running after the demo, until you press Ctrl-C.")
  private boolean keep;

  @Option(
      names = "--verbose",
      description = "Also print timestamps, regions, pushed-down operators and warnings.")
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
      ServingProcess.discardAuditLog();
    }
    QuickstartOutput output = new QuickstartOutput(spec.commandLine().getOut(), verbose);
    return new Quickstart(scale, directory, output).run(keep) ? 0 : 1;
  }

  static void deleteTree(Path root) {
    try (Stream<Path> found = Files.walk(root)) {
      for (Path path : (Iterable<Path>) found.sorted(Comparator.reverseOrder())::iterator) {
        Files.deleteIfExists(path);
      }
    } catch (IOException | UncheckedIOException failure) {
      System.err.println(
          "arrowraft: Failed to remove the directory " + root + ": " + failure.getMessage());
    }
  }
}
