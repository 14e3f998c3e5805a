package io.arrowraft.pd.settings;

import com.fasterxml.jackson.databind.node.TextNode;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.Relation;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingChange;
import io.arrowraft.config.SettingSource;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.SettingsState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores online changes of settings in the replicated state, as {@code config/KEY}. Earlier
 * versions stored the name without its section; such records are still read.
 */
final class OnlineValues {
  private static final Logger LOG = LoggerFactory.getLogger(OnlineValues.class);
  static final String PREFIX = "config/";

  private OnlineValues() {}

  /**
   * Returns a single replicated command that applies the whole settings change.
   *
   * @throws IllegalArgumentException if the change is invalid
   */
  static PdCommand.ChangeSettings command(
      Configuration current, SettingsState stored, SettingChange change) {
    Configuration changed = current.with(change);
    Map<String, String> put = new TreeMap<>();
    for (String key : change.set().keySet()) {
      put.put(
          PREFIX + key, TextNode.valueOf(changed.text(changed.catalog().require(key))).toString());
    }
    List<String> removed = new ArrayList<>();
    change.reset().forEach(key -> removed.add(PREFIX + key));
    for (String name : stored.under(PREFIX).keySet()) {
      String key = keyOf(name);
      if (!name.equals(PREFIX + key)
          && (put.containsKey(PREFIX + key) || change.reset().contains(key))) {
        removed.add(name);
      }
    }
    return new PdCommand.ChangeSettings(put, removed);
  }

  /**
   * Returns the member's own settings overlaid with the replicated online values. Invalid values
   * are skipped instead of causing a failure, because a member cannot reject the replicated state.
   */
  static Configuration addTo(Configuration own, SettingsState stored) {
    Configuration values = own;
    for (Map.Entry<String, String> record : stored.under(PREFIX).entrySet()) {
      String key = keyOf(record.getKey());
      try {
        values =
            values.with(
                SettingSource.ONLINE, Map.of(key, RuleJson.parse(record.getValue()).asText()));
      } catch (IllegalArgumentException unusable) {
        LOG.atWarn()
            .addKeyValue("reason", unusable.getMessage())
            .log("Ignoring an invalid stored setting");
      }
    }
    for (Relation relation : own.catalog().relations()) {
      values = satisfy(relation, values);
    }
    return values;
  }

  /**
   * Resolves a conflict between the stored values and the member's configuration file, or between
   * two concurrent changes. Drops the conflicting values one source at a time, starting with the
   * source of the lowest precedence.
   */
  private static Configuration satisfy(Relation relation, Configuration configured) {
    Configuration values = configured;
    List<String> keys = relation.settings().stream().map(Setting::key).toList();
    for (SettingSource source : SettingSource.values()) {
      Optional<String> violation = relation.violation(values);
      if (violation.isPresent() && keys.stream().anyMatch(values.values(source)::containsKey)) {
        LOG.atWarn()
            .addKeyValue("source", source.label())
            .addKeyValue("reason", violation.get())
            .log("Ignoring conflicting settings");
        values = values.without(source, keys);
      }
    }
    return values;
  }

  private static String keyOf(String name) {
    return PdSettings.CATALOG.qualify(name.substring(PREFIX.length()));
  }
}
