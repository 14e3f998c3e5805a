package io.arrowraft.pd.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.SettingChange;
import io.arrowraft.config.SettingSource;
import io.arrowraft.pd.keyspace.Keyspaces;
import io.arrowraft.pd.operator.StoreLimit;
import io.arrowraft.pd.placement.PlacementRules;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.placement.RuleGroup;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.proto.metapb.Cluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the effective settings and builds the commands that change them. */
public final class EffectiveSettings {
  private static final Logger LOG = LoggerFactory.getLogger(EffectiveSettings.class);

  private static final String RULE = "rule/";
  private static final String GROUP = "rule-group/";
  private static final String SCHEDULER = "scheduler/";
  private static final String WEIGHT = "store-weight/";
  private static final String LIMIT = "store-limit/";

  /** The name continues with the range as {@code START-END} in hex, and the value is the zone. */
  private static final String ZONE = "primary-zone/";

  /** Stored value that marks the implicit default rule as deleted. */
  private static final String ABSENT = "null";

  /** A store's target share of leaders and of data, relative to other stores. */
  public record Weight(double leader, double region) {
    public static final Weight DEFAULT = new Weight(1, 1);

    public Weight {
      if (!(leader >= 0) || !(region >= 0) || Double.isInfinite(leader + region)) {
        throw new IllegalArgumentException(
            "Store weights must be finite and not negative, but leader is "
                + leader
                + " and region is "
                + region
                + ".");
      }
    }
  }

  private final PdState state;
  private final Configuration own;
  private final Map<Long, Weight> weights = new HashMap<>();
  private final Map<Long, StoreLimit> storeLimits = new HashMap<>();
  private ScheduleConfig config;
  private PlacementRules rules;
  private PrimaryZones primaryZones;
  private long revision = -1;
  private int clusterReplicas;
  private int apiVersion;

  /**
   * Creates the settings view.
   *
   * @param own this member's settings, which online changes override
   */
  public EffectiveSettings(PdState state, Configuration own) {
    this.state = state;
    this.own = own;
    refresh();
  }

  public ScheduleConfig config() {
    refresh();
    return config;
  }

  public PlacementRules rules() {
    refresh();
    return rules;
  }

  public PrimaryZones primaryZones() {
    refresh();
    return primaryZones;
  }

  public Weight weight(long store) {
    refresh();
    return weights.getOrDefault(store, Weight.DEFAULT);
  }

  public StoreLimit storeLimit(long store) {
    refresh();
    StoreLimit own = storeLimits.get(store);
    double defaults = config.get(ClusterSettings.STORE_LIMIT);
    return own == null ? new StoreLimit(defaults, defaults) : own;
  }

  /** Returns the stored scheduler settings by scheduler name. */
  public Map<String, JsonNode> schedulers() {
    Map<String, JsonNode> schedulers = new TreeMap<>();
    state
        .settings()
        .under(SCHEDULER)
        .forEach(
            (name, value) ->
                schedulers.put(name.substring(SCHEDULER.length()), RuleJson.parse(value)));
    return schedulers;
  }

  /** Returns a counter that increases whenever a stored setting changes. */
  public long revision() {
    return state.settings().revision();
  }

  /**
   * Returns a command that sets and resets online settings.
   *
   * @throws IllegalArgumentException if a value is invalid or contradicts another setting
   */
  public PdCommand.ChangeSettings change(SettingChange change) {
    return OnlineValues.command(config().values(), state.settings(), change);
  }

  /**
   * Returns a command that sets and removes placement rules.
   *
   * @param removed names of the rules to remove, as {@code group/id}
   * @throws IllegalArgumentException if the resulting rules would contradict each other
   */
  public PdCommand.ChangeSettings changeRules(List<Rule> put, List<String> removed) {
    TreeMap<String, Rule> changed = new TreeMap<>();
    rules().rules().forEach(rule -> changed.put(nameOf(rule), rule));
    removed.forEach(changed::remove);
    put.forEach(rule -> changed.put(nameOf(rule), rule));
    PlacementRules checked = new PlacementRules(changed.values(), rules().groups());
    Map<String, String> values = new TreeMap<>();
    List<String> gone = new ArrayList<>();
    for (String name : removed) {
      if (name.equals(Rule.DEFAULT_GROUP + "/" + Rule.DEFAULT_ID)) {
        values.put(RULE + name, ABSENT);
      } else if (!changed.containsKey(name)) {
        gone.add(RULE + name);
      }
    }
    for (Rule rule : put) {
      Rule kept = checked.rule(rule.groupId(), rule.id()).orElse(rule);
      values.put(RULE + nameOf(kept), RuleJson.of(kept).toString());
    }
    return new PdCommand.ChangeSettings(values, gone);
  }

  /** Returns a command that sets or removes the configuration of a rule group. */
  public PdCommand.ChangeSettings changeGroup(RuleGroup group, boolean remove) {
    TreeMap<String, RuleGroup> changed = new TreeMap<>();
    rules().groups().forEach(each -> changed.put(each.id(), each));
    changed.put(group.id(), remove ? new RuleGroup(group.id(), 0, false) : group);
    PlacementRules checked = new PlacementRules(rules().rules(), changed.values());
    return remove
        ? PdCommand.ChangeSettings.remove(GROUP + group.id())
        : PdCommand.ChangeSettings.put(
            GROUP + group.id(), RuleJson.of(checked.group(group.id())).toString());
  }

  /**
   * Returns a command that replaces the primary zones of all ranges, or empty if they are current.
   */
  public Optional<PdCommand.ChangeSettings> changePrimaryZones(List<PrimaryZones.Range> ranges) {
    Map<String, String> put = new TreeMap<>();
    ranges.forEach(
        range -> put.put(ZONE + hex(range.start()) + "-" + hex(range.end()), range.zone()));
    Map<String, String> stored = state.settings().under(ZONE);
    List<String> removed = stored.keySet().stream().filter(name -> !put.containsKey(name)).toList();
    stored.forEach(put::remove);
    return put.isEmpty() && removed.isEmpty()
        ? Optional.empty()
        : Optional.of(new PdCommand.ChangeSettings(put, removed));
  }

  private static String hex(ByteString key) {
    return HexFormat.of().formatHex(key.toByteArray());
  }

  private PrimaryZones readPrimaryZones() {
    List<PrimaryZones.Range> ranges = new ArrayList<>();
    state
        .settings()
        .under(ZONE)
        .forEach(
            (name, zone) -> {
              String[] keys = name.substring(ZONE.length()).split("-", 2);
              ranges.add(
                  new PrimaryZones.Range(
                      ByteString.fromHex(keys[0]), ByteString.fromHex(keys[1]), zone));
            });
    return new PrimaryZones(config.get(ClusterSettings.PRIMARY_ZONE), ranges);
  }

  /** Returns a command that stores a scheduler's settings. */
  public PdCommand.ChangeSettings changeScheduler(String name, JsonNode value) {
    return PdCommand.ChangeSettings.put(SCHEDULER + name, value.toString());
  }

  /** Returns a command that sets a store's weights. */
  public PdCommand.ChangeSettings changeWeight(long store, Weight weight) {
    return PdCommand.ChangeSettings.put(
        WEIGHT + Long.toUnsignedString(store),
        JsonNodeFactory.instance
            .objectNode()
            .put("leader", weight.leader())
            .put("region", weight.region())
            .toString());
  }

  /** Returns a command that sets store limits. */
  public PdCommand.ChangeSettings changeLimits(Map<Long, StoreLimit> limitsByStore) {
    Map<String, String> put = new TreeMap<>();
    limitsByStore.forEach(
        (store, limit) ->
            put.put(
                LIMIT + Long.toUnsignedString(store),
                JsonNodeFactory.instance
                    .objectNode()
                    .put("add-peer", limit.addPerMinute())
                    .put("remove-peer", limit.removePerMinute())
                    .toString()));
    return new PdCommand.ChangeSettings(put, List.of());
  }

  /** Returns a command that removes the weights and limits of a deleted store. */
  public PdCommand.ChangeSettings forgetStore(long store) {
    String id = Long.toUnsignedString(store);
    return new PdCommand.ChangeSettings(Map.of(), List.of(WEIGHT + id, LIMIT + id));
  }

  /** Returns whether a record of the replicated settings holds a placement rule or a rule group. */
  public static boolean isRuleOrGroup(String record) {
    return record.startsWith(RULE) || record.startsWith(GROUP);
  }

  /** Returns whether a record of the replicated settings holds the settings of a scheduler. */
  public static boolean isScheduler(String record) {
    return record.startsWith(SCHEDULER);
  }

  /**
   * Describes the changes that an administrator has made. Rules contain keys, so they are only
   * named.
   */
  public static List<String> describe(PdCommand.ChangeSettings change) {
    Predicate<String> shown =
        name ->
            Stream.of(OnlineValues.PREFIX, RULE, GROUP, SCHEDULER, WEIGHT, LIMIT)
                .anyMatch(name::startsWith);
    return Stream.concat(
            change.removed().stream().filter(shown).map(name -> "Removed " + name + "."),
            change.put().keySet().stream()
                .filter(shown)
                .map(
                    name ->
                        name.startsWith(RULE)
                            ? "Changed " + name + "."
                            : "Set " + name + " to " + change.put().get(name) + "."))
        .map(
            text ->
                text.replace("Removed " + OnlineValues.PREFIX, "Reset ")
                    .replace(" " + OnlineValues.PREFIX, " "))
        .toList();
  }

  private static String nameOf(Rule rule) {
    return rule.groupId() + "/" + rule.id();
  }

  private void refresh() {
    int wanted = state.cluster().map(Cluster::getMaxPeerCount).orElse(0);
    if (revision == state.settings().revision()
        && clusterReplicas == wanted
        && apiVersion == state.apiVersion()) {
      return;
    }
    apiVersion = state.apiVersion();
    revision = state.settings().revision();
    clusterReplicas = wanted;
    Configuration base =
        wanted > 0
            ? own.with(
                SettingSource.ONLINE,
                ClusterSettings.MAX_REPLICAS,
                Math.min(wanted, ClusterSettings.REPLICAS_MAX))
            : own;
    config = new ScheduleConfig(OnlineValues.addTo(base, state.settings()));
    rules = readRules();
    primaryZones = readPrimaryZones();
    List<ByteString> boundaries = new ArrayList<>(Keyspaces.boundaries(state));
    boundaries.addAll(primaryZones.boundaries());
    if (!boundaries.isEmpty()) {
      rules = rules.dividedAt(boundaries);
    }
    weights.clear();
    readStores(
        WEIGHT,
        (id, node) ->
            weights.put(
                id, new Weight(node.path("leader").asDouble(1), node.path("region").asDouble(1))));
    storeLimits.clear();
    readStores(
        LIMIT,
        (id, node) ->
            storeLimits.put(
                id,
                new StoreLimit(
                    node.path("add-peer").asDouble(), node.path("remove-peer").asDouble())));
  }

  private PlacementRules readRules() {
    TreeMap<String, Rule> read = new TreeMap<>();
    Rule defaults =
        Rule.defaultRule(
            config.get(ClusterSettings.MAX_REPLICAS),
            config.get(ClusterSettings.LOCATION_LABELS),
            config.get(ClusterSettings.ISOLATION_LEVEL));
    read.put(nameOf(defaults), defaults);
    if (!config.get(ClusterSettings.ENABLE_PLACEMENT_RULES)) {
      return new PlacementRules(read.values(), List.of());
    }
    List<RuleGroup> groups = new ArrayList<>();
    try {
      for (Map.Entry<String, String> each : state.settings().under(RULE).entrySet()) {
        if (each.getValue().equals(ABSENT)) {
          read.remove(each.getKey().substring(RULE.length()));
        } else {
          Rule rule = RuleJson.rule(RuleJson.parse(each.getValue()));
          read.put(nameOf(rule), rule);
        }
      }
      for (String value : state.settings().under(GROUP).values()) {
        groups.add(RuleJson.group(RuleJson.parse(value)));
      }
      return new PlacementRules(read.values(), groups);
    } catch (IllegalArgumentException invalid) {
      LOG.warn("Failed to parse the stored placement rules, using the default rule", invalid);
      return new PlacementRules(List.of(defaults), List.of());
    }
  }

  @FunctionalInterface
  private interface StoreValue {
    void take(long id, JsonNode value);
  }

  private void readStores(String prefix, StoreValue taker) {
    state
        .settings()
        .under(prefix)
        .forEach(
            (name, value) -> {
              Optional<Long> id = id(name.substring(prefix.length()));
              try {
                id.ifPresent(store -> taker.take(store, RuleJson.parse(value)));
              } catch (IllegalArgumentException invalid) {
                LOG.atWarn()
                    .addKeyValue("name", name)
                    .setCause(invalid)
                    .log("Ignoring a stored setting that cannot be parsed");
              }
            });
  }

  private static Optional<Long> id(String text) {
    try {
      return Optional.of(Long.parseUnsignedLong(text));
    } catch (NumberFormatException invalid) {
      return Optional.empty();
    }
  }
}
