package io.arrowraft.bench.olap.scale;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs the three benchmarks of this package at their default sizes. Option: {@code --plots=DIR}.
 */
public final class ScaleBench {
  private static final String PLOTS = "--plots=";

  private ScaleBench() {}

  /** Prints three tables and writes three plots. */
  public static void main(String[] args) throws IOException {
    if (args.length > 1 || (args.length == 1 && !args[0].startsWith(PLOTS))) {
      throw new IllegalArgumentException("The only option is " + PLOTS + "DIRECTORY.");
    }
    Path plots = Path.of(args.length == 0 ? "" : args[0].substring(PLOTS.length()));
    PlacementBench.main(plot(plots, "scale-pd"));
    ExecutorsBench.main(plot(plots, "scale-executors"));
    PlanningBench.main(plot(plots, "scale-planning"));
  }

  private static String[] plot(Path directory, String benchmark) {
    return new String[] {"--plot=" + directory.resolve(benchmark + ".svg")};
  }
}
