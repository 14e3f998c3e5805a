package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the classes, patches and rules that the guides in {@code integration/docs} refer to
 * exist.
 */
class GuidesTest {
  private static final Path ROOT = SourceTree.root();
  private static final Path GUIDES = ROOT.resolve("integration/docs");
  private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]+[A-Z]\\w*|[A-Z][a-z]+)`");
  private static final Pattern PATCH = Pattern.compile("`(\\d\\d-[a-z-]+)`");
  private static final Pattern RULE = Pattern.compile("\\*\\*Rule (\\d+)\\.\\*\\*");

  @ParameterizedTest
  @ValueSource(strings = {"project/internals.md", "correctness.md"})
  void guideNamesOnlyClassesThatExist(String guide) throws IOException {
    Set<String> named = named(guide, CLASS);
    assertThat(named).hasSizeGreaterThan(20);

    named.removeAll(files(".java"));
    assertThat(named).as("classes that %s names but that do not exist", guide).isEmpty();
  }

  @Test
  void correctnessGuideListsExactlyTheMutationPatches() throws IOException {
    assertThat(named("correctness.md", PATCH)).isEqualTo(files(".patch"));
  }

  @Test
  void correctnessRulesAreNumberedWithoutGaps() throws IOException {
    Set<String> rules = named("correctness.md", RULE);

    assertThat(rules.stream().mapToInt(Integer::parseInt).max()).hasValue(rules.size());
  }

  @Test
  void indexLinksToEveryPageOfTheNavigation() throws IOException {
    Set<String> pages = named("../mkdocs.yml", Pattern.compile("- [^:]+: (?!index)(\\S+\\.md)"));

    assertThat(named("index.md", Pattern.compile("]\\(([^)#]+)"))).containsAll(pages);
    assertThat(pages).contains("sql/index.md");
  }

  @Test
  void everyModuleHasAReadme() throws IOException {
    Set<String> modules = named("../../pom.xml", Pattern.compile("<module>(.+)</module>"));

    assertThat(modules)
        .isNotEmpty()
        .allSatisfy(module -> assertThat(ROOT.resolve(module).resolve("README.md")).exists());
  }

  private static Set<String> named(String guide, Pattern what) throws IOException {
    return what.matcher(Files.readString(GUIDES.resolve(guide)))
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> files(String ending) throws IOException {
    try (Stream<Path> files =
        Files.find(
            ROOT,
            20,
            (file, attributes) ->
                file.toString().endsWith(ending)
                    && !ROOT.relativize(file).toString().contains("/target/"))) {
      return files
          .map(file -> file.getFileName().toString())
          .map(name -> name.substring(0, name.length() - ending.length()))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }
}
