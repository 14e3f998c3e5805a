package io.arrowraft.table.evaluation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntUnaryOperator;

/**
 * Converts strings to lower and upper case by the default rules of Unicode 17. The mappings are
 * fixed, because those of {@link String} change with the Java version, and all writers of a table
 * must compute the same values.
 */
public final class LetterCase {
  private static final Properties DATA = load();
  private static final Map<Integer, String> LOWER = mappings("lower");
  private static final Map<Integer, String> UPPER = mappings("upper");
  private static final BitSet CASED = ranges(DATA.getProperty("cased"));
  private static final BitSet IGNORABLE = ranges(DATA.getProperty("case-ignorable"));

  /** MySQL 8.4 has the mappings of Unicode 9, which leave these characters unchanged. */
  private static final BitSet AFTER_UNICODE_9 =
      ranges(
          "19b 264 282 10d0-10ff 1c89-1c8a 1c90-1cbf 1d8e 2c2f 2c5f a794 a7b8-a7dc a7f5-a7f6 10570-105bc 10d50-10d85 16e40-16e7f 16ea0-16ed3");

  private LetterCase() {}

  /** Maps each character to one, as MySQL 8.4 does. */
  public static String simpleLower(String text) {
    return mapSimply(text, LOWER, Character::toLowerCase);
  }

  /** Maps each character to one, as MySQL 8.4 does. */
  public static String simpleUpper(String text) {
    return mapSimply(text, UPPER, Character::toUpperCase);
  }

  /** All Java versions agree on the mappings of Unicode 9. */
  private static String mapSimply(
      String text, Map<Integer, String> mappings, IntUnaryOperator simple) {
    int[] points =
        text.codePoints()
            .map(
                point ->
                    mappings.containsKey(point) && !AFTER_UNICODE_9.get(point)
                        ? simple.applyAsInt(point)
                        : point)
            .toArray();
    return new String(points, 0, points.length);
  }

  static String lower(String text) {
    return map(text, LOWER);
  }

  static String upper(String text) {
    return map(text, UPPER);
  }

  private static String map(String text, Map<Integer, String> mappings) {
    int[] points = text.codePoints().toArray();
    StringBuilder result = new StringBuilder(text.length());
    for (int i = 0; i < points.length; i++) {
      String mapped = mappings.get(points[i]);
      if (mapped == null) {
        result.appendCodePoint(points[i]);
      } else if (points[i] == 'Σ' && isLetterNext(points, i, -1) && !isLetterNext(points, i, 1)) {
        result.append('ς'); // at the end of a word
      } else {
        result.append(mapped);
      }
    }
    return result.toString();
  }

  private static boolean isLetterNext(int[] points, int from, int direction) {
    for (int i = from + direction; i >= 0 && i < points.length; i += direction) {
      if (!IGNORABLE.get(points[i])) {
        return CASED.get(points[i]);
      }
    }
    return false;
  }

  private static Properties load() {
    try (InputStream file = LetterCase.class.getResourceAsStream("letter-case.properties")) {
      Properties data = new Properties();
      data.load(file);
      return data;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Map<Integer, String> mappings(String name) {
    Map<Integer, String> mappings = new HashMap<>();
    for (String entry : DATA.getProperty(name).split(" ", -1)) {
      int[] from = numbers(entry.substring(0, entry.indexOf('>')));
      int[] to = numbers(entry.substring(entry.indexOf('>') + 1));
      int last = from.length > 1 ? from[1] : from[0];
      int step = from.length > 2 ? from[2] : 1;
      for (int point = from[0]; point <= last; point += step, to[0] += step) {
        mappings.put(point, new String(to, 0, to.length));
      }
    }
    return mappings;
  }

  private static BitSet ranges(String list) {
    BitSet points = new BitSet();
    for (String entry : list.split(" ", -1)) {
      int[] range = numbers(entry);
      points.set(range[0], range[range.length - 1] + 1);
    }
    return points;
  }

  private static int[] numbers(String text) {
    return Arrays.stream(text.split("[-/,]")).mapToInt(hex -> Integer.parseInt(hex, 16)).toArray();
  }
}
