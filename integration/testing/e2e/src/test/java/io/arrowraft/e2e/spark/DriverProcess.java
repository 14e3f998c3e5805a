package io.arrowraft.e2e.spark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.spark.sql.SparkSession;

/**
 * Runs a test's Spark application in a separate JVM, with the test classes available to its
 * executors.
 */
final class DriverProcess {
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  private DriverProcess() {}

  /**
   * Runs an application and asserts its exit code.
   *
   * @param home used as Spark's home and as the application's working directory
   */
  static void run(Path home, Class<?> program, int exitCode, String... arguments)
      throws IOException {
    Path all = Files.createDirectories(home.resolve("jars")).resolve("all.jar");
    SubmittedApplication.writeClassPathJar(SparkClassPath.elements().toList(), all);
    Path javaHome = Path.of(System.getProperty("java.home"));
    SubmittedApplication.driverJvm(home, javaHome)
        .withArguments("-Xmx768m", "-cp", all, program.getName())
        .withArguments(List.of(arguments))
        .withTimeout(TIMEOUT)
        .run()
        .exitedWith(exitCode);
  }

  /** Returns a session builder for the application, with the cluster as catalog {@code c}. */
  static SparkSession.Builder session(String master, String pdAddress) {
    return SparkSession.builder()
        .master(master)
        .config("spark.ui.enabled", "false")
        .config("spark.executor.memory", "512m")
        .config(
            "spark.executor.extraJavaOptions", String.join(" ", SubmittedApplication.SHORT_LIVED))
        .config("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog")
        .config("spark.sql.catalog.c.pd.addresses", pdAddress);
  }
}
