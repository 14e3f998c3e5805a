package io.arrowraft.config;

import io.arrowraft.runtime.files.LocalFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The declaration of one setting. Declare it as a public constant of a class that a {@link
 * SettingCatalog} lists, and read it with {@link Configuration#get}:
 *
 * <pre>{@code
 * public static final Setting<Long> REGION_SPLIT_SIZE =
 *     Setting.size("coprocessor.region-split-size", "96MiB")
 *         .range("1KiB", "1TiB")
 *         .online()
 *         .description("Target size of a region.");
 * }</pre>
 *
 * <p>Sizes, durations and numbers are never negative, and always have an upper limit that keeps
 * arithmetic on them from overflowing.
 *
 * @param <T> the type of its values
 */
public final class Setting<T> {
  private final String key;
  private final SettingType<T> type;
  private final String defaultRule;
  private final Function<Configuration, T> defaultValue;
  private final Predicate<T> valid;
  private final String validValues;
  private final String unit;
  private final boolean online;
  private final String description;

  private Setting(Builder<T> builder, String description) {
    this.key = builder.key;
    this.type = builder.type;
    this.defaultRule = builder.defaultRule;
    this.defaultValue = builder.defaultValue;
    this.valid = builder.valid;
    this.validValues = builder.validValues;
    this.unit = builder.unit;
    this.online = builder.online;
    this.description = description;
  }

  /** Declares a size setting, with a default such as {@code "96MiB"}. */
  public static Builder<Long> size(String key, String byDefault) {
    return size(key, Quantities.parseSize(byDefault).orElseThrow());
  }

  /** Declares a size setting, with a default in bytes. */
  public static Builder<Long> size(String key, long byDefault) {
    return size(key, "", settings -> byDefault);
  }

  /**
   * A size in bytes whose default is derived from other settings or the machine.
   *
   * @param rule describes the default to users
   */
  public static Builder<Long> size(
      String key, String rule, Function<Configuration, Long> byDefault) {
    return new Builder<>(key, SettingType.SIZE, rule, byDefault).range("0B", "1024PiB");
  }

  /** Declares a duration setting, with a default such as {@code "10s"}. */
  public static Builder<Duration> duration(String key, String byDefault) {
    return duration(key, Quantities.parseDuration(byDefault).orElseThrow());
  }

  public static Builder<Duration> duration(String key, Duration byDefault) {
    return new Builder<>(key, SettingType.DURATION, "", settings -> byDefault)
        .range("0s", "876000h");
  }

  public static Builder<Integer> integer(String key, int byDefault) {
    return integer(key, "", settings -> byDefault);
  }

  /**
   * An integer whose default is derived from other settings or the machine.
   *
   * @param rule describes the default to users
   */
  public static Builder<Integer> integer(
      String key, String rule, Function<Configuration, Integer> byDefault) {
    return new Builder<>(key, SettingType.INTEGER, rule, byDefault).range(0, 1_000_000_000);
  }

  public static Builder<Double> number(String key, double byDefault) {
    return new Builder<>(key, SettingType.NUMBER, "", settings -> byDefault)
        .range(0, 1_000_000_000);
  }

  public static Builder<Boolean> flag(String key, boolean byDefault) {
    return new Builder<>(key, SettingType.BOOLEAN, "", settings -> byDefault);
  }

  public static Builder<String> string(String key, String byDefault) {
    return new Builder<>(key, SettingType.STRING, "", settings -> byDefault);
  }

  /** A list of strings. Outside TOML and JSON, commas separate the elements. */
  public static Builder<List<String>> list(String key, String... byDefault) {
    return new Builder<>(key, SettingType.LIST, "", settings -> List.of(byDefault));
  }

  /**
   * Declares a setting of key-value pairs, empty by default. It is written as a table in TOML, as
   * an object in JSON, and as {@code a=1,b=2} elsewhere.
   */
  public static Builder<Map<String, String>> labels(String key) {
    return new Builder<>(key, SettingType.LABELS, "", settings -> Map.of());
  }

  /** Declares a local directory, without a default. */
  public static Builder<String> directory(String key) {
    return string(key, "")
        .matching("a local path, not a URL", text -> !LocalFiles.looksLikeUrl(Path.of(text)));
  }

  /** The dotted name, such as {@code storage.block-cache.capacity}. */
  public String key() {
    return key;
  }

  /** The part of the key before the last dot; empty for a top-level setting. */
  public String section() {
    return key.substring(0, Math.max(0, key.lastIndexOf('.')));
  }

  /** The part of the key after the last dot. */
  public String name() {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  public String description() {
    return description;
  }

  /** Returns whether this setting can be changed while the server is running. */
  public boolean isOnline() {
    return online;
  }

  /** Returns a description of how the default is derived, or empty if the default is a constant. */
  public Optional<String> defaultRule() {
    return Optional.of(defaultRule).filter(rule -> !rule.isEmpty());
  }

  /** Returns the type name for display, followed by the unit if one is declared. */
  public String typeName() {
    return unit.isEmpty() ? type.name() : type.name() + " (" + unit + ")";
  }

  /** Describes the valid values; empty if all values of the type are valid. */
  public String validValues() {
    return validValues;
  }

  /** Returns the text form of a value, which {@link #parse} accepts. */
  public String format(T value) {
    return type.formatter().apply(value);
  }

  /**
   * Parses and validates a value.
   *
   * @throws IllegalArgumentException naming the key, the value and the valid values
   */
  public T parse(String text) {
    T value = type.parser().apply(text.strip()).orElseThrow(() -> invalid(text, type.syntax()));
    if (!valid.test(value)) {
      throw invalid(text, validValues);
    }
    return value;
  }

  IllegalArgumentException invalid(String text, String expected) {
    return new IllegalArgumentException(
        "Invalid value '%s' for %s: expected %s.".formatted(text, key, expected));
  }

  SettingType<T> type() {
    return type;
  }

  T defaultValue(Configuration settings) {
    return defaultValue.apply(settings);
  }

  @Override
  public String toString() {
    return key;
  }

  /** Collects the optional parts of a declaration; {@link #description} completes it. */
  public static final class Builder<T> {
    private final String key;
    private final SettingType<T> type;
    private final String defaultRule;
    private final Function<Configuration, T> defaultValue;
    private Predicate<T> valid = value -> true;
    private String validValues = "";
    private String unit = "";
    private boolean online;

    private Builder(
        String key, SettingType<T> type, String rule, Function<Configuration, T> defaultValue) {
      this.key = key;
      this.type = type;
      this.defaultRule = rule;
      this.defaultValue = defaultValue;
    }

    /**
     * Sets the inclusive minimum and maximum, written as values of this setting, such as {@code
     * "1KiB"}.
     */
    public Builder<T> range(String min, String max) {
      Comparator<T> order = type.order().orElseThrow();
      T lowest = type.parser().apply(min).orElseThrow();
      T highest = type.parser().apply(max).orElseThrow();
      return matching(
          min + " to " + max,
          value -> order.compare(value, lowest) >= 0 && order.compare(value, highest) <= 0);
    }

    /** Sets the inclusive minimum and maximum of a numeric setting. */
    public Builder<T> range(long min, long max) {
      return range(Long.toString(min), Long.toString(max));
    }

    /** Restricts the setting to these values. */
    public Builder<T> oneOf(String... values) {
      List<String> allowed = List.of(values);
      return matching(
          "one of " + String.join(", ", values),
          value -> allowed.contains(type.formatter().apply(value)));
    }

    /**
     * Restricts the setting to values that satisfy {@code test}, replacing any range.
     *
     * @param expected describes the valid values; it follows the word "expected" in error messages
     */
    public Builder<T> matching(String expected, Predicate<T> test) {
      valid = test;
      validValues = expected;
      return this;
    }

    /** Sets the display unit of a numeric setting, such as {@code threads}. */
    public Builder<T> unit(String name) {
      unit = name;
      return this;
    }

    /** Declares that a running server applies changes of this setting. */
    public Builder<T> online() {
      online = true;
      return this;
    }

    /** Sets the description, in full sentences written for operators, and builds the setting. */
    public Setting<T> description(String text) {
      return new Setting<>(this, text);
    }
  }
}
