package io.arrowraft.testkit;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates programs that run on the test's JDK.
 *
 * <pre>{@code
 * ChildJvm.of(Simulate.class, "-Xmx512m").run(seed).success();
 * }</pre>
 */
public final class ChildJvm {
  /** The options that Spark, Arrow and Netty require, and the choice of the JIT compiler. */
  private static final List<String> INHERITED_OPTIONS =
      List.of(
          "--add-opens",
          "--enable-native-access",
          "--sun-misc-unsafe-memory-access",
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:TieredStopAtLevel");

  private ChildJvm() {}

  /**
   * Returns a program that runs a main class with the test's class path, and the options of {@link
   * #java}.
   */
  public static Program of(Class<?> mainClass, String... jvmOptions) {
    return java(jvmOptions)
        .withArguments("-cp", System.getProperty("java.class.path"), mainClass.getName());
  }

  /**
   * Returns {@code java} with the test's options for module access and JIT compilation, which the
   * given options can override. The caller appends a class path and a main class.
   */
  public static Program java(String... jvmOptions) {
    List<String> inherited =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> INHERITED_OPTIONS.stream().anyMatch(option::startsWith))
            .toList();
    return tool("java").withArguments(inherited).withArguments(List.of(jvmOptions));
  }

  /** Returns a program of the JDK, such as {@code keytool}, without any options. */
  public static Program tool(String name) {
    return Program.of(Path.of(System.getProperty("java.home"), "bin", name));
  }
}
