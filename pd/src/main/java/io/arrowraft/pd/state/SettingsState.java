package io.arrowraft.pd.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The part of the replicated state that holds named values set by administrators. */
public final class SettingsState {
  private final TreeMap<String, String> values = new TreeMap<>();
  private long revision;

  SettingsState() {}

  void load(String name, String value) {
    values.put(name, value);
    revision++;
  }

  void replaceWith(SettingsState other) {
    values.clear();
    values.putAll(other.values);
    revision++;
  }

  Applied change(PdCommand.ChangeSettings change) {
    List<StateWrite> writes = new ArrayList<>();
    for (String name : change.removed()) {
      if (values.remove(name) != null) {
        writes.add(StateRecords.deleteSetting(name));
      }
    }
    change
        .put()
        .forEach(
            (name, value) -> {
              values.put(name, value);
              writes.add(StateRecords.put(name, value));
            });
    if (change.put().isEmpty()
        || !change.put().keySet().stream().allMatch(name -> name.startsWith(StateCopies.HISTORY))) {
      revision++;
    }
    return new Applied(new PdResult.Done(), writes);
  }

  /** Returns all values, ordered by name. */
  public Map<String, String> all() {
    return Collections.unmodifiableMap(values);
  }

  /** Returns the values whose names start with {@code prefix}. */
  public SortedMap<String, String> under(String prefix) {
    return Collections.unmodifiableSortedMap(
        values.subMap(prefix, true, prefix + Character.MAX_VALUE, true));
  }

  public Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /**
   * Returns a counter that increases with every change except those of the history, for
   * invalidating derived values. It is meaningful only within this process.
   */
  public long revision() {
    return revision;
  }
}
