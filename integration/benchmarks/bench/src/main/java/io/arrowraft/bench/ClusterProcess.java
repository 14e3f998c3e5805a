package io.arrowraft.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A cluster in a separate process with dedicated CPUs, to simulate load from another machine. */
final class ClusterProcess implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  private final Process process;
  private final BufferedReader lines;
  private final String pdAddress;

  private ClusterProcess(Process process) throws IOException {
    this.process = process;
    this.lines = process.inputReader(StandardCharsets.UTF_8);
    this.pdAddress = line(ClusterMain.SERVES);
  }

  /**
   * @param heap the heap size of the process, such as {@code 1g}
   */
  static ClusterProcess start(Path directory, String heap) throws IOException {
    Process process =
        BenchmarkProcesses.jvm(
                heap,
                BenchmarkProcesses.classPath(),
                ClusterMain.class.getName(),
                directory.toString())
            .start();
    CpuAffinity.share(process);
    return new ClusterProcess(process);
  }

  String pdAddress() {
    return pdAddress;
  }

  /** Returns the live heap in MiB after a full GC, including in-flight requests. */
  long heapMib() {
    return query(ClusterMain.HEAP);
  }

  /** Returns the total JIT compilation time of the cluster's JVM. */
  long compiledMillis() {
    return query(ClusterMain.COMPILED);
  }

  private long query(String request) {
    try {
      process.outputWriter(StandardCharsets.UTF_8).append(request).append('\n').flush();
      return Long.parseLong(line(""));
    } catch (IOException broken) {
      throw new UncheckedIOException(
          "The cluster did not respond to the request " + request, broken);
    }
  }

  /**
   * Reads up to the next line that begins with {@code start}, and returns the rest of that line.
   */
  private String line(String start) throws IOException {
    CompletableFuture<Void> guard = BenchmarkProcesses.killAfter(RESPONSE_TIMEOUT, process);
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(start)) {
          return line.substring(start.length());
        }
      }
      throw new IOException("The cluster's process has exited");
    } finally {
      guard.complete(null);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor(10, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
