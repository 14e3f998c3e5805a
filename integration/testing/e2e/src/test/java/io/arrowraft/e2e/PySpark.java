package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.ClientProgram.Outcome;
import io.arrowraft.examples.shop.ShopDemo;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.sql.testing.ReferenceServer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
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
  private static final Path HOME = LocalCluster.launcher().getParent();
  private static final Path PACKAGE = HOME.resolve("spark-connector/python");
  private static final Path NOTEBOOKS = HOME.resolve("notebooks");

  private final Path folder;
  private final String python;
  private final String version;

  private PySpark(Path folder, Path environment, String version) {
    this.version = version;
    this.folder = folder;
    this.python = environment.resolve("bin/python").toString();
  }

  /**
   * Installs PySpark, or skips the test with a notice if that fails.
   *
   * @param version a minor version such as 4.2; its latest patch release is installed
   */
  static PySpark install(String version) throws IOException {
    Path environment = TestCache.folder("pyspark-" + version);
    PySpark spark =
        new PySpark(
            Files.createDirectories(Path.of("target", "pyspark-" + version).toAbsolutePath()),
            environment,
            version);
    ClientProgram.require(
        "PySpark", spark.folder, List.of("python3", "-m", "venv", environment.toString()));
    ClientProgram.require(
        "PySpark",
        spark.folder,
        List.of(
            spark.python,
            "-m",
            "pip",
            "install",
            "--quiet",
            PACKAGE + "[test]",
            "--requirement",
            NOTEBOOKS.resolve("requirements.txt").toString(),
            "nbclient",
            "pyspark==" + version + ".*"));
    return spark;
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
    List<String> command =
        new ArrayList<>(List.of(python, "-m", "pytest", "-p", "no:cacheprovider"));
    command.addAll(List.of(arguments));
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("ARROWRAFT_PD", cluster.pdAddress());
    environment.put("ARROWRAFT_SQL_PORT", String.valueOf(cluster.sqlPort()));
    environment.put("PYTHONDONTWRITEBYTECODE", "1");
    Outcome tests = ClientProgram.run(folder, command, environment);
    assertThat(tests.exitCode()).as(tests.output()).isZero();
    return tests.output();
  }

  /** Adds the packages of Spark Declarative Pipelines, or skips the test if that fails. */
  void installPipelines() {
    pipInstall("Spark Declarative Pipelines", "pyspark[pipelines]==" + version + ".*");
  }

  /** Adds the packages of Spark Connect, and returns a separate folder with pyspark-client. */
  Path installConnect() {
    Path client = folder.resolve("client");
    pipInstall("Spark Connect", "pyspark[connect]==" + version + ".*");
    pipInstall(
        "Spark Connect", "--no-deps", "--target=" + client, "pyspark-client==" + version + ".*");
    return client;
  }

  private void pipInstall(String tested, String... arguments) {
    List<String> command = new ArrayList<>(List.of(python, "-m", "pip", "install", "--quiet"));
    command.addAll(List.of(arguments));
    ClientProgram.require(tested, folder, command);
  }

  /** Runs a shell command with the programs of the virtual environment first on the path. */
  Outcome shell(Path directory, String command) {
    return ClientProgram.run(
        directory,
        List.of("bash", "-c", command),
        Map.of("PATH", Path.of(python).getParent() + ":" + System.getenv("PATH")));
  }

  /** Runs each notebook from top to bottom. */
  void runNotebooks(LocalCluster cluster) throws IOException, InterruptedException {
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
      Outcome run =
          ClientProgram.run(
              folder,
              List.of(python, "-m", "jupyter", "execute", "--timeout=600", notebook.toString()),
              Map.of("PATH", HOME + ":" + System.getenv("PATH")));
      assertThat(run.exitCode()).as(run.output()).isZero();
      assertThat(run.output()).as("errors are one line").doesNotContain("\tat ");
    }
  }
}
