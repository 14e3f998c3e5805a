package io.arrowraft.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The value of every setting of one server, with the source of each value.
 *
 * <p>Each value is validated when it is added. Constraints that involve several settings are
 * checked by {@link #validate}, after all sources have been added.
 */
public final class Configuration {
  private final SettingCatalog catalog;
  private final MachineResources machine;
  private final Map<SettingSource, Map<String, Object>> layers;

  /**
   * The effective value of each setting. The constructor fills the map completely, and it is never
   * iterated, so its order does not matter.
   */
  private final Map<Setting<?>, Object> effective = new HashMap<>();

  Configuration(
      SettingCatalog catalog,
      MachineResources machine,
      Map<SettingSource, Map<String, Object>> layers) {
    this.catalog = catalog;
    this.machine = machine;
    this.layers = layers;
    catalog.settings().forEach(this::get);
  }

  public SettingCatalog catalog() {
    return catalog;
  }

  /** Returns the machine's memory and processor count, from which defaults are derived. */
  public MachineResources machine() {
    return machine;
  }

  /** Returns the effective value of a setting. */
  @SuppressWarnings("unchecked") // Every stored value was produced by its own setting.
  public <T> T get(Setting<T> setting) {
    Object value = effective.get(setting);
    if (value == null) {
      requireDeclared(setting);
      SettingSource source = source(setting);
      value =
          source == SettingSource.DEFAULT
              ? setting.defaultValue(this)
              : layer(source).get(setting.key());
      effective.put(setting, value);
    }
    return (T) value;
  }

  /** Returns the effective value in its text form. */
  public <T> String text(Setting<T> setting) {
    return setting.format(get(setting));
  }

  /** Returns the source of the effective value. */
  public SettingSource source(Setting<?> setting) {
    SettingSource highest = SettingSource.DEFAULT;
    for (SettingSource source : SettingSource.values()) {
      if (layer(source).containsKey(setting.key())) {
        highest = source;
      }
    }
    return highest;
  }

  /**
   * Returns the values supplied by one source, in text form and keyed by setting key. Values
   * overridden by another source are included.
   */
  public SortedMap<String, String> values(SettingSource source) {
    SortedMap<String, String> texts = new TreeMap<>();
    layer(source).forEach((key, value) -> texts.put(key, format(catalog.require(key), value)));
    return texts;
  }

  /**
   * Returns a copy of this configuration with values added from a source.
   *
   * @param values the values in text form, keyed by setting key
   * @throws IllegalArgumentException with one line for each unknown key or invalid value
   */
  public Configuration with(SettingSource source, Map<String, String> values) {
    Map<String, Object> layer = new TreeMap<>(layer(source));
    List<String> errors = new ArrayList<>();
    for (Map.Entry<String, String> value : new TreeMap<>(values).entrySet()) {
      try {
        Setting<?> setting = catalog.require(value.getKey());
        requireSettable(source, setting);
        layer.put(setting.key(), setting.parse(value.getValue()));
      } catch (IllegalArgumentException invalid) {
        errors.add(invalid.getMessage());
      }
    }
    throwIfAny(errors);
    return withLayer(source, layer);
  }

  /** Adds one value from a source. */
  public <T> Configuration with(SettingSource source, Setting<T> setting, T value) {
    return with(source, Map.of(setting.key(), setting.format(value)));
  }

  /** Sets one value as a command-line option would. */
  public <T> Configuration with(Setting<T> setting, T value) {
    return with(SettingSource.COMMAND_LINE, setting, value);
  }

  /**
   * Adds a value without checking its range. Used for measured values, such as the actual heap
   * size, which may be outside the range that users can configure.
   */
  <T> Configuration withUnchecked(SettingSource source, Setting<T> setting, T value) {
    Map<String, Object> layer = new TreeMap<>(layer(source));
    layer.put(setting.key(), value);
    return withLayer(source, layer);
  }

  /** Removes the values that a source has given for some keys. */
  public Configuration without(SettingSource source, Collection<String> keys) {
    Map<String, Object> layer = new TreeMap<>(layer(source));
    layer.keySet().removeAll(keys);
    return withLayer(source, layer);
  }

  /**
   * Applies a change to a running server's settings, all or nothing, and validates the result.
   *
   * @throws IllegalArgumentException if any part of the change is invalid
   */
  public Configuration with(SettingChange change) {
    change.reset().forEach(key -> requireSettable(SettingSource.ONLINE, catalog.require(key)));
    return without(SettingSource.ONLINE, change.reset())
        .with(SettingSource.ONLINE, change.set())
        .validate();
  }

  /**
   * Checks the constraints that involve several settings.
   *
   * @return this configuration
   * @throws IllegalArgumentException with one line for each violated constraint
   */
  public Configuration validate() {
    throwIfAny(
        catalog.relations().stream().flatMap(each -> each.violation(this).stream()).toList());
    return this;
  }

  /** Returns the key, the value and its source, for error messages. */
  public String describe(Setting<?> setting) {
    SettingSource source = source(setting);
    String value = text(setting).isEmpty() ? "empty" : text(setting);
    return source == SettingSource.DEFAULT
        ? "%s (%s)".formatted(setting.key(), value)
        : "%s (%s, source: %s)".formatted(setting.key(), value, source.label());
  }

  private void requireDeclared(Setting<?> setting) {
    if (!catalog.require(setting.key()).equals(setting)) {
      throw new IllegalArgumentException(setting + " belongs to another kind of server.");
    }
  }

  private static void requireSettable(SettingSource source, Setting<?> setting) {
    if (source == SettingSource.ONLINE && !setting.isOnline()) {
      throw new IllegalArgumentException(
          "%s cannot be changed online. Set it in the configuration file and restart the server."
              .formatted(setting.key()));
    }
  }

  static void throwIfAny(List<String> errors) {
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", errors));
    }
  }

  private Map<String, Object> layer(SettingSource source) {
    return layers.getOrDefault(source, Map.of());
  }

  private Configuration withLayer(SettingSource source, Map<String, Object> layer) {
    if (source == SettingSource.DEFAULT) {
      throw new IllegalArgumentException("Defaults are declared and cannot be replaced.");
    }
    Map<SettingSource, Map<String, Object>> changed = new EnumMap<>(SettingSource.class);
    changed.putAll(layers);
    changed.put(source, layer);
    return new Configuration(catalog, machine, changed);
  }

  @SuppressWarnings("unchecked") // Every stored value was produced by its own setting.
  private static <T> String format(Setting<T> setting, Object value) {
    return setting.format((T) value);
  }
}
