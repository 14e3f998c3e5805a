package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.coprocessor.plan.function.Utf8;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * LIKE(text, pattern, escape) with a constant pattern and an escape character of ASCII. A mismatch
 * goes back to the last {@code %} only, so no pattern takes exponential time.
 */
public final class Like extends RowFunction {
  private static final int ANY_TEXT = 256;
  private static final int ANY_CHARACTER = 257;
  private static final int END = 258;

  /** Bytes and wildcards, then {@link #END}. */
  private final int[] pattern;

  public Like() {
    this(new int[] {END});
  }

  private Like(int[] pattern) {
    super("LIKE");
    this.pattern = pattern;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.BOOLEAN, Kind.STRING, Kind.STRING, Kind.STRING);
  }

  @Override
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return constants
        .get(2)
        .map(Like::bytesOf)
        .filter(escape -> escape.length == 1)
        .flatMap(escape -> constants.get(1).flatMap(text -> parse(bytesOf(text), escape[0])));
  }

  private static byte[] bytesOf(Object text) {
    return ((String) text).getBytes(StandardCharsets.UTF_8);
  }

  private static Optional<RowFunction> parse(byte[] text, byte escape) {
    IntStream.Builder parsed = IntStream.builder();
    boolean escaped = false;
    for (byte next : text) {
      if (escaped) {
        if (next != '%' && next != '_' && next != escape) {
          return Optional.empty();
        }
        parsed.add(next);
        escaped = false;
      } else if (next == escape) {
        escaped = true;
      } else {
        parsed.add(next == '%' ? ANY_TEXT : next == '_' ? ANY_CHARACTER : next);
      }
    }
    return escaped ? Optional.empty() : Optional.of(new Like(parsed.add(END).build().toArray()));
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set(matches(arguments.text(0).bytes()) ? 1L : 0L);
  }

  private boolean matches(byte[] text) {
    int at = 0;
    int next = 0;
    int retryAt = 0;
    int retryNext = -1;
    while (at < text.length) {
      if (pattern[next] == text[at]) {
        at++;
        next++;
      } else if (pattern[next] == ANY_CHARACTER) {
        at += Utf8.bytesOfCharacter(text[at]);
        next++;
      } else if (pattern[next] == ANY_TEXT) {
        retryNext = ++next;
        retryAt = at;
      } else if (retryNext >= 0) {
        retryAt += Utf8.bytesOfCharacter(text[retryAt]);
        at = retryAt;
        next = retryNext;
      } else {
        return false;
      }
    }
    while (pattern[next] == ANY_TEXT) {
      next++;
    }
    return pattern[next] == END;
  }
}
