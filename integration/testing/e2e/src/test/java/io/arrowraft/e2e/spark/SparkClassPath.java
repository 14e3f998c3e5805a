package io.arrowraft.e2e.spark;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Splits this JVM's class path into Spark's jars and the connector, for applications that must see
 * only what a user has.
 */
final class SparkClassPath {
  /**
   * Path fragments of this project's modules and of the dependencies that only they or the tests
   * use.
   */
  private static final List<String> NOT_SPARKS =
      List.of(
          "/target/",
          "/io/arrowraft/",
          "/io/grpc/",
          "/io/perfmark/",
          "/io/micrometer/",
          "/org/hdrhistogram/",
          "/org/latencyutils/",
          "/org/tikv/",
          "/io/trino/",
          "/com/holdenkarau/",
          "/org/scalatest/",
          "/org/scalacheck/",
          "/org/junit/",
          "/org/assertj/",
          "/net/jqwik/");

  private SparkClassPath() {}

  static Stream<Path> elements() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of);
  }

  /** Returns the jars of Spark and its dependencies. */
  static List<Path> spark() {
    return elements()
        .filter(
            element ->
                NOT_SPARKS.stream().noneMatch(element.toString().replace('\\', '/')::contains)
                    && Files.isRegularFile(element))
        .toList();
  }

  /** Returns the shaded connector jar, the only file that a user adds to Spark. */
  static Path connector() {
    return elements()
        .filter(element -> element.getFileName().toString().startsWith("arrowraft-spark-runtime-"))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the shaded jar is not on the class path"));
  }

  /** Returns the JVM options that Spark requires, for use in child processes. */
  static List<String> jvmOptions() {
    return Stream.concat(
            // Newer JDKs need a flag to let Arrow and Netty use Unsafe, and older ones must ignore
            // that flag.
            Stream.of(
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.net.preferIPv4Stack=true"),
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--add-opens")))
        .toList();
  }
}
