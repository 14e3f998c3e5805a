package io.arrowraft.cli.diagnose;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.arrowraft.cli.placement.PlacementHttp;
import io.arrowraft.cli.security.ClientTlsOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the files of one process. A request that fails is noted, and leaves out its file. */
final class NodeReport {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ClientTlsOptions tls;
  private final String folder;
  private final String address;
  private final Map<String, String> files = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();
  private boolean unreachable;

  NodeReport(ClientTlsOptions tls, String kind, String address) {
    this.tls = tls;
    this.address = address;
    this.folder = kind + "-" + address.replaceAll("[^\\w.-]", "_");
  }

  /** Adds what every process provides. */
  NodeReport addProcess() {
    fetchJson("/diagnostics")
        .ifPresent(
            process ->
                List.of("versions", "threads", "log")
                    .forEach(part -> add(part + ".txt", process.path(part).asText())));
    fetch("/metrics").ifPresent(metrics -> add("metrics.txt", metrics));
    return this;
  }

  NodeReport addSettings(String path) {
    fetchJson(path).ifPresent(settings -> add("settings.txt", AllowedFields.settings(settings)));
    return this;
  }

  void addEvents(String kind) {
    fetchJson("/dashboard/events?format=json&kind=" + kind)
        .ifPresent(page -> add("events-" + kind + ".txt", AllowedFields.events(page)));
  }

  /** Adds the allowed fields of a response, and returns all of it, or a missing node. */
  JsonNode addJson(String name, String path) {
    Optional<JsonNode> response = fetchJson(path);
    response.ifPresent(json -> add(name + ".json", AllowedFields.of(json).toPrettyString()));
    return response.orElse(MissingNode.getInstance());
  }

  private void add(String name, String text) {
    files.put(folder + "/" + name, text);
  }

  private Optional<JsonNode> fetchJson(String path) {
    try {
      return Optional.ofNullable(JSON.readTree(fetch(path).orElse("")))
          .filter(JsonNode::isContainerNode);
    } catch (JsonProcessingException malformed) {
      failures.add(folder + ": " + path + " did not return JSON");
      return Optional.empty();
    }
  }

  /** The body of an error is not kept, because it may quote a key. */
  private Optional<String> fetch(String path) {
    if (unreachable) {
      return Optional.empty();
    }
    try {
      PlacementHttp.Response response = PlacementHttp.send(tls.http(address, path), "GET", null);
      if (response.isOk()) {
        return Optional.of(response.body());
      }
      failures.add(folder + ": " + path + " returned status " + response.status());
    } catch (IOException failure) {
      unreachable = true;
      failures.add(folder + ": no response to " + path + ": " + tls.explain(failure));
    } catch (IllegalArgumentException invalid) {
      unreachable = true;
      failures.add(folder + ": " + invalid.getMessage());
    }
    return Optional.empty();
  }

  String address() {
    return address;
  }

  /** Returns the content of each file, by its path in the archive. */
  Map<String, String> files() {
    return files;
  }

  List<String> failures() {
    return failures;
  }
}
