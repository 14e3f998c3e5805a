package io.arrowraft.e2e.spark;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.e2e.SharedTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the checks of {@link SeparateExecutorsIT} on the other JDKs that are installed next to the
 * current one.
 */
@Tag("nightly")
@ExtendWith(SharedTestCluster.Resolver.class)
class OtherJdksLongIT {
  private static final List<String> VERSIONS = List.of("17", "21", "25");

  @TempDir private Path directory;

  @Test
  @Tag("spark-connect")
  void readsTablesOnOtherJdks(SharedTestCluster cluster) throws IOException {
    Path here = Path.of(System.getProperty("java.home")).toRealPath();
    Map<String, Path> others = new TreeMap<>();
    try (Stream<Path> neighbours = Files.list(here.getParent())) {
      for (Path home : neighbours.toList()) {
        version(home).filter(VERSIONS::contains).ifPresent(found -> others.put(found, home));
      }
    }
    others.remove(System.getProperty("java.specification.version"));
    assumeTrue(!others.isEmpty(), "no other JDK is installed next to " + here);
    for (Map.Entry<String, Path> other : others.entrySet()) {
      StandaloneSparkCheck.assertRead(cluster, directory, other.getKey(), other.getValue());
    }
  }

  /** Returns the major version of the JDK in a directory, or empty if there is none. */
  private static Optional<String> version(Path home) throws IOException {
    Path release = home.resolve("release");
    if (!Files.isRegularFile(release) || !Files.isExecutable(home.resolve("bin/java"))) {
      return Optional.empty();
    }
    return Files.readAllLines(release).stream()
        .filter(line -> line.startsWith("JAVA_VERSION="))
        .map(line -> line.replaceAll("JAVA_VERSION=\"(\\d+).*", "$1"))
        .findFirst();
  }
}
