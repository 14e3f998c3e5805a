package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction.Arguments;
import io.arrowraft.coprocessor.plan.function.RowFunction.Result;
import io.arrowraft.coprocessor.plan.function.RowFunction.Utf8Value;
import io.arrowraft.keys.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A Unicode case mapping that is sent with the plan. Mappings grow with each Unicode version, and
 * results must match the client's version.
 *
 * <p>The encoded form is a UTF-8 string of parts separated by U+0000. The first part lists the
 * boundaries of the ranges of cased letters, and the second the boundaries of the ranges of
 * case-ignorable characters. Each remaining part is a character followed by its mapping, such as
 * {@code ßSS}. The ranges implement Unicode's only context-sensitive rule: a sigma at the end of a
 * word becomes {@code ς}.
 */
public final class CaseTable {
  static final CaseTable EMPTY = new CaseTable(new String[] {"", ""});

  private static final String SEPARATOR = "\0";
  private static final int ENTRY_LENGTH_MAX = 8;

  /** Maximum encoded size. Tables for current Unicode versions are smaller than 20 KiB. */
  private static final int BYTES_MAX = 64 << 10;

  /** Estimated heap size of a map node with its boxed key and its string. */
  private static final long ENTRY_HEAP_BYTES = 128;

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

  /** Builds the encoded table by applying {@code mapping} to every character that may be cased. */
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

  /**
   * Returns the code points of the first two Unicode planes and the tags. The other planes contain
   * ideographs or are private-use or unassigned.
   */
  private static int[] candidates() {
    return IntStream.concat(IntStream.range(1, 0x20000), IntStream.range(0xE0000, 0xE1000))
        .filter(point -> point < Character.MIN_SURROGATE || point > Character.MAX_SURROGATE)
        .toArray();
  }

  /** Decodes a table, or returns empty if the bytes are malformed. */
  static Optional<CaseTable> decode(Bytes bytes) {
    if (bytes.length() > BYTES_MAX) {
      return Optional.empty();
    }
    String[] parts = new String(bytes.toByteArray(), StandardCharsets.UTF_8).split(SEPARATOR, -1);
    return parts.length >= 2
            && Arrays.stream(parts)
                .skip(2)
                .allMatch(entry -> !entry.isEmpty() && entry.length() <= ENTRY_LENGTH_MAX)
        ? Optional.of(new CaseTable(parts))
        : Optional.empty();
  }

  long heapBytes() {
    return ENTRY_HEAP_BYTES * changes.size()
        + (long) Integer.BYTES * (cased.length + ignorable.length);
  }

  /** Appends the mapped first argument to the result. */
  void map(Arguments arguments, Result result) {
    Utf8Value text = arguments.text(0);
    // Whether a letter precedes the current character matters only for a final sigma, so
    // afterLetter is computed lazily. It is valid up to the index contextEnd.
    int contextEnd = 0;
    boolean afterLetter = false;
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      int point = text.codePointAt(at);
      String change = changes.get(point);
      if (change == null) {
        result.appendCodePoint(point);
        continue;
      }
      if (point == 'Σ') {
        for (; contextEnd < at; contextEnd = text.afterCodePoint(contextEnd)) {
          int before = text.codePointAt(contextEnd);
          afterLetter = within(ignorable, before) ? afterLetter : within(cased, before);
        }
        if (afterLetter && !letterFollows(text, text.afterCodePoint(at), arguments)) {
          change = "ς";
        }
      }
      for (int i = 0; i < change.length(); i = change.offsetByCodePoints(i, 1)) {
        result.appendCodePoint(change.codePointAt(i));
      }
    }
  }

  private boolean letterFollows(Utf8Value text, int from, Arguments arguments) {
    for (int at = from; at < text.length(); at = text.afterCodePoint(at)) {
      arguments.charge(1);
      int point = text.codePointAt(at);
      if (!within(ignorable, point)) {
        return within(cased, point);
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
