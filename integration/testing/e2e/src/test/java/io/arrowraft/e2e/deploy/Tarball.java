package io.arrowraft.e2e.deploy;

import io.arrowraft.e2e.LocalCluster;
import io.arrowraft.e2e.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The distribution, which is built and unpacked once for all tests in this JVM. */
final class Tarball {
  private static Path home;

  private Tarball() {}

  /** Returns the directory that contains the launcher. */
  static synchronized Path home() throws IOException {
    if (home == null) {
      Path directory = Path.of("target/tarball").toAbsolutePath();
      Program.run(Path.of("."), "rm", "-rf", directory);
      Files.createDirectories(directory);
      String output = Program.run(directory, LocalCluster.launcher(), "dist", directory);
      String tarball = output.lines().reduce((first, last) -> last).orElseThrow();
      Program.run(directory, "tar", "-xzf", tarball);
      Files.delete(Path.of(tarball));
      home = Path.of(tarball.replaceFirst("\\.tar\\.gz$", ""));
    }
    return home;
  }
}
