package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that settings reach real processes and their JVMs, and that online changes survive a kill.
 */
class ConfigurationIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path directory;

  @Test
  @Tag("nightly")
  void upCommandPassesConfigFileToAddedAndRestartedProcesses() throws Exception {
    Path data = directory.resolve("data");
    Path file = directory.resolve("cluster.toml");
    Files.writeString(file, "jvm.heap-size = '600MiB'\nschedule.merge-schedule-limit = 3");
    int[] ports = FreePorts.consecutive(3);
    try (LocalCluster cluster =
        LocalCluster.start(data, 1, ports[0], ports[1], "--config=" + file)) {
      String pd = "--pd=" + cluster.pdAddress();
      Files.writeString(file, "an edit that is not finished");
      String added =
          run("store", "add", "--data=" + data).replaceFirst("(?s)store (\\d+) .*", "--store=$1");
      run("ctl", "config", "set", "slow-log-threshold", "3s", "--store=all", pd);
      run("ctl", "config", "set", "gc-life-time", "2h", pd);

      for (String process : List.of("pd", "store-2")) {
        long pid = cluster.pid(process);
        cluster.kill(process);
        cluster.awaitRestart(process, pid, TIMEOUT);
      }

      // The setting's source column would show "JVM" instead of "file" if the actual heap size
      // differed from the configured one.
      assertThat(run("ctl", "config", added, pd))
          .containsPattern("jvm.heap-size +600MiB +file")
          .containsPattern("jvm.direct-memory-size +300MiB +default")
          .containsPattern("slow-log-threshold +3s +online");
      assertThat(run("ctl", "config", pd))
          .containsPattern("schedule.merge-schedule-limit +3 +file")
          .containsPattern("gc.gc-life-time +2h +online");
    }
  }

  @Test
  void launcherDerivesHeapAndDirectMemoryFromServerMemoryLimit() throws Exception {
    int port = FreePorts.one();
    Path file = directory.resolve("pd.toml");
    Files.writeString(
        file,
        "port = %d\ndata-dir = 'data'\npd-server.server-memory-limit = '600MiB'".formatted(port));
    List<String> command = List.of(SourceTree.launcher().toString(), "pd", "--config=" + file);
    try (LocalCluster member = LocalCluster.launch(directory, port, command)) {
      member.await(TIMEOUT, () -> member.output().contains("ready") || !member.isAlive());

      assertThat(run("ctl", "config", "--pd=" + member.pdAddress()))
          .containsPattern("pd-server.heap-size +400MiB +default")
          .containsPattern("pd-server.direct-memory-size +100MiB +default");
    }
  }

  private String run(String... arguments) {
    return Program.of(SourceTree.launcher())
        .withArguments(List.of(arguments))
        .withTimeout(TIMEOUT)
        .run()
        .success();
  }
}
