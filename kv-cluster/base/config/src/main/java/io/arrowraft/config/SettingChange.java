package io.arrowraft.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Values to set and keys to reset, read from a TOML file or a JSON request.
 *
 * @param set values in their text form, by key
 * @param reset keys whose online value is to be removed
 */
public record SettingChange(Map<String, String> set, Set<String> reset) {

  public SettingChange {
    set = Collections.unmodifiableMap(new TreeMap<>(set));
    reset = Collections.unmodifiableSet(new TreeSet<>(reset));
  }

  /** Sets one value. */
  public static SettingChange of(Setting<?> setting, String value) {
    return new SettingChange(Map.of(setting.key(), value), Set.of());
  }

  /**
   * Reads an object with nested or dotted keys. A {@code null} value resets its setting.
   *
   * @throws IllegalArgumentException with one line for each unknown key or invalid value
   */
  public static SettingChange read(SettingCatalog catalog, JsonNode object) {
    Reader reader = new Reader(catalog);
    reader.readSection("", object);
    Configuration.throwIfAny(reader.errors);
    return new SettingChange(reader.set, reader.reset);
  }

  public boolean isEmpty() {
    return set.isEmpty() && reset.isEmpty();
  }

  private static final class Reader {
    private final SettingCatalog catalog;
    private final Map<String, String> set = new TreeMap<>();
    private final Set<String> reset = new TreeSet<>();
    private final List<String> errors = new ArrayList<>();

    Reader(SettingCatalog catalog) {
      this.catalog = catalog;
    }

    void readSection(String prefix, JsonNode section) {
      for (Map.Entry<String, JsonNode> entry : section.properties()) {
        try {
          read(prefix + entry.getKey(), entry.getValue());
        } catch (IllegalArgumentException invalid) {
          errors.add(invalid.getMessage());
        }
      }
    }

    private void read(String key, JsonNode value) {
      if (value.isObject() && catalog.find(key).isEmpty()) {
        if (value.isEmpty() && !catalog.hasSection(key)) {
          throw catalog.unknown(key);
        }
        readSection(key + ".", value);
        return;
      }
      Setting<?> setting = catalog.require(key);
      if (set.containsKey(key) || reset.contains(key)) {
        throw new IllegalArgumentException(key + " is given twice. Remove one of the values.");
      }
      if (value.isNull()) {
        reset.add(key);
      } else {
        String text = text(setting, value);
        setting.parse(text);
        set.put(key, text);
      }
    }

    private static String text(Setting<?> setting, JsonNode value) {
      SettingType<?> type = setting.type();
      List<String> parts = new ArrayList<>();
      if (value.isArray() && type.equals(SettingType.LIST)) {
        value.forEach(element -> parts.add(element(setting, element)));
      } else if (value.isObject() && type.equals(SettingType.LABELS)) {
        value
            .properties()
            .forEach(p -> parts.add(p.getKey() + "=" + element(setting, p.getValue())));
      } else if (value.isTextual() || (value.isValueNode() && !isTextual(type))) {
        parts.add(value.asText());
      } else {
        throw setting.invalid(value.toString(), type.syntax());
      }
      return String.join(",", parts);
    }

    private static boolean isTextual(SettingType<?> type) {
      return type.equals(SettingType.STRING) || type.equals(SettingType.LIST);
    }

    private static String element(Setting<?> setting, JsonNode element) {
      if (!element.isTextual() || element.asText().contains(",")) {
        throw setting.invalid(element.toString(), "strings that contain no comma");
      }
      return element.asText();
    }
  }
}
