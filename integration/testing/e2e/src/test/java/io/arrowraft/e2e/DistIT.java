package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the distribution tarball without a source checkout, Maven or write permission. */
class DistIT {
  private static final long BOUND_MINUTES = 8;

  @TempDir private Path folder;

  @Test
  void tarballRunsFromAnyDirectoryWithOnlyJava() throws Exception {
    String made = run(folder, List.of(SourceTree.launcher().toString(), "dist", folder.toString()));
    Path tarball = Path.of(made.lines().reduce((first, last) -> last).orElseThrow());
    Path home = Files.createDirectories(folder.resolve("at home"));
    run(folder, List.of("tar", "-xzf", tarball.toString()));
    Files.delete(tarball);
    Path unpacked = Path.of(tarball.toString().replace(".tar.gz", ""));
    Path moved = Files.move(unpacked, home.resolve("any where"));
    run(folder, List.of("chmod", "-R", "a-w", moved.toString()));
    Path command =
        Files.createSymbolicLink(folder.resolve("arrowraft"), moved.resolve("arrowraft"));

    assertThat(run(home, inCleanEnvironment(home, command, "--version"))).startsWith("arrowraft ");
    assertThat(moved.resolve("LICENSE")).exists();
    assertThat(moved.resolve("NOTICE")).exists();
    assertThat(moved.resolve("THIRD-PARTY.txt")).content().contains("org.rocksdb:rocksdbjni");
    assertThat(moved.resolve("docs/operations/backup.md")).exists();
    for (String kind : List.of("store", "pd", "sql", "up")) {
      assertThat(moved.resolve("conf/" + kind + ".toml"))
          .content()
          .contains("# level = ")
          .isEqualToIgnoringWhitespace(
              run(home, inCleanEnvironment(home, command, "config", "template", kind)));
    }
    assertThat(moved.resolve("README.md")).content().doesNotContain("@version@");
    assertThat(moved.resolve("dashboards/arrowraft-dashboard.json")).exists();
    assertThat(only(moved.resolve("spark"), "arrowraft-spark-runtime-*.jar")).exists();

    int[] ports = FreePorts.consecutive(2);
    try (LocalCluster cluster =
        LocalCluster.launch(
            home,
            ports[0],
            inCleanEnvironment(
                home,
                command,
                "up",
                "--stores=1",
                "--no-sql",
                "--pd-port=" + ports[0],
                "--store-port=" + ports[1]))) {
      // The first start with this JDK builds the class data archive, which takes a while.
      cluster.await(
          Duration.ofMinutes(BOUND_MINUTES),
          () -> cluster.output().contains("starting") || !cluster.isAlive());
      cluster.awaitReady();
      assertThat(cluster.output()).contains("Creating the class archive");
      assertThat(only(home.resolve(".cache/arrowraft"), "classes-*")).isNotEmptyFile();
      assertThat(
              run(
                  home,
                  inCleanEnvironment(home, command, "ctl", "store", "--pd", cluster.pdAddress())))
          .contains("  Up  ")
          .doesNotContain("warning");
      cluster.stop();
      assertThat(cluster.output()).endsWith("stopped");
    }
    run(folder, List.of("chmod", "-R", "u+w", moved.toString()));
  }

  /**
   * Returns a command that runs in a clean environment with only Java and the standard shell tools.
   */
  private static List<String> inCleanEnvironment(Path home, Path command, String... arguments) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "HOME=" + home,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "PATH=/usr/bin" + File.pathSeparator + "/bin",
                command.toString()));
    all.addAll(List.of(arguments));
    return all;
  }

  private static Path only(Path folder, String glob) throws IOException {
    try (Stream<Path> found =
        Files.list(folder)
            .filter(
                file ->
                    folder
                        .getFileSystem()
                        .getPathMatcher("glob:" + glob)
                        .matches(file.getFileName()))) {
      return found.reduce((one, other) -> folder.resolve("several of " + glob)).orElseThrow();
    }
  }

  private static String run(Path folder, List<String> command) {
    return Program.of(command).in(folder).run().success();
  }
}
