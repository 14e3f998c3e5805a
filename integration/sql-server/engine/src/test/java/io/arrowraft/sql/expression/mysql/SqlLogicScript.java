package io.arrowraft.sql.expression.mysql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** The entries of a sqllogictest file that apply to MySQL. */
record SqlLogicScript(Path file, List<Entry> entries) {
  /**
   * A statement or a query. Labels are ignored, because each query also has its own result.
   *
   * @param header such as {@code statement ok} or {@code query IT rowsort}, split into words
   * @param expected the values of a query, one in each line, or their number and hash
   */
  record Entry(int line, List<String> header, String sql, List<String> expected) {
    boolean isQuery() {
      return header.get(0).equals("query");
    }

    boolean isOrdered() {
      return isQuery() && !sortsBy("rowsort") && !sortsBy("valuesort") && sql.contains("ORDER BY");
    }

    private boolean sortsBy(String mode) {
      return header.contains(mode);
    }

    /** Returns whether an outcome is the recorded one. */
    boolean accepts(ComparedOutcome outcome) {
      if (!isQuery()) {
        return outcome.failed() == header.get(1).equals("error");
      }
      String types = header.get(1);
      if (outcome.failed() || outcome.rows().stream().anyMatch(r -> r.size() != types.length())) {
        return false;
      }
      List<String[]> rows = new ArrayList<>();
      for (List<Object> row : outcome.rows()) {
        rows.add(
            IntStream.range(0, row.size())
                .mapToObj(i -> format(row.get(i), types.charAt(i)))
                .toArray(String[]::new));
      }
      if (sortsBy("rowsort")) {
        rows.sort(Arrays::compare);
      }
      List<String> values = new ArrayList<>();
      rows.forEach(row -> Collections.addAll(values, row));
      if (sortsBy("valuesort")) {
        Collections.sort(values);
      }
      return expected.equals(values) || expected.equals(List.of(hash(values)));
    }
  }

  private static String format(Object value, char type) {
    if (value instanceof BigDecimal number) {
      return switch (type) {
        case 'I' -> number.toBigInteger().toString();
        case 'R' -> number.setScale(3, RoundingMode.HALF_EVEN).toPlainString();
        default -> number.toPlainString();
      };
    }
    return value == null ? "NULL" : value.equals("") ? "(empty)" : value.toString();
  }

  private static String hash(List<String> values) {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      values.forEach(value -> md5.update((value + "\n").getBytes(ISO_8859_1)));
      return values.size() + " values hashing to " + HexFormat.of().formatHex(md5.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new AssertionError(missing);
    }
  }

  static SqlLogicScript read(Path file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (BufferedReader lines = Files.newBufferedReader(file, ISO_8859_1)) {
      List<String> block = new ArrayList<>();
      String line = "";
      for (int number = 1; line != null; number++) {
        line = lines.readLine();
        if (line != null && !line.isBlank()) {
          if (!line.startsWith("#")) {
            block.add(line);
          }
        } else if (add(block, number - block.size(), entries)) {
          block.clear();
        } else {
          break;
        }
      }
    }
    return new SqlLogicScript(file, entries);
  }

  /** Adds the entry of a block of lines, if it applies. Returns false if the script halts. */
  private static boolean add(List<String> block, int line, List<Entry> entries) {
    for (int i = 0; i < block.size(); i++) {
      List<String> words = List.of(block.get(i).split(" ", -1));
      String command = words.get(0);
      if (command.equals("halt")) {
        return false;
      } else if (command.equals("statement") || command.equals("query")) {
        int end = block.contains("----") ? block.indexOf("----") : block.size();
        String sql = String.join("\n", block.subList(i + 1, end));
        List<String> expected = block.subList(Math.min(end + 1, block.size()), block.size());
        entries.add(new Entry(line + i, words, sql, List.copyOf(expected)));
        break;
      } else if (command.equals(words.get(1).equals("mysql") ? "skipif" : "onlyif")) {
        break;
      }
    }
    return true;
  }

  /**
   * Returns a script with at most {@code count} of the queries. If statements follow queries, these
   * are the first ones, because later queries need all the statements before them.
   */
  SqlLogicScript sample(int count, Random random) {
    List<Integer> queries =
        new ArrayList<>(
            IntStream.range(0, entries.size())
                .filter(i -> entries.get(i).isQuery())
                .boxed()
                .toList());
    if (queries.size() <= count) {
      return this;
    } else if (queries.get(0) + queries.size() < entries.size()) {
      return new SqlLogicScript(file, entries.subList(0, queries.get(count)));
    }
    Collections.shuffle(queries, random);
    Set<Integer> chosen = Set.copyOf(queries.subList(0, count));
    return new SqlLogicScript(
        file,
        IntStream.range(0, entries.size())
            .filter(i -> chosen.contains(i) || !entries.get(i).isQuery())
            .mapToObj(entries::get)
            .toList());
  }
}
