package io.arrowraft.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and writes configuration files in TOML. */
public final class ConfigFile {
  private static final long FILE_BYTES_MAX = 1 << 20;
  private static final int COMMENT_WIDTH = 100;

  private ConfigFile() {}

  /**
   * Reads a file and validates each of its values.
   *
   * @return values in their text form, by key
   * @throws IllegalArgumentException with one line for each error, prefixed with the path
   */
  public static Map<String, String> read(SettingCatalog catalog, Path file) {
    try {
      // Reject pipes: the launcher reads the file first, so the server would find a pipe empty.
      if (Files.size(file) > FILE_BYTES_MAX || !Files.isRegularFile(file)) {
        throw new IllegalArgumentException("Expected a regular file of at most 1MiB.");
      }
      return parse(catalog, Files.readString(file));
    } catch (NoSuchFileException missing) {
      throw new IllegalArgumentException(
          "Configuration file %s does not exist. Check the path.".formatted(file), missing);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "Cannot read configuration file %s: %s".formatted(file, unreadable), unreadable);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          invalid.getMessage().lines().map(e -> file + ": " + e).collect(Collectors.joining("\n")),
          invalid);
    }
  }

  /** Parses TOML text like {@link #read}. */
  public static Map<String, String> parse(SettingCatalog catalog, String toml) {
    try {
      return SettingChange.read(catalog, new TomlMapper().readTree(toml)).set();
    } catch (JsonProcessingException malformed) {
      JsonLocation location = malformed.getLocation();
      throw new IllegalArgumentException(
          "Invalid TOML%s: %s. Strings, sizes and durations need quotes, as in capacity = \"1GiB\"."
              .formatted(
                  location == null ? "" : " near line " + location.getLineNr(),
                  malformed.getOriginalMessage()),
          malformed);
    }
  }

  /**
   * Returns a TOML document that consists of {@code comment} followed by the given settings. The
   * values are in their text form.
   */
  public static String format(String comment, Map<String, String> values) {
    StringBuilder toml = new StringBuilder(comment("#", comment));
    new TreeMap<>(values)
        .forEach((key, value) -> toml.append(key + " = " + TextNode.valueOf(value) + "\n"));
    return toml.toString();
  }

  /**
   * Returns a TOML template that documents every setting, with each value commented out.
   *
   * @param values supplies the values that are shown
   */
  public static String template(Configuration values, List<Setting<?>> settings) {
    StringBuilder toml = new StringBuilder();
    String section = "";
    for (Setting<?> setting : settings) {
      if (!setting.section().equals(section)) {
        section = setting.section();
        toml.append("\n[").append(section).append("]\n");
      }
      toml.append('\n').append(comment("##", setting.description()));
      toml.append(comment("##", facts(setting)));
      toml.append(
          "# " + setting.name() + " = " + literal(ConfigJson.value(values, setting)) + "\n");
    }
    return toml.toString();
  }

  private static String facts(Setting<?> setting) {
    return "Type: "
        + setting.typeName()
        + (setting.validValues().isEmpty() ? "." : ". Valid: " + setting.validValues() + ".")
        + setting.defaultRule().map(rule -> " Default: " + rule + ".").orElse("")
        + (setting.isOnline() ? " Can be changed online." : "");
  }

  /**
   * Formats a JSON value as a TOML literal. Only objects need conversion, because scalars and
   * arrays have the same syntax in both.
   */
  private static String literal(JsonNode value) {
    if (!value.isObject()) {
      return value.toString();
    }
    List<String> pairs = new ArrayList<>();
    value.properties().forEach(p -> pairs.add(TextNode.valueOf(p.getKey()) + " = " + p.getValue()));
    return "{" + String.join(", ", pairs) + "}";
  }

  /** Returns text as comment lines that start with {@code prefix}. */
  public static String comment(String prefix, String text) {
    StringBuilder lines = new StringBuilder();
    StringBuilder line = new StringBuilder(prefix);
    for (String word : text.split(" ")) {
      if (line.length() + 1 + word.length() > COMMENT_WIDTH) {
        lines.append(line).append('\n');
        line = new StringBuilder(prefix);
      }
      line.append(' ').append(word);
    }
    return lines.append(line).append('\n').toString();
  }
}
