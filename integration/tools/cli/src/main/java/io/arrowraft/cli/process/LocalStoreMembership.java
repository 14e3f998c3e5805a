package io.arrowraft.cli.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records how the stores of a local cluster differ from the set given to {@code up}: stores that
 * were added while it ran, and stores that were drained and must not be restarted. Persisted in the
 * data directory. Thread-safe.
 */
final class LocalStoreMembership {
  private static final String NAME = "stores.txt";
  private static final String GONE = "gone";

  private final Path file;

  /** Labels by store number, or {@link #GONE} for a removed store. */
  private final Map<Integer, String> known = new TreeMap<>();

  private LocalStoreMembership(Path file) {
    this.file = file;
  }

  static LocalStoreMembership open(Path data) throws IOException {
    LocalStoreMembership roster = new LocalStoreMembership(data.resolve(NAME));
    if (Files.exists(roster.file)) {
      for (String line : Files.readAllLines(roster.file)) {
        String[] words = line.split(" ", 2);
        roster.known.put(Integer.parseInt(words[0]), words.length > 1 ? words[1] : "");
      }
    }
    return roster;
  }

  /**
   * Returns the numbers of the stores to run when {@code up} is started with {@code count} stores.
   */
  synchronized List<Integer> numbers(int count) {
    List<Integer> numbers = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      if (!GONE.equals(known.get(number))) {
        numbers.add(number);
      }
    }
    known.forEach(
        (number, labels) -> {
          if (number > count && !labels.equals(GONE)) {
            numbers.add(number);
          }
        });
    return numbers;
  }

  /** Returns the labels of an added store, or {@code otherwise} for any other store. */
  synchronized String labels(int number, String otherwise) {
    return known.getOrDefault(number, otherwise);
  }

  /** Returns a store number that has never been used. */
  synchronized int next(int count) {
    return Math.max(count, known.keySet().stream().reduce(0, Math::max)) + 1;
  }

  synchronized void add(int number, String labels) throws IOException {
    known.put(number, labels);
    save();
  }

  synchronized void remove(int number) throws IOException {
    known.put(number, GONE);
    save();
  }

  private void save() throws IOException {
    List<String> lines = new ArrayList<>();
    known.forEach((number, labels) -> lines.add(number + " " + labels));
    Path next = file.resolveSibling(NAME + ".new");
    Files.write(next, lines);
    Files.move(
        next,
        file,
        java.nio.file.StandardCopyOption.REPLACE_EXISTING,
        java.nio.file.StandardCopyOption.ATOMIC_MOVE);
  }
}
