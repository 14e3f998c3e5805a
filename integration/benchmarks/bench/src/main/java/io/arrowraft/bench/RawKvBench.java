package io.arrowraft.bench;

import io.arrowraft.bench.targets.ArrowraftTarget;
import io.arrowraft.bench.targets.OfficialClientTarget;
import io.arrowraft.bench.targets.RocksTarget;
import io.arrowraft.bench.targets.UpTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The raw key-value benchmark. Measures each target in a separate process, one at a time, and
 * prints a table.
 */
public final class RawKvBench {
  private static final String HEAP = "1g";

  /** The timeout for one target, including warm-ups. */
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private RawKvBench() {}

  /** See {@link BenchmarkOptions#USAGE}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    BenchmarkOptions settings = BenchmarkOptions.parse(Arrays.asList(args));
    Map<String, List<LoadResult>> figures = new LinkedHashMap<>();
    for (String target : settings.targets()) {
      System.out.println("measuring " + target);
      figures.put(target, measure(target, settings));
    }
    System.out.println();
    TargetComparisonTable.lines(figures).forEach(System.out::println);
  }

  private static List<LoadResult> measure(String target, BenchmarkOptions settings)
      throws IOException, InterruptedException {
    Path rheakv =
        BenchmarkProcesses.jarDirectory().resolve("../../bench-rheakv/target").normalize();
    String rheaClassPath = rheakv + "/*:" + rheakv.resolve("lib/*");
    return switch (target) {
      case "arrowraft" ->
          fork(ArrowraftTarget.class.getName(), BenchmarkProcesses.classPath(), settings);
      case "tikv-client" ->
          fork(OfficialClientTarget.class.getName(), BenchmarkProcesses.classPath(), settings);
      case "rocksdb" -> fork(RocksTarget.class.getName(), BenchmarkProcesses.classPath(), settings);
      case "up" -> fork(UpTarget.class.getName(), BenchmarkProcesses.classPath(), settings);
      case "rheakv" -> fork("io.arrowraft.bench.rheakv.RheaTarget", rheaClassPath, settings);
      case "rheakv-processes" ->
          fork("io.arrowraft.bench.rheakv.RheaProcessesTarget", rheaClassPath, settings);
      default -> throw new IllegalArgumentException("Unknown target " + target);
    };
  }

  private static List<LoadResult> fork(String factory, String classPath, BenchmarkOptions settings)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("arrowraft-bench");
    List<String> arguments = new ArrayList<>(List.of(factory, directory.toString()));
    arguments.addAll(settings.options());
    List<LoadResult> figures = new ArrayList<>();
    try {
      Process process =
          BenchmarkProcesses.jvm(
                  HEAP, classPath, Measurement.class.getName(), arguments.toArray(String[]::new))
              .directory(directory.toFile())
              .start();
      int exit =
          BenchmarkProcesses.lines(
              process,
              TIMEOUT,
              line -> {
                if (LoadResult.isEncoded(line)) {
                  figures.add(LoadResult.decode(line));
                }
                System.out.println("  " + line);
              });
      if (exit != 0) {
        System.out.println("  exited with status " + exit);
      }
    } finally {
      BenchmarkProcesses.delete(directory);
    }
    return figures;
  }
}
