package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.examples.shop.ShopDemo;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One PySpark version in its own virtual environment, together with the {@code
 * spark-connector/python} package.
 */
final class PySpark {
  /** The version that the manual's commands install, and whose output the manual shows. */
  static final String DOCUMENTED_VERSION = SupportedSpark.NEWEST;

  /** The minor version that the connector is compiled against. */
  static final String COMPILED_VERSION =
      org.apache.spark.package$.MODULE$.SPARK_VERSION().replaceFirst("\\.\\d+$", "");

  private static final String DOCUMENTED_ADDRESS = "127.0.0.1:2379";
  private static final Path HOME = SourceTree.root();
  private static final Path PACKAGE = HOME.resolve("spark-connector/python");
  private static final Path NOTEBOOKS = HOME.resolve("notebooks");

  private final Path folder;
  private final PythonEnvironment environment;
  private final String version;

  private PySpark(Path folder, PythonEnvironment environment, String version) {
    this.version = version;
    this.folder = folder;
    this.environment = environment;
  }

  /**
   * Installs PySpark, or skips the test with a notice if that fails.
   *
   * @param version a minor version such as 4.2; its latest patch release is installed
   */
  static PySpark install(String version) throws IOException {
    PythonEnvironment environment =
        PythonEnvironment.named("pyspark-" + version)
            .install(PACKAGE + "[test]", "pyspark==" + version + ".*");

    Path folder = Files.createDirectories(Path.of("target", "pyspark-" + version).toAbsolutePath());
    return new PySpark(folder, environment, version);
  }

  /**
   * Runs the package's tests against a cluster with the demo tables, asserts that they pass and
   * returns their output. The tests include the example shop's report, the examples of the root
   * README and, on {@link #DOCUMENTED_VERSION}, those of the manual.
   */
  String passTests(LocalCluster cluster) {
    ShopDemo.main(new String[] {cluster.pdAddress(), "30"});
    String selection = version.equals(DOCUMENTED_VERSION) ? "" : "not integration/docs/";
    return pytest(cluster, Map.of(), "-k", selection, PACKAGE.toString());
  }

  /** Runs one file of {@code tests/nightly}, with the environment variables that it requires. */
  void passNightlyTests(String file, LocalCluster cluster, Map<String, String> variables) {
    assertThat(pytest(cluster, variables, PACKAGE.resolve("tests/nightly/" + file).toString()))
        .doesNotContain("skipped");
  }

  private String pytest(LocalCluster cluster, Map<String, String> variables, String... arguments) {
    return environment
        .python()
        .in(folder)
        .withEnvironment(variables)
        .withEnvironment(
            Map.of(
                "ARROWRAFT_PD",
                cluster.pdAddress(),
                "ARROWRAFT_SQL_PORT",
                String.valueOf(cluster.sqlPort())))
        .withArguments("-m", "pytest", "-p", "no:cacheprovider")
        .withArguments(List.of(arguments))
        .run()
        .success();
  }

  /** Adds the packages of Spark Declarative Pipelines, or skips the test if that fails. */
  void installPipelines() {
    environment.install("pyspark[pipelines]==" + version + ".*");
  }

  /** Adds the packages of Spark Connect, and returns a separate folder with pyspark-client. */
  Path installConnect() {
    Path client = folder.resolve("client");
    environment.install("pyspark[connect]==" + version + ".*");
    environment.install("--no-deps", "--target=" + client, "pyspark-client==" + version + ".*");
    return client;
  }

  /** Runs a shell command with the programs of the virtual environment first on the path. */
  ProgramResult shell(Path directory, String command) {
    String path = environment.home().resolve("bin") + ":" + System.getenv("PATH");
    return Program.of("bash", "-c", command)
        .in(directory)
        .withEnvironment(PythonEnvironment.bytecodeVariables())
        .withEnvironment(Map.of("PATH", path))
        .run();
  }

  /** Installs the packages of the notebooks, and runs each notebook from top to bottom. */
  void runNotebooks(LocalCluster cluster) throws IOException, InterruptedException {
    environment.install("--requirement", NOTEBOOKS.resolve("requirements.txt"), "nbclient");
    ReferenceServer mysql = ReferenceServer.newMySql();
    try {
      runNotebooks(cluster, mysql.port());
    } finally {
      mysql.kill();
    }
  }

  private void runNotebooks(LocalCluster cluster, int mysqlPort) throws IOException {
    List<Path> notebooks = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(NOTEBOOKS, "*.{ipynb,py,csv}")) {
      for (Path file : files) {
        Path copy = folder.resolve(file.getFileName());
        String committed = Files.readString(file);
        Files.writeString(
            copy,
            committed
                .replace(DOCUMENTED_ADDRESS, cluster.pdAddress())
                .replace("127.0.0.1:3306", "127.0.0.1:" + mysqlPort)
                .replace("127.0.0.1:4000", "127.0.0.1:" + cluster.sqlPort()));
        if (file.toString().endsWith(".ipynb")) {
          assertThat(committed)
              .as("the notebook has the documented address and saved outputs")
              .contains(DOCUMENTED_ADDRESS, "image/png");
          notebooks.add(copy);
        }
      }
    }
    assertThat(notebooks).isNotEmpty();
    for (Path notebook : notebooks) {
      ProgramResult run =
          environment
              .python()
              .in(folder)
              .withEnvironment(Map.of("PATH", HOME + ":" + System.getenv("PATH")))
              .run("-m", "jupyter", "execute", "--timeout=600", notebook);
      run.success();
      assertThat(run.output()).as("errors are one line").doesNotContain("\tat ");
    }
  }
}
