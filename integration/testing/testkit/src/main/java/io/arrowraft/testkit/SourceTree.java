package io.arrowraft.testkit;

import java.nio.file.Path;
import java.util.Objects;

/** Locates files in the repository that is being tested. */
public final class SourceTree {
  private static boolean hasClassArchive;

  private SourceTree() {}

  /** Returns the repository's root directory, which the build passes to the tests. */
  public static Path root() {
    return Path.of(
        Objects.requireNonNull(
            System.getProperty("arrowraft.home"),
            "Set the system property arrowraft.home to the repository's root directory"));
  }

  /** Resolves a path against the root directory. */
  public static Path resolve(String path) {
    return root().resolve(path);
  }

  /** Returns the launcher {@code ./arrowraft}, with its class archive ready. */
  public static synchronized Path launcher() {
    Path launcher = resolve("arrowraft");
    if (!hasClassArchive) {
      // Otherwise, the first server would create the archive within the timeout of its start.
      Program.of(launcher)
          .in(resolve("integration/tools/cli/target"))
          .run("pd", "--help")
          .success();
      hasClassArchive = true;
    }
    return launcher;
  }
}
