package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the standalone connector jar, the only file that a user adds to Spark. */
@ExtendWith(SharedTestCluster.Resolver.class)
class StandaloneJarIT {
  private static final Duration PROGRAM_TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory;

  @Test
  void omitsLibrariesThatSparkOrUsersProvide() throws IOException {
    try (JarFile jar = new JarFile(SparkClassPath.connector().toFile())) {
      List<String> entries = jar.stream().map(JarEntry::getName).toList();
      for (String foreign :
          List.of(
              "io/netty/",
              "io/grpc/",
              "com/google/",
              "org/rocksdb/",
              "org/apache/arrow/",
              "org/apache/spark/",
              "io/arrowraft/client/",
              "io/arrowraft/proto/")) {
        assertThat(entries).noneMatch(entry -> entry.startsWith(foreign));
      }
      assertThat(service(jar, "org.apache.spark.sql.sources.DataSourceRegister"))
          .containsExactly("io.arrowraft.spark.TikvSource");
      assertThat(service(jar, "org.apache.spark.sql.SparkSessionExtensionsProvider"))
          .containsExactly("io.arrowraft.spark.TikvSessionExtensions");
      assertThat(service(jar, "io.arrowraft.spark.shaded.grpc.NameResolverProvider"))
          .isNotEmpty()
          .allMatch(provider -> provider.startsWith("io.arrowraft.spark.shaded.grpc."));
    }
  }

  private static List<String> service(JarFile jar, String name) throws IOException {
    JarEntry entry = jar.getJarEntry("META-INF/services/" + name);
    assertThat(entry).as(name).isNotNull();
    try (var content = jar.getInputStream(entry)) {
      return new String(content.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }

  @Tag("nightly")
  @Test
  void readsTableWithOnlySparkAndConnectorJar(SharedTestCluster cluster) throws Exception {
    TestTable table =
        SparkClusterTestBase.Tables.ALL.stream()
            .filter(candidate -> candidate.view().equals("large"))
            .findFirst()
            .orElseThrow();
    SparkClusterTestBase.loadTables(cluster);
    String printed =
        application()
            .in(directory)
            .withTimeout(PROGRAM_TIMEOUT)
            .run(cluster.pdAddress(), table.name(), "amount")
            .success();
    assertThat(printed)
        .contains("answer: 9 76000000001.00")
        .contains("rows: " + table.rows().size())
        .contains("pushed aggregates=[COUNT(*), SUM(amount)]");
  }

  /**
   * Returns a command that runs the application from source, with no test classes on its class
   * path.
   */
  private static Program application() throws Exception {
    String path =
        Stream.concat(SparkClassPath.spark().stream(), Stream.of(SparkClassPath.connector()))
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    Path source = Path.of(StandaloneJarIT.class.getResource("/ShellProgram.java").toURI());
    return ChildJvm.tool("java")
        .withArguments(SparkClassPath.jvmOptions())
        .withArguments("-Xmx1g", "-cp", path, source);
  }
}
