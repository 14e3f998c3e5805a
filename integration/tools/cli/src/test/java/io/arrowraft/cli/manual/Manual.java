package io.arrowraft.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives tests access to the pages of the manual, their examples and their generated parts. */
final class Manual {
  static final Path ROOT = SourceTree.root();
  static final Path DOCS = ROOT.resolve("integration/docs");

  private static final String UPDATE_PROPERTY = "manual.update";
  private static final Pattern FENCE = Pattern.compile("(?ms)^( *)```(\\w*)\\n(.*?)^\\1```$");

  /**
   * A fenced code block.
   *
   * @param page the page's path, relative to the repository
   * @param line the line of the opening fence, starting at 1
   */
  record Block(Path page, int line, String language, String code) {
    @Override
    public String toString() {
      return page + ":" + line;
    }
  }

  private Manual() {}

  /** Returns all pages that users read, relative to the repository. */
  static List<Path> pages() {
    try (Stream<Path> files = Files.walk(DOCS)) {
      return Stream.concat(
              Stream.of(Path.of("README.md"), Path.of("integration/dist/tarball/README.md")),
              files.filter(file -> file.toString().endsWith(".md")).map(ROOT::relativize).sorted())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the code blocks of one language on all pages, in reading order. */
  static List<Block> blocks(String language) {
    return pages().stream()
        .flatMap(page -> blocks(page).stream())
        .filter(block -> block.language().equals(language))
        .toList();
  }

  /** Returns the code blocks of a page, without the indentation of an enclosing list. */
  static List<Block> blocks(Path page) {
    String text = read(ROOT.resolve(page));
    return FENCE
        .matcher(text)
        .results()
        .map(
            fence ->
                new Block(
                    page,
                    (int) text.substring(0, fence.start()).lines().count() + 1,
                    fence.group(2),
                    fence.group(3).replaceAll("(?m)^" + fence.group(1), "")))
        .toList();
  }

  /**
   * Checks the generated part of a page, which is enclosed by the lines {@code <!-- BEGIN GENERATED
   * section -->} and {@code <!-- END GENERATED section -->}. With {@code -Dmanual.update}, rewrites
   * the part instead.
   *
   * @param page the page's path, relative to {@link #DOCS}
   */
  static void assertGenerated(String page, String section, String content) throws IOException {
    Path file = DOCS.resolve(page);
    String text = read(file);
    String begin = "<!-- BEGIN GENERATED " + section + " -->\n";
    String end = "<!-- END GENERATED " + section + " -->";
    assertThat(text).as("markers in %s", page).containsSubsequence(begin, end);
    int from = text.indexOf(begin) + begin.length();
    int to = text.indexOf(end, from);
    String expected = "\n" + content.strip() + "\n\n";
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(file, text.substring(0, from) + expected + text.substring(to));
    } else {
      assertThat(text.substring(from, to))
          .as("%s is stale; run this test with -D%s=true to regenerate it", page, UPDATE_PROPERTY)
          .isEqualTo(expected);
    }
  }

  /** Formats a Markdown table, escaping the pipes and line breaks in its cells. */
  static String table(List<String> header, List<List<String>> rows) {
    StringBuilder table = new StringBuilder(row(header));
    table.append("|---".repeat(header.size())).append("|\n");
    rows.forEach(cells -> table.append(row(cells)));
    return table.toString();
  }

  private static String row(List<String> cells) {
    List<String> escaped =
        cells.stream().map(cell -> cell.replace("|", "\\|").replace('\n', ' ')).toList();
    return "| " + String.join(" | ", escaped) + " |\n";
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
