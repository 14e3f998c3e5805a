package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.keys.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Mapping of characters to one case, which a plan carries along: it grows with each version of
 * Unicode, and the client's version counts.
 *
 * <p>As bytes it is UTF-8 with U+0000 between its parts: the characters at which runs of cased
 * letters begin and end, the same for those that case ignores, then for each character that changes
 * itself and what it becomes ({@code ßSS}). The runs serve Unicode's one rule of context: a sigma
 * at the end of a word is {@code ς}.
 */
public final class CaseTable {
  static final CaseTable EMPTY = new CaseTable(new String[] {"", ""});

  private static final String SEPARATOR = "\0";
  private static final int ENTRY_LENGTH_MAX = 8;

  private final int[] cased;
  private final int[] ignorable;
  private final Map<Integer, String> changes = new HashMap<>();

  private CaseTable(String[] parts) {
    cased = parts[0].codePoints().toArray();
    ignorable = parts[1].codePoints().toArray();
    for (int i = 2; i < parts.length; i++) {
      changes.put(parts[i].codePointAt(0), parts[i].substring(parts[i].offsetByCodePoints(0, 1)));
    }
  }

  /** The table of a mapping, found by asking it about every character that may have a case. */
  public static Bytes encode(UnaryOperator<String> mapping) {
    StringBuilder cased = new StringBuilder();
    StringBuilder ignorable = new StringBuilder();
    StringBuilder changes = new StringBuilder();
    boolean hasContext = mapping.apply("aΣ").endsWith("ς");
    boolean wasCased = false;
    boolean wasIgnorable = false;
    for (int point : candidates()) {
      String character = Character.toString(point);
      String mapped = mapping.apply(character);
      if (!mapped.equals(character)) {
        changes.append(SEPARATOR).append(character).append(mapped);
      }
      boolean continuesWord = hasContext && mapping.apply("a" + character + "Σ").endsWith("ς");
      boolean isCased = continuesWord && mapping.apply(character + "Σ").endsWith("ς");
      boolean isIgnorable = continuesWord && !isCased;
      cased.append(isCased == wasCased ? "" : character);
      ignorable.append(isIgnorable == wasIgnorable ? "" : character);
      wasCased = isCased;
      wasIgnorable = isIgnorable;
    }
    return Bytes.wrap((cased + SEPARATOR + ignorable + changes).getBytes(StandardCharsets.UTF_8));
  }

  /** The first two planes and the tags; the others hold ideographs, or are private or empty. */
  private static int[] candidates() {
    return IntStream.concat(IntStream.range(1, 0x20000), IntStream.range(0xE0000, 0xE1000))
        .filter(point -> point < Character.MIN_SURROGATE || point > Character.MAX_SURROGATE)
        .toArray();
  }

  /** Empty if the bytes are no table. */
  static Optional<CaseTable> decode(Bytes bytes) {
    String[] parts = new String(bytes.toByteArray(), StandardCharsets.UTF_8).split(SEPARATOR, -1);
    return parts.length >= 2
            && Arrays.stream(parts)
                .skip(2)
                .allMatch(entry -> !entry.isEmpty() && entry.length() <= ENTRY_LENGTH_MAX)
        ? Optional.of(new CaseTable(parts))
        : Optional.empty();
  }

  String map(String text) {
    int[] points = text.codePoints().toArray();
    StringBuilder mapped = new StringBuilder(text.length());
    for (int i = 0; i < points.length; i++) {
      String change = changes.get(points[i]);
      if (change == null) {
        mapped.appendCodePoint(points[i]);
      } else if (points[i] == 'Σ'
          && bordersOnLetter(points, i, -1)
          && !bordersOnLetter(points, i, 1)) {
        mapped.append('ς');
      } else {
        mapped.append(change);
      }
    }
    return mapped.toString();
  }

  private boolean bordersOnLetter(int[] points, int from, int step) {
    for (int i = from + step; i >= 0 && i < points.length; i += step) {
      if (!within(ignorable, points[i])) {
        return within(cased, points[i]);
      }
    }
    return false;
  }

  private static boolean within(int[] runs, int point) {
    int found = Arrays.binarySearch(runs, point);
    int bordersPassed = found >= 0 ? found + 1 : -found - 1;
    return bordersPassed % 2 == 1;
  }
}
