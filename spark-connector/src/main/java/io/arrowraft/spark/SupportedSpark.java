package io.arrowraft.spark;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The versions of Spark that this connector works with. Asked by each class that Spark makes by its
 * name, before it touches anything that older versions lack; so this class uses nothing of Spark
 * but its version, which all of them have.
 */
final class SupportedSpark {
  private static final int MAJOR = 4;
  private static final int MINOR = 1;
  private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+).*");

  /** Whether Spark has the interface {@code SupportsSchemaEvolution}, which 4.2 added. */
  static final boolean HAS_SCHEMA_EVOLUTION =
      org.apache.spark.package$.class.getResource(
              "sql/connector/catalog/SupportsSchemaEvolution.class")
          != null;

  private SupportedSpark() {}

  /**
   * Goes on with a Spark that is new enough.
   *
   * @throws UnsupportedOperationException naming both versions
   */
  static void require() {
    require(org.apache.spark.package$.MODULE$.SPARK_VERSION());
  }

  static void require(String version) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches()) {
      return; // somebody's own build, who knows what it is
    }
    int major = Integer.parseInt(parts.group(1));
    int minor = Integer.parseInt(parts.group(2));
    if (major < MAJOR || (major == MAJOR && minor < MINOR)) {
      throw new UnsupportedOperationException(
          "Arrowraft's connector needs Spark "
              + MAJOR
              + "."
              + MINOR
              + " or newer, and this is Spark "
              + version);
    }
  }
}
