package io.arrowraft.spark.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.version.Linkage.Difference;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the shaded jar links against the Spark on the class path. The build runs this class
 * with the oldest and with the newest supported Spark.
 */
@Tag("linkage")
class LinkageIT {
  private static final String ROOT = "io/arrowraft/spark/";
  private static final String VERSION = org.apache.spark.package$.MODULE$.SPARK_VERSION();

  /**
   * Regular expressions for a class and what it needs of Spark 4.2. Spark 4.1 never loads these
   * classes or calls these methods.
   */
  private static final List<String> SINCE_4_2 =
      List.of(
          "TransactionalTikvCatalog\\S* .*",
          "catalog/EvolvingTikvTable .*",
          "catalog/ViewSupport .*",
          "changelog/TikvChangelog .*",
          "TikvTableCatalog .*(Changelog|createTableLike).*",
          "planner/scan/TikvScanBuilder .*SampleMethod.*",
          "planner/columnar/TikvColumnarReader\\S* the overridden mergeWith.*",
          // gRPC does not use this codec of Netty, which calls a library that Spark ships.
          "shaded/grpc/\\S*/LzfDecoder .*");

  @Test
  void everyReferenceOutsideTheVersionPackageLinks() throws IOException {
    assertThat(VERSION).isEqualTo(System.getProperty("expected.spark.version"));
    List<String> exempt = VERSION.startsWith("4.1.") ? SINCE_4_2 : List.of();

    List<Difference> differences =
        Linkage.differences(
            Path.of(System.getProperty("shaded.jar")),
            jars(Files.readString(Path.of(System.getProperty("compiled.class.path")))),
            jars(System.getProperty("java.class.path")));

    assertThat(differences)
        .as("references that differ in Spark %s; move them to the version package", VERSION)
        .filteredOn(each -> !each.user().matches(ROOT + "(planner/)?version/.*"))
        .filteredOn(each -> exempt.stream().noneMatch(pattern -> matches(each, pattern)))
        .isEmpty();
    assertThat(exempt)
        .as("every exemption is still needed")
        .allMatch(pattern -> differences.stream().anyMatch(each -> matches(each, pattern)));
  }

  @Test
  void noSupportedVersionIsLeftUnchecked() {
    assertThat(minor(VERSION) - minor(System.getProperty("compiled.spark.version")))
        .as("the distance to the compiled version; add an execution for each version in between")
        .isBetween(-1, 1);
  }

  private static int minor(String version) {
    return Integer.parseInt(version.split("\\.")[1]);
  }

  private static boolean matches(Difference difference, String pattern) {
    return (difference.user() + " " + difference.subject()).matches(ROOT + pattern);
  }

  private static List<Path> jars(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .filter(element -> element.endsWith(".jar"))
        .map(Path::of)
        .toList();
  }
}
