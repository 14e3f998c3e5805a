package io.arrowraft.e2e.deploy;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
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
      Program.of("rm").run("-rf", directory).success();
      Files.createDirectories(directory);
      String output =
          Program.of(SourceTree.launcher()).in(directory).run("dist", directory).success();
      String tarball = output.lines().reduce((first, last) -> last).orElseThrow();
      Program.of("tar").in(directory).run("-xzf", tarball).success();
      Files.delete(Path.of(tarball));
      home = Path.of(tarball.replaceFirst("\\.tar\\.gz$", ""));
    }
    return home;
  }
}
