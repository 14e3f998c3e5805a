package io.arrowraft.testkit;

import java.nio.file.Path;

/**
 * Location of Python environments and Cargo's build output. They take minutes to create, so they
 * are kept outside {@code target/} and survive {@code mvn clean}. Deleting the folder is safe.
 */
public final class TestCache {
  private TestCache() {}

  /** Returns a folder under {@code $XDG_CACHE_HOME/arrowraft/tests}, which may not exist yet. */
  public static Path folder(String name) {
    String configured = System.getenv("XDG_CACHE_HOME");
    Path root =
        configured == null || configured.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(configured);
    return root.resolve("arrowraft/tests").resolve(name).toAbsolutePath();
  }
}
