package io.arrowraft.cli.diagnose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.time.Instant;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes all text from a server's JSON, except that of the fields which are listed here. */
final class AllowedFields {
  /** Fields that contain addresses, states, versions, sizes and times. */
  private static final Set<String> TEXT =
      Set.of(
          "address",
          "status_address",
          "client_urls",
          "peer_urls",
          "name",
          "version",
          "binary_version",
          "cluster_id",
          "id",
          "member_id",
          "state",
          "state_name",
          "node_state_name",
          "role",
          "role_name",
          "kind",
          "status",
          "capacity",
          "available",
          "used_size",
          "uptime",
          "last_heartbeat_ts",
          "start_ts",
          "time",
          "zone",
          "digest",
          "route",
          "labels");

  private static final Set<String> PLAIN_TYPES =
      Set.of("integer", "number", "boolean", "size", "duration");

  /** The settings of other types whose value is kept. */
  private static final Set<String> TEXT_SETTINGS =
      Set.of(
          "name",
          "host",
          "advertise-host",
          "initial-cluster",
          "join",
          "labels",
          "log.level",
          "pd.endpoints",
          "server.addr",
          "server.advertise-host",
          "server.status-addr",
          "server.labels",
          "replication.location-labels",
          "replication.isolation-level",
          "security.client-permissions");

  /** The kinds of events whose text has only ids, addresses, zones and the names of operators. */
  private static final Set<String> PLAIN_EVENTS = Set.of("election", "store", "move");

  /** The start of any other event, up to the name of a table or a rule, or a value that is text. */
  private static final Pattern EVENT_START =
      Pattern.compile(
          "(Created|Altered|Dropped) table |(Set|Reset|Changed|Removed) [a-z.-]+(( to (\\d[\\d.]*[a-zA-Z]{0,3}|true|false))?( on store \\d+)?\\.$)?");

  private AllowedFields() {}

  /** Formats a response of the dashboard's Events page, one event on each line. */
  static String events(JsonNode page) {
    StringBuilder lines = new StringBuilder();
    for (JsonNode event : page.at("/events/items")) {
      String text = event.path("text").asText();
      if (!PLAIN_EVENTS.contains(event.path("kind").asText())) {
        Matcher start = EVENT_START.matcher(text);
        String kept = start.lookingAt() ? start.group() : "";
        text = kept.equals(text) ? text : kept + "?";
      }
      lines.append(Instant.ofEpochMilli(event.path("millis").asLong()) + " " + text + "\n");
    }
    return lines.toString();
  }

  /** Returns a copy with all numbers and flags, and with {@code ?} in place of other text. */
  static JsonNode of(JsonNode node) {
    if (node.isArray()) {
      return JsonNodeFactory.instance
          .arrayNode()
          .addAll(node.valueStream().map(AllowedFields::of).toList());
    } else if (!node.isObject()) {
      return node.isTextual() ? TextNode.valueOf("?") : node;
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    node.forEachEntry(
        (name, value) ->
            copy.set(name, TEXT.contains(name) && !value.isObject() ? value : of(value)));
    return copy;
  }

  /** Formats the response of {@code /config/settings}, one setting on each line. */
  static String settings(JsonNode settings) {
    StringBuilder text = new StringBuilder();
    for (JsonNode setting : settings) {
      String key = setting.path("key").asText();
      String value = setting.path("value").asText();
      boolean kept =
          value.isEmpty()
              || value.equals(setting.path("default").asText())
              || PLAIN_TYPES.contains(setting.path("type").asText().split(" ", 2)[0])
              || TEXT_SETTINGS.contains(key);
      text.append(
          "%s = %s  # %s\n".formatted(key, kept ? value : "?", setting.path("source").asText()));
    }
    return text.toString();
  }
}
