package io.arrowraft.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.manual.Manual.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the manual's examples for other languages and for Maven.
 *
 * <p>A {@code go} or {@code rust} block, or a {@code python} block on a page under {@code
 * clients/}, must equal the example program that {@code ClientProgramsIT} builds and runs. An
 * {@code xml} block must declare dependencies on modules of this build, at its version.
 */
class ClientExamplesTest {
  private static final Path PROGRAMS = Manual.ROOT.resolve("integration/testing/clients");
  private static final Pattern DEPENDENCY =
      Pattern.compile(
          "<dependency>\\s*<groupId>(.*?)</groupId>\\s*<artifactId>(.*?)</artifactId>"
              + "\\s*<version>(.*?)</version>");

  @ParameterizedTest
  @CsvSource({
    "go, go/greeting/main.go",
    "rust, rust/examples/greeting.rs",
    "python, python/greeting.py"
  })
  void clientExamplesEqualTestedPrograms(String language, String file) throws IOException {
    String program = Files.readString(PROGRAMS.resolve(file));
    List<Block> blocks =
        Manual.blocks(language).stream()
            .filter(
                block ->
                    !language.equals("python")
                        || block.page().startsWith("integration/docs/clients"))
            .toList();

    assertThat(blocks)
        .isNotEmpty()
        .allSatisfy(block -> assertThat(block.code()).as("%s", block).isEqualTo(program));
  }

  @Test
  void mavenCoordinatesMatchTheBuild() throws IOException {
    Path root = Manual.ROOT.resolve("pom.xml");
    String group = elements(root, "groupId").get(0);
    String version = elements(root, "version").get(0);
    Set<String> coordinates = new HashSet<>();
    for (String module : elements(root, "module")) {
      // The first artifact id is the parent's.
      String artifact = elements(Manual.ROOT.resolve(module + "/pom.xml"), "artifactId").get(1);
      coordinates.add(group + ":" + artifact + ":" + version);
    }

    assertThat(Manual.blocks("xml")).isNotEmpty();
    for (Block block : Manual.blocks("xml")) {
      assertThat(DEPENDENCY.matcher(block.code()).results().map(ClientExamplesTest::coordinates))
          .as("dependencies in %s", block)
          .isNotEmpty()
          .isSubsetOf(coordinates);
    }
  }

  private static String coordinates(MatchResult dependency) {
    return dependency.group(1) + ":" + dependency.group(2) + ":" + dependency.group(3);
  }

  private static List<String> elements(Path pom, String name) throws IOException {
    return Pattern.compile("<" + name + ">(.*?)</" + name + ">")
        .matcher(Files.readString(pom))
        .results()
        .map(element -> element.group(1))
        .toList();
  }
}
