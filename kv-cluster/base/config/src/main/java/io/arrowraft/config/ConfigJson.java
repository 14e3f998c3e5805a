package io.arrowraft.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Renders a configuration as JSON for the HTTP APIs. */
public final class ConfigJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private ConfigJson() {}

  /**
   * Returns the effective values in TiKV's JSON layout, with one nested object for each section.
   */
  public static ObjectNode tree(Configuration values) {
    return tree(values.catalog(), setting -> value(values, setting));
  }

  /**
   * Returns a JSON tree with one nested object for each section, using {@code rendering} to produce
   * each setting's value.
   */
  public static ObjectNode tree(SettingCatalog catalog, Function<Setting<?>, JsonNode> rendering) {
    ObjectNode root = JSON.objectNode();
    for (Setting<?> setting : catalog.settings()) {
      ObjectNode section = root;
      if (!setting.section().isEmpty()) {
        for (String part : setting.section().split("\\.")) {
          section = section.withObjectProperty(part);
        }
      }
      section.set(setting.name(), rendering.apply(setting));
    }
    return root;
  }

  /** Returns one effective value; sizes and durations are strings with a unit. */
  public static JsonNode value(Configuration values, Setting<?> setting) {
    Object value = values.get(setting);
    if (value instanceof Integer integer) {
      return JSON.numberNode(integer);
    } else if (value instanceof Double number) {
      return JSON.numberNode(number);
    } else if (value instanceof Boolean flag) {
      return JSON.booleanNode(flag);
    } else if (value instanceof List<?> list) {
      ArrayNode array = JSON.arrayNode();
      list.forEach(element -> array.add(element.toString()));
      return array;
    } else if (value instanceof Map<?, ?> map) {
      ObjectNode object = JSON.objectNode();
      map.forEach((key, element) -> object.put(key.toString(), element.toString()));
      return object;
    }
    return JSON.textNode(values.text(setting));
  }

  /** Returns one object for each setting, with its value, its source and its declaration. */
  public static ArrayNode details(Configuration values) {
    ArrayNode all = JSON.arrayNode();
    for (Setting<?> setting : values.catalog().settings()) {
      all.addObject()
          .put("key", setting.key())
          .put("value", values.text(setting))
          .put("source", values.source(setting).label())
          .put("default", defaultText(values, setting))
          .put("online", setting.isOnline())
          .put("type", setting.typeName())
          .put("valid", setting.validValues())
          .put("description", setting.description());
    }
    return all;
  }

  private static <T> String defaultText(Configuration values, Setting<T> setting) {
    return setting.format(setting.defaultValue(values));
  }
}
