package io.arrowraft.sql.recorded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file of statements and their results on MySQL. The statements run in order, in a new database.
 */
record Recording(Path file, List<Entry> entries) {
  /** The source directory is read, and not the class path, because recording rewrites the files. */
  private static final Path ROOT = Path.of("src", "test", "resources", "recorded");

  /** Restricts a run to the files whose name contains this property, such as {@code joins}. */
  private static final String SELECTED_NAME = System.getProperty("recorded.only", "");

  static List<Recording> readAll() throws IOException {
    return readDirectory("");
  }

  static List<Recording> readDirectory(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
      return files
          .filter(file -> file.toString().endsWith(".txt"))
          .sorted()
          .map(Recording::read)
          .filter(recording -> recording.name().contains(SELECTED_NAME))
          .toList();
    }
  }

  private static Recording read(Path file) {
    try {
      Stream<String> paragraphs =
          Stream.of(Files.readString(file).strip().split("(\r?\n){2,}", -1));
      return new Recording(
          file, paragraphs.map(text -> Entry.parse(text.lines().toList())).toList());
    } catch (IOException | IllegalArgumentException failure) {
      throw new IllegalStateException("Cannot read the recording " + file, failure);
    }
  }

  /** Returns a name such as {@code queries/joins.txt}. */
  String name() {
    return ROOT.relativize(file).toString();
  }

  Recording included(Entry.Include include) {
    return read(file.resolveSibling(include.file()));
  }

  String text() {
    return entries.stream()
        .map(entry -> String.join("\n", entry.lines()))
        .collect(Collectors.joining("\n\n", "", "\n"));
  }
}
