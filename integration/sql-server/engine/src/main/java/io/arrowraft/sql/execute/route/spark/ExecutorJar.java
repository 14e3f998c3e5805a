package io.arrowraft.sql.execute.route.spark;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs the classes that the executors of a plain Spark installation lack: the connector, the
 * server's own expressions, and their libraries. Taking them from the server's class path ensures
 * that both sides run the same version.
 */
final class ExecutorJar {
  /** A class path element is included if it contains one of these packages. */
  private static final List<String> PACKAGES =
      List.of(
          "io/arrowraft",
          "io/grpc",
          "io/perfmark",
          "io/micrometer",
          "org/HdrHistogram",
          "org/LatencyUtils",
          "org/jspecify",
          "com/google/protobuf",
          "com/google/re2j",
          "com/google/rpc");

  private static final String SERVICES = "META-INF/services/";

  private final ZipOutputStream jar;
  private final Set<String> written = new HashSet<>();

  /** The providers of each service, which several elements may declare. */
  private final Map<String, String> services = new TreeMap<>();

  private ExecutorJar(ZipOutputStream jar) {
    this.jar = jar;
  }

  static void write(Path file) throws IOException {
    try (ZipOutputStream jar =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      // The first query on Spark waits for this jar.
      jar.setLevel(Deflater.NO_COMPRESSION);
      ExecutorJar content = new ExecutorJar(jar);
      for (Path element : elements()) {
        if (Files.isDirectory(element)) {
          content.addAll(element);
        } else {
          try (FileSystem archive = FileSystems.newFileSystem(element)) {
            content.addAll(archive.getPath("/"));
          }
        }
      }
      for (Map.Entry<String, String> service : content.services.entrySet()) {
        jar.putNextEntry(new ZipEntry(service.getKey()));
        jar.write(service.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private static Set<Path> elements() throws IOException {
    Set<Path> elements = new LinkedHashSet<>();
    for (String name : PACKAGES) {
      for (URL found : Collections.list(ExecutorJar.class.getClassLoader().getResources(name))) {
        try {
          elements.add(
              found.openConnection() instanceof JarURLConnection archive
                  ? Path.of(archive.getJarFileURL().toURI())
                  : Path.of(found.toURI().resolve("../".repeat(name.split("/").length - 1))));
        } catch (URISyntaxException malformed) {
          throw new IOException("Cannot locate the class path element of " + found, malformed);
        }
      }
    }
    return elements;
  }

  private void addAll(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = root.relativize(file).toString().replace('\\', '/');
        if (name.startsWith(SERVICES)) {
          services.merge(name, Files.readString(file) + "\n", String::concat);
        } else if (isNeeded(name) && written.add(name)) {
          jar.putNextEntry(new ZipEntry(name));
          Files.copy(file, jar);
        }
      }
    }
  }

  /** Omits manifests, signatures, and top-level files such as the configuration of logging. */
  private static boolean isNeeded(String name) {
    return name.startsWith("META-INF/") ? name.startsWith("META-INF/native/") : name.contains("/");
  }
}
