package io.arrowraft.e2e.spark;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import scala.util.Properties;

/**
 * Runs {@link SubmittedProgram} on a dedicated standalone Spark cluster. The driver, which receives
 * the connector through {@code --jars}, and two executors are separate processes.
 */
final class SubmittedApplication implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** JVM options that favor fast startup, because all three processes are short-lived. */
  static final List<String> SHORT_LIVED = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private final RunningProgram driver;

  private SubmittedApplication(RunningProgram driver) {

    this.driver = driver;
  }

  /**
   * Submits the application and waits until it has printed its query results.
   *
   * @param directory an empty directory to use as the Spark home
   * @param settings Spark configuration properties
   */
  static SubmittedApplication submit(
      Path directory, Path javaHome, Map<String, String> settings, List<String> queries)
      throws IOException {
    Path jars = Files.createDirectories(directory.resolve("jars"));
    writeClassPathJar(SparkClassPath.spark(), jars.resolve("spark.jar"));
    List<String> command = new ArrayList<>();
    command.add("-Xmx1g");
    command.addAll(List.of("-cp", jars + File.separator + "*"));
    command.add("org.apache.spark.deploy.SparkSubmit");
    command.addAll(List.of("--master", "local-cluster[2,1,512]"));
    command.addAll(List.of("--conf", "spark.executor.memory=512m"));
    command.addAll(
        List.of("--conf", "spark.executor.extraJavaOptions=" + String.join(" ", SHORT_LIVED)));
    command.addAll(List.of("--jars", SparkClassPath.connector().toString()));
    command.addAll(List.of("--class", SubmittedProgram.class.getName()));
    settings.forEach((name, value) -> command.addAll(List.of("--conf", name + "=" + value)));
    command.add(program(directory).toString());
    command.addAll(queries);
    RunningProgram driver = driverJvm(directory, javaHome).withArguments(command).start();
    return new SubmittedApplication(
        driver.awaitLine(line -> line.startsWith(SubmittedProgram.SERVES), TIMEOUT));
  }

  /** Returns {@code java} with the options and the environment that Spark's launch scripts set. */
  static Program driverJvm(Path sparkHome, Path javaHome) {
    String scalaVersion = Properties.versionNumberString().replaceAll("\\.\\d+$", "");
    return Program.of(javaHome.resolve("bin/java"))
        .withArguments(SHORT_LIVED)
        .withArguments(SparkClassPath.jvmOptions())
        .in(sparkHome)
        .withEnvironment(
            Map.of(
                "SPARK_HOME",
                sparkHome.toString(),
                "SPARK_SCALA_VERSION",
                scalaVersion,
                "JAVA_HOME",
                javaHome.toString(),
                "SPARK_LOCAL_IP",
                "127.0.0.1"));
  }

  /** Writes an empty jar whose manifest class path lists {@code jars}. */
  static void writeClassPathJar(List<Path> jars, Path jar) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            jars.stream().map(each -> each.toUri().toString()).collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  private static Path program(Path directory) throws IOException {
    String name = SubmittedProgram.class.getName().replace('.', '/') + ".class";
    Path jar = directory.resolve("program.jar");
    try (JarOutputStream content = new JarOutputStream(Files.newOutputStream(jar));
        InputStream program = SubmittedProgram.class.getResourceAsStream("/" + name)) {
      content.putNextEntry(new JarEntry(name));
      program.transferTo(content);
    }
    return jar;
  }

  /** Returns the remainder of each output line that starts with {@code word}. */
  List<String> linesAfter(String word) {
    return driver.linesAfter(word);
  }

  /** Returns the address of the Spark Connect server. */
  String connectAddress() {
    return "sc://127.0.0.1:" + linesAfter(SubmittedProgram.SERVES).get(0);
  }

  @Override
  public void close() {
    List<ProcessHandle> executors = driver.handle().descendants().toList();
    try (driver) {
      driver.closeInput();
      driver.exitsWithin(Duration.ofSeconds(30));
    } finally {
      executors.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
