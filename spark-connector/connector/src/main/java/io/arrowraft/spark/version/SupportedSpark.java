package io.arrowraft.spark.version;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that the Spark version is supported. Every class that Spark instantiates by name calls
 * this check before using APIs that other versions lack. This class must therefore depend only on
 * Spark's version string, which all versions provide.
 *
 * <p>A newer minor version is rejected too. The rules recognize plans by Spark's internal classes,
 * and one that no longer matches would change results without causing an error.
 */
public final class SupportedSpark {
  private static final Pattern MINOR_VERSION = Pattern.compile("\\d+\\.\\d+");

  /** The oldest supported minor version, such as 4.1. */
  public static final String OLDEST = declared("spark.oldest.version");

  /** The newest supported minor version, such as 4.3. */
  public static final String NEWEST = declared("spark.newest.version");

  /** Whether Spark has the interface {@code SupportsSchemaEvolution}, which 4.2 added. */
  public static final boolean HAS_SCHEMA_EVOLUTION = hasApi("catalog/SupportsSchemaEvolution");

  /** Whether Spark has the interface {@code RelationCatalog}, which 4.2 added for views. */
  public static final boolean HAS_VIEWS = hasApi("catalog/RelationCatalog");

  static {
    if (!HAS_VIEWS) {
      defineEmptyInterface(
          "io/arrowraft/spark/catalog/ViewSupport", "io.arrowraft.spark.catalog.ConnectorCatalog");
    }
  }

  private SupportedSpark() {}

  private static boolean hasApi(String name) {
    return org.apache.spark.package$.class.getResource("sql/connector/" + name + ".class") != null;
  }

  /**
   * Defines an interface without methods, which the class loader then uses instead of the one in
   * the jar. Spark instantiates a catalog by its configured class name and detects views by {@code
   * instanceof}, so the same class must implement an interface on 4.2 that 4.1 does not have. The
   * session extensions run this before Spark loads a catalog.
   *
   * @param neighbor the name of another class in the same package
   */
  private static void defineEmptyInterface(String internalName, String neighbor) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(0xCAFEBABE);
      out.writeInt(61); // class file version of Java 17
      out.writeShort(5); // the constant pool has the entries 1 to 4
      int entry = 1;
      for (String name : List.of(internalName, "java/lang/Object")) {
        out.writeByte(1); // CONSTANT_Utf8
        out.writeUTF(name);
        out.writeByte(7); // CONSTANT_Class
        out.writeShort(entry);
        entry += 2;
      }
      out.writeShort(Modifier.PUBLIC | Modifier.INTERFACE | Modifier.ABSTRACT);
      out.writeShort(2); // this class
      out.writeShort(4); // superclass
      out.writeLong(0); // no interfaces, fields, methods or attributes
      MethodHandles.privateLookupIn(Class.forName(neighbor), MethodHandles.lookup())
          .defineClass(bytes.toByteArray());
    } catch (IOException | ReflectiveOperationException impossible) {
      throw new IllegalStateException("Cannot define " + internalName, impossible);
    }
  }

  /**
   * Checks that the running Spark is supported.
   *
   * @throws UnsupportedOperationException if it is too old or too new; the message includes the
   *     supported and actual versions
   */
  public static void require() {
    require(org.apache.spark.package$.MODULE$.SPARK_VERSION());
  }

  static void require(String version) {
    // A custom build may have a version in another format.
    if (minorOf(version)
        .filter(it -> compare(it, OLDEST) < 0 || compare(it, NEWEST) > 0)
        .isPresent()) {
      throw new UnsupportedOperationException(
          "The Arrowraft connector supports Spark %s to %s, but this is Spark %s. Use a supported version; for PySpark, run: pip install 'pyspark==%s.*'"
              .formatted(OLDEST, NEWEST, version, NEWEST));
    }
  }

  private static Optional<String> minorOf(String version) {
    Matcher minor = MINOR_VERSION.matcher(version);
    return minor.lookingAt() ? Optional.of(minor.group()) : Optional.empty();
  }

  private static int compare(String left, String right) {
    return Arrays.compare(numbers(left), numbers(right));
  }

  private static int[] numbers(String minorVersion) {
    return Arrays.stream(minorVersion.split("\\.")).mapToInt(Integer::parseInt).toArray();
  }

  private static String declared(String property) {
    Properties versions = new Properties();
    try (InputStream file = SupportedSpark.class.getResourceAsStream("supported.properties")) {
      versions.load(file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return minorOf(versions.getProperty(property)).orElseThrow();
  }
}
