package io.arrowraft.config;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All settings of one kind of server, and the constraints between them. */
public final class SettingCatalog {
  private static final int SUGGESTIONS_MAX = 3;

  /**
   * The maximum length of an unknown key for which similar keys are suggested. The edit distance
   * computation takes quadratic time.
   */
  private static final int KEY_LENGTH_MAX = 128;

  private final String role;
  private final Map<String, Setting<?>> byKey = new TreeMap<>();
  private final List<Setting<?>> settings;
  private final List<Relation> relations;

  private SettingCatalog(String role, Collection<Setting<?>> settings, List<Relation> relations) {
    this.role = role;
    for (Setting<?> setting : settings) {
      if (byKey.put(setting.key(), setting) != null) {
        throw new IllegalStateException(setting.key() + " is declared twice.");
      }
    }
    this.settings =
        settings.stream()
            .sorted(
                Comparator.<Setting<?>, String>comparing(Setting::section)
                    .thenComparing(Setting::key))
            .toList();
    this.relations = List.copyOf(relations);
  }

  /**
   * Collects the public {@link Setting} and {@link Relation} constants of some classes.
   *
   * @param role names the server in messages, such as {@code a store}
   */
  public static SettingCatalog of(String role, Class<?>... declarations) {
    List<Setting<?>> settings = new ArrayList<>();
    Map<String, Relation> relations = new TreeMap<>();
    for (Class<?> declaration : declarations) {
      for (Field field : declaration.getFields()) {
        if (field.getType() == Setting.class) {
          settings.add((Setting<?>) constant(field));
        } else if (field.getType() == Relation.class) {
          relations.put(declaration.getName() + field.getName(), (Relation) constant(field));
        }
      }
    }
    return new SettingCatalog(role, settings, List.copyOf(relations.values()));
  }

  private static Object constant(Field field) {
    try {
      Object value = field.get(null);
      if (value == null) {
        throw new IllegalStateException(field + " must be declared before the catalog.");
      }
      return value;
    } catch (IllegalAccessException hidden) {
      throw new IllegalStateException(field + " must be in a public class.", hidden);
    }
  }

  /**
   * Returns a catalog with the settings of this catalog and {@code other}, for a file that
   * configures two kinds of server. If a key is in both catalogs, this catalog's declaration is
   * used.
   */
  public SettingCatalog union(String unionRole, SettingCatalog other) {
    Map<String, Setting<?>> all = new TreeMap<>(other.byKey);
    all.putAll(byKey);
    return new SettingCatalog(unionRole, all.values(), List.of());
  }

  /** Returns the settings, ordered by section and key. */
  public List<Setting<?>> settings() {
    return settings;
  }

  public List<Relation> relations() {
    return relations;
  }

  /** Returns a configuration in which every setting has its default for a machine. */
  public Configuration defaults(MachineResources machine) {
    return new Configuration(this, machine, Map.of());
  }

  public Optional<Setting<?>> find(String key) {
    return Optional.ofNullable(byKey.get(key));
  }

  /**
   * Returns the setting with the given key.
   *
   * @throws IllegalArgumentException if the key is unknown; the message suggests similar keys
   */
  public Setting<?> require(String key) {
    return find(key).orElseThrow(() -> unknown(key));
  }

  /**
   * Returns the full dotted key for a name given without its section, if exactly one setting has
   * that name. Otherwise returns the name unchanged.
   */
  public String qualify(String name) {
    List<Setting<?>> named = settings.stream().filter(each -> each.name().equals(name)).toList();
    return named.size() == 1 ? named.get(0).key() : name;
  }

  boolean hasSection(String section) {
    return byKey.keySet().stream().anyMatch(key -> key.startsWith(section + "."));
  }

  IllegalArgumentException unknown(String key) {
    String similar = key.length() > KEY_LENGTH_MAX ? "" : similar(key);
    return new IllegalArgumentException(
        "'%s' is not a setting of %s; %s"
            .formatted(
                key,
                role,
                similar.isEmpty()
                    ? "`arrowraft config template` lists all settings."
                    : "did you mean " + similar + "?"));
  }

  private String similar(String key) {
    TreeMap<Integer, List<Setting<?>>> ranked =
        settings.stream()
            .collect(
                Collectors.groupingBy(each -> rank(key, each), TreeMap::new, Collectors.toList()));
    return ranked.isEmpty() || ranked.firstKey() == Integer.MAX_VALUE
        ? ""
        : ranked.firstEntry().getValue().stream()
            .limit(SUGGESTIONS_MAX)
            .map(Setting::key)
            .collect(Collectors.joining(" or "));
  }

  /**
   * Ranks a setting as a suggestion for an unknown key; lower is better. Typos rank first, then a
   * known name in the wrong section, then an incomplete name.
   */
  private static int rank(String key, Setting<?> setting) {
    String name = key.substring(key.lastIndexOf('.') + 1);
    int tolerance = Math.max(2, name.length() / 4);
    int whole = editDistance(key, setting.key());
    if (whole <= tolerance) {
      return whole;
    }
    int partial = editDistance(name, setting.name());
    if (partial <= name.length() / 4) {
      return KEY_LENGTH_MAX * (1 + partial) + whole;
    }
    return name.length() > 3 && setting.key().contains(name)
        ? KEY_LENGTH_MAX * KEY_LENGTH_MAX
        : Integer.MAX_VALUE;
  }

  /** Levenshtein distance. */
  private static int editDistance(String first, String second) {
    int[] row = new int[second.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 0; i < first.length(); i++) {
      int diagonal = row[0]++;
      for (int j = 1; j < row.length; j++) {
        int replace = diagonal + (first.charAt(i) == second.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replace, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[second.length()];
  }
}
