package io.arrowraft.table.variant;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path to a value within a variant, in the syntax of Spark's {@code variant_get}: {@code $}
 * followed by {@code .name}, {@code ['name']}, {@code ["name"]} and {@code [index]} steps. Paths
 * with the same steps are equal, however they are written.
 */
public final class VariantPath {
  /** The maximum length of a path, in characters. */
  public static final int LENGTH_MAX = 4096;

  private static final Pattern STEP =
      Pattern.compile("\\.([^.\\[]+)|\\['([^']*)']|\\[\"([^\"]*)\"]|\\[([0-9]{1,9})]");

  /** For each step, a field name in UTF-8, or null if the step selects an array element. */
  private final byte[][] names;

  private final int[] indexes;
  private final String text;

  private VariantPath(List<byte[]> names, List<Integer> indexes, String text) {
    this.names = names.toArray(byte[][]::new);
    this.indexes = indexes.stream().mapToInt(Integer::intValue).toArray();
    this.text = text;
  }

  /** Parses a path. Throws {@link VariantException} if it is invalid. */
  public static VariantPath parse(String path) {
    if (path.length() > LENGTH_MAX) {
      throw new VariantException(
          "A variant path can have at most %d characters, but has %d."
              .formatted(LENGTH_MAX, path.length()));
    }
    if (!path.startsWith("$")) {
      throw invalid(path);
    }
    List<byte[]> names = new ArrayList<>();
    List<Integer> indexes = new ArrayList<>();
    StringBuilder text = new StringBuilder("$");
    Matcher step = STEP.matcher(path);
    for (int at = 1; at < path.length(); at = step.end()) {
      if (!step.region(at, path.length()).lookingAt()) {
        throw invalid(path);
      }
      if (step.group(4) != null) {
        int index = Integer.parseInt(step.group(4));
        names.add(null);
        indexes.add(index);
        text.append('[').append(index).append(']');
      } else {
        String name = step.group(step.group(1) != null ? 1 : step.group(2) != null ? 2 : 3);
        names.add(name.getBytes(StandardCharsets.UTF_8));
        indexes.add(0);
        text.append(shortest(name));
      }
    }
    return new VariantPath(names, indexes, text.toString());
  }

  private static String shortest(String name) {
    if (!name.isEmpty() && !name.contains(".") && !name.contains("[")) {
      return "." + name;
    }
    return name.contains("'") ? "[\"" + name + "\"]" : "['" + name + "']";
  }

  private static VariantException invalid(String path) {
    return new VariantException(
        "Invalid variant path '" + path + "'. Write a path such as $.items[0]['unit price'].");
  }

  /**
   * Follows the path from the value at a position, without allocating.
   *
   * @return the position of the value found, or {@link VariantReader#MISSING}
   */
  public int find(VariantReader reader, int from) {
    int at = from;
    for (int i = 0; i < names.length && at != VariantReader.MISSING; i++) {
      at = names[i] == null ? reader.element(at, indexes[i]) : reader.field(at, names[i]);
    }
    return at;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VariantPath that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** Returns the shortest text that {@link #parse} converts to this path. */
  @Override
  public String toString() {
    return text;
  }
}
