package io.arrowraft.function.registry;

import io.arrowraft.function.Scalar;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the methods with {@link Scalar} in the jar or directory that contains this module. */
final class ScalarMethods {
  private static final String PACKAGE = Scalar.class.getPackageName();

  /** The file of a top-level class, relative to the root package. */
  private static final Pattern CLASS_FILE = Pattern.compile("([\\w/]+)\\.class");

  private ScalarMethods() {}

  /** Returns the methods in the same order on every JVM. It initializes none of their classes. */
  static List<Method> find() {
    List<Method> methods = new ArrayList<>();
    try {
      for (String file : files()) {
        Matcher name = CLASS_FILE.matcher(file);
        if (name.matches()) {
          methods.addAll(declaredBy(PACKAGE + "." + name.group(1).replace('/', '.')));
        }
      }
    } catch (IOException | URISyntaxException | ClassNotFoundException failure) {
      throw new IllegalStateException("Failed to list the classes of " + PACKAGE, failure);
    }
    return methods;
  }

  private static List<Method> declaredBy(String className) throws ClassNotFoundException {
    Class<?> owner = Class.forName(className, false, Scalar.class.getClassLoader());
    if (!Modifier.isPublic(owner.getModifiers())) {
      return List.of();
    }
    return Arrays.stream(owner.getDeclaredMethods())
        .filter(method -> method.isAnnotationPresent(Scalar.class))
        .sorted(Comparator.comparing(Method::getName).thenComparing(Method::toString))
        .toList();
  }

  private static List<String> files() throws IOException, URISyntaxException {
    URL ownFile = Objects.requireNonNull(Scalar.class.getResource("Scalar.class"));
    if (ownFile.openConnection() instanceof JarURLConnection connection) {
      return filesInJar(connection);
    }
    Path directory = Objects.requireNonNull(Path.of(ownFile.toURI()).getParent());
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .map(file -> directory.relativize(file).toString().replace('\\', '/'))
          .sorted()
          .toList();
    }
  }

  private static List<String> filesInJar(JarURLConnection connection) throws IOException {
    String directory = PACKAGE.replace('.', '/') + "/";
    // A cached jar is shared with other readers, and must not be closed.
    connection.setUseCaches(false);
    try (JarFile jar = connection.getJarFile()) {
      return jar.stream()
          .map(JarEntry::getName)
          .filter(name -> name.startsWith(directory))
          .map(name -> name.substring(directory.length()))
          .sorted()
          .toList();
    }
  }

  /** Calls a static factory, and passes its unchecked exceptions on. */
  static Object invoke(Method factory, Object... arguments) {
    try {
      return factory.invoke(null, arguments);
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(factory + " failed", thrown);
    } catch (IllegalAccessException hidden) {
      throw new IllegalStateException(factory + " is not public", hidden);
    }
  }
}
