package io.arrowraft.bench;

import io.arrowraft.bench.targets.KeyValueTarget;
import io.arrowraft.bench.targets.TargetFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The entry point of the child process that measures one target. */
public final class Measurement {
  /** By default, the two cold phases cover the first 64 seconds of the store processes. */
  private static final int COLD_FACTOR = 4;

  private Measurement() {}

  /**
   * @param args the {@link TargetFactory} class name, the data directory, and the options
   */
  public static void main(String[] args) throws ReflectiveOperationException, InterruptedException {
    TargetFactory factory =
        (TargetFactory) Class.forName(args[0]).getDeclaredConstructor().newInstance();
    List<String> options = Arrays.asList(args).subList(2, args.length);
    // Some comparison systems leave non-daemon threads behind, also after a failure.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              System.exit(1);
            });
    measure(factory, Path.of(args[1]), BenchmarkOptions.parse(options));
    System.exit(0);
  }

  static void measure(TargetFactory factory, Path directory, BenchmarkOptions settings)
      throws InterruptedException {
    try (KeyValueTarget target = factory.open(directory, settings.regions())) {
      RawKvWorkload load = new RawKvWorkload(target);
      if (!target.storeProcesses().isEmpty()) {
        int clients = settings.clients().get(0);
        print(load.puts(clients, 0, COLD_FACTOR * settings.millis()).cold());
        print(load.gets(clients, 0, COLD_FACTOR * settings.millis()).cold());
      }
      for (int clients : settings.clients()) {
        print(load.puts(clients, settings.warmUpMillis(), settings.millis()));
        print(load.gets(clients, settings.warmUpMillis(), settings.millis()));
      }
    }
  }

  private static void print(LoadResult figures) {
    System.out.println(figures.encode());
  }
}
