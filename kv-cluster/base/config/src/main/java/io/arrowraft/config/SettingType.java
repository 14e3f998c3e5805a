package io.arrowraft.config;

import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The type of a setting's values, with their text form.
 *
 * @param name shown in the template and over HTTP
 * @param syntax describes valid input, for error messages
 * @param parser returns empty for invalid input
 * @param order empty for a type that cannot have a range
 */
record SettingType<T>(
    String name,
    String syntax,
    Function<String, Optional<T>> parser,
    Function<T, String> formatter,
    Optional<Comparator<T>> order) {

  static final SettingType<Long> SIZE =
      ordered(
          "size",
          "a size, such as 64KiB, 96MiB or 1.5GiB",
          Quantities::parseSize,
          Quantities::formatSize);

  static final SettingType<Duration> DURATION =
      ordered(
          "duration",
          "a duration, such as 500ms, 10s or 1h30m",
          Quantities::parseDuration,
          Durations::format);

  static final SettingType<Integer> INTEGER =
      ordered("integer", "a whole number, such as 8", SettingType::parseInteger, String::valueOf);

  static final SettingType<Double> NUMBER =
      ordered("number", "a number, such as 0.8", SettingType::parseNumber, String::valueOf);

  static final SettingType<Boolean> BOOLEAN =
      unordered("boolean", "true or false", SettingType::parseBoolean, String::valueOf);

  static final SettingType<String> STRING =
      unordered("string", "a string", Optional::of, Function.identity());

  static final SettingType<List<String>> LIST =
      unordered(
          "list",
          "a list of strings",
          text -> Optional.of(split(text)),
          list -> String.join(",", list));

  static final SettingType<Map<String, String>> LABELS =
      unordered(
          "labels",
          "key=value pairs with distinct keys, such as zone=a,host=h1",
          SettingType::parseLabels,
          labels ->
              labels.entrySet().stream()
                  .map(label -> label.getKey() + "=" + label.getValue())
                  .collect(Collectors.joining(",")));

  private static <T extends Comparable<T>> SettingType<T> ordered(
      String name, String syntax, Function<String, Optional<T>> parser, Function<T, String> text) {
    return new SettingType<>(name, syntax, parser, text, Optional.of(Comparator.naturalOrder()));
  }

  private static <T> SettingType<T> unordered(
      String name, String syntax, Function<String, Optional<T>> parser, Function<T, String> text) {
    return new SettingType<>(name, syntax, parser, text, Optional.empty());
  }

  private static Optional<Integer> parseInteger(String text) {
    if (!text.matches("-?\\d{1,18}")) {
      return Optional.empty();
    }
    // Clamp to the int range, so that the range check reports a number that is too large.
    long value = Long.parseLong(text);
    return Optional.of((int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, value)));
  }

  private static Optional<Double> parseNumber(String text) {
    return text.matches("-?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?")
        ? Optional.of(Double.parseDouble(text)).filter(Double::isFinite)
        : Optional.empty();
  }

  private static Optional<Boolean> parseBoolean(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true" -> Optional.of(true);
      case "false" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  private static List<String> split(String text) {
    return Arrays.stream(text.split(",")).map(String::strip).filter(s -> !s.isEmpty()).toList();
  }

  private static Optional<Map<String, String>> parseLabels(String text) {
    Map<String, String> labels = new TreeMap<>();
    for (String label : split(text)) {
      String[] parts = label.split("=", 2);
      if (!label.matches("[\\w.\\-/]+=[\\w.\\-/]+") || labels.put(parts[0], parts[1]) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(Collections.unmodifiableMap(labels));
  }
}
