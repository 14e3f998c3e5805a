package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests operator mistakes at start-up. Each error must name the offending value and a remedy, and
 * leave the data unchanged.
 */
class ProcessBadInputIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path directory;

  @Test
  void reportsPortInUse() throws Exception {
    int[] ports = FreePorts.consecutive(4);
    try (ServerSocket taken = new ServerSocket(ports[0], 1, InetAddress.getLoopbackAddress());
        LocalCluster cluster =
            LocalCluster.launch(directory.resolve("data"), 1, taken.getLocalPort(), ports[1])) {
      cluster.await(TIMEOUT, () -> !cluster.isAlive());
      assertThat(cluster.exitCode()).isEqualTo(1);
      assertThat(cluster.output())
          .contains("Cannot listen on 127.0.0.1:" + ports[0])
          .contains("Choose another port");
    }
  }

  @Test
  void rejectsSecondClusterOnSameDirectory() throws Exception {
    Path data = directory.resolve("data");
    try (LocalCluster first = LocalCluster.start(data, 1)) {
      int[] ports = FreePorts.consecutive(2);
      try (LocalCluster second = LocalCluster.launch(data, 1, ports[0], ports[1])) {
        second.await(TIMEOUT, () -> !second.isAlive());
        assertThat(second.exitCode()).isEqualTo(1);
        assertThat(second.output()).contains("is in use by another process");
      }
      assertThat(first.isAlive()).isTrue();
    }
  }

  @Test
  @Tag("nightly")
  void rejectsAndPreservesDataDirectoryOfAnotherCluster() throws Exception {
    Path data = directory.resolve("data");
    int[] ports = FreePorts.consecutive(2);
    try (LocalCluster cluster = LocalCluster.start(data, 1, ports[0], ports[1])) {
      cluster.stop();
    }
    // Combine a new placement driver with an existing store.
    deleteTree(data.resolve("pd"));
    List<Path> before = files(data.resolve("store-1"));
    try (LocalCluster mixed = LocalCluster.launch(data, 1, ports[0], ports[1])) {
      mixed.await(TIMEOUT, () -> !mixed.isAlive());
      assertThat(mixed.exitCode()).isEqualTo(1);
      assertThat(mixed.output()).contains("belongs to cluster");
    }
    assertThat(files(data.resolve("store-1"))).containsAll(before);
  }

  @Test
  void explainsInvalidArguments() throws Exception {
    assertThat(run("up", "--stores=0", "--data=" + directory))
        .contains("--stores must be between 1 and 16, but is 0");
    assertThat(run("up", "--pd-port=20161", "--store-port=20160", "--data=" + directory))
        .contains("--pd-port 20161 conflicts with the store ports");
    assertThat(run("up", "--demo=0")).contains("--demo must be between 0.001 and 10, but is 0.0");
    assertThat(run("quickstart", "--scale=abc")).contains("Invalid value for option '--scale'");
    assertThat(run("fly")).contains("Unmatched argument").contains("fly");
    assertThat(run("--help")).contains("quickstart").contains("up");
  }

  private static String run(String... arguments) {
    return Program.of(SourceTree.launcher()).withArguments(List.of(arguments)).run().output();
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> found = Files.walk(root)) {
      return found.filter(path -> path.toString().endsWith(".sst")).toList();
    }
  }

  private static void deleteTree(Path root) throws IOException {
    try (Stream<Path> found = Files.walk(root)) {
      found
          .sorted(java.util.Comparator.reverseOrder())
          .forEach(
              path -> {
                try {
                  Files.delete(path);
                } catch (IOException failure) {
                  throw new UncheckedIOException(failure);
                }
              });
    }
  }
}
