package io.arrowraft.bench.targets;

import io.arrowraft.client.options.ClientOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster started by {@code arrowraft up}, with the JVM options that users get. */
public final class UpCluster implements AutoCloseable {
  private static final int PD_PORT = 32_379;
  private static final Pattern SERVING = Pattern.compile("store-(\\d+): pid (\\d+).*");

  /** The launcher may have to build first. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final long POLL_MILLIS = 10;

  private final Process up;
  private final Path log;

  /** Starts a placement driver and three stores, and waits until they are ready. */
  public UpCluster(Path directory) {
    log = directory.resolve("up.log");
    try {
      up =
          new ProcessBuilder(
                  launcher().toString(),
                  "up",
                  "--no-sql",
                  "--pd-port=" + PD_PORT,
                  "--data=" + directory.resolve("cluster"))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(up::destroy));
    awaitLine("ready: ");
  }

  /** Finds the launcher of the checkout in which this class was built. */
  public static Path launcher() {
    try {
      Path jar =
          Path.of(UpCluster.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      for (Path parent = jar.getParent(); parent != null; parent = parent.getParent()) {
        if (Files.isRegularFile(parent.resolve("arrowraft"))) {
          return parent.resolve("arrowraft");
        }
      }
      throw new IllegalStateException("No directory above " + jar + " contains ./arrowraft");
    } catch (URISyntaxException broken) {
      throw new IllegalStateException("Cannot locate the benchmark jar", broken);
    }
  }

  public String pdAddress() {
    return "127.0.0.1:" + PD_PORT;
  }

  /** Returns client options whose timeouts allow for cold JVMs on a busy machine. */
  public ClientOptions clientOptions() {
    ClientOptions options = ClientOptions.of(pdAddress());
    return options.withTimeouts(
        options
            .timeouts()
            .withOperation(Duration.ofMinutes(2))
            .withRequest(Duration.ofSeconds(20)));
  }

  /** Returns the current process of each store, in store order. */
  public List<ProcessHandle> stores() {
    Map<String, Long> pids = new TreeMap<>();
    for (String line : output()) {
      Matcher serving = SERVING.matcher(line);
      if (serving.matches()) {
        pids.put(serving.group(1), Long.parseLong(serving.group(2)));
      }
    }
    List<ProcessHandle> stores = new ArrayList<>();
    pids.values().forEach(pid -> stores.add(ProcessHandle.of(pid).orElseThrow()));
    return stores;
  }

  private void awaitLine(String start) {
    long since = System.nanoTime();
    try {
      while (output().stream().noneMatch(line -> line.startsWith(start))) {
        if (up.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)
            || System.nanoTime() - since > TIMEOUT.toNanos()) {
          throw new IllegalStateException("`up` did not print '" + start + "': " + output());
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for `up`", interrupted);
    }
  }

  private List<String> output() {

    try {
      return Files.readAllLines(log, StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    up.destroy();
    up.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
