package io.arrowraft.spark.planner.options;

import java.util.List;

/** The values that a {@link ConnectorOption} accepts. */
public sealed interface OptionType {
  OptionType TEXT = new Text();
  OptionType FLAG = new Flag();

  static OptionType range(long min, long max) {
    return new Range(min, max);
  }

  static OptionType atLeast(long min) {
    return new Range(min, Long.MAX_VALUE);
  }

  static OptionType oneOf(String... values) {
    return new Choice(List.of(values));
  }

  /** Any string. */
  record Text() implements OptionType {}

  /** {@code true} or {@code false}, ignoring case. */
  record Flag() implements OptionType {}

  /** An integer from {@code min} to {@code max}, inclusive. */
  record Range(long min, long max) implements OptionType {}

  /** One of several lower-case words, ignoring case. */
  record Choice(List<String> values) implements OptionType {}
}
