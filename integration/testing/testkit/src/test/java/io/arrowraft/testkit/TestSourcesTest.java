package io.arrowraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the tests of all modules use the test kit. */
class TestSourcesTest {
  @Test
  void testsStartProcessesOnlyThroughProgram() throws IOException {
    List<Path> sources =
        javaFiles(SourceTree.root()).stream()
            .filter(file -> file.toString().contains("/src/test/java/"))
            .filter(file -> !file.endsWith("TestSourcesTest.java"))
            .toList();

    assertThat(sources).isNotEmpty();
    for (Path source : sources) {
      assertThat(Files.readAllLines(source))
          .filteredOn(
              line -> line.contains("new ProcessBuilder") || line.contains("getRuntime().exec("))
          .as("%s must use %s", source, Program.class.getName())
          .isEmpty();
    }
  }

  /**
   * Skips build output, which other modules change while this test runs, and hidden directories.
   */
  private static List<Path> javaFiles(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> children = Files.newDirectoryStream(directory, "[!.]*")) {
      for (Path child : children) {
        if (child.toString().endsWith(".java")) {
          files.add(child);
        } else if (Files.isDirectory(child) && !child.endsWith("target")) {
          files.addAll(javaFiles(child));
        }
      }
    }
    return files;
  }
}
