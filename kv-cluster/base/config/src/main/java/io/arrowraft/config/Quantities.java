package io.arrowraft.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats sizes and durations in TiKV's syntax, such as 1.5GiB and 1h30m. */
public final class Quantities {
  private static final String NUMBER = "(\\d{1,19}(?:\\.\\d{1,9})?)\\s*";
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([KMGTP])(?:I?B)?|B)?");
  private static final Pattern DURATION_PART = Pattern.compile(NUMBER + "(ms|s|m|h|d)\\s*");
  private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

  private Quantities() {}

  /** Returns the size in bytes. As in TiKV, MB and MiB both mean 1024 * 1024 bytes. */
  public static Optional<Long> parseSize(String text) {
    Matcher size = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      return Optional.empty();
    }
    int shift = size.group(2) == null ? 0 : 10 * (1 + "KMGTP".indexOf(size.group(2)));
    return toLong(new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1L << shift)));
  }

  /** Formats a size with the largest unit that represents it exactly. */
  public static String formatSize(long bytes) {
    int unit = bytes == 0 ? 0 : Long.numberOfTrailingZeros(bytes) / 10;
    unit = Math.min(unit, SIZE_UNITS.size() - 1);
    return (bytes >> (10 * unit)) + SIZE_UNITS.get(unit);
  }

  /** Returns the duration, truncated to milliseconds. */
  static Optional<Duration> parseDuration(String text) {
    String parts = text.strip().toLowerCase(Locale.ROOT);
    Matcher part = DURATION_PART.matcher(parts);
    BigDecimal millis = BigDecimal.ZERO;
    int position = 0;
    do {
      if (!part.region(position, parts.length()).lookingAt()) {
        return Optional.empty();
      }
      long unit =
          switch (part.group(2)) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
          };
      millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      position = part.end();
    } while (position < parts.length());
    return toLong(millis).map(Duration::ofMillis);
  }

  private static Optional<Long> toLong(BigDecimal number) {
    return number.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
        ? Optional.empty()
        : Optional.of(number.longValue());
  }
}
