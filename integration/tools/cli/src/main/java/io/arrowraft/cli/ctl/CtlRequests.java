package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Options shared by the {@code ctl} commands, with helpers that send requests to the placement
 * driver and print the responses.
 */
final class CtlRequests {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  @Mixin private PlacementEndpoints pd;

  @Option(names = "--json", description = "Print JSON instead of a table.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /**
   * Sends a GET request and prints the response.
   *
   * @param path the path relative to {@code /pd/api/v1}
   * @param messageIfEmpty the error message if the response is empty
   */
  int print(String path, String messageIfEmpty, Function<JsonNode, TextTable> table) {
    JsonNode response = get(path);
    if (response.isNull() || response.isMissingNode()) {
      throw new IllegalStateException(messageIfEmpty);
    }
    return print(response, table);
  }

  /** Prints a response as a table, or as JSON if {@code --json} was given. */
  int print(JsonNode response, Function<JsonNode, TextTable> table) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      try {
        out.println(JSON.writeValueAsString(response));
      } catch (JsonProcessingException impossible) {
        throw new IllegalStateException(impossible);
      }
    } else {
      table.apply(response).print(out);
    }
    out.flush();
    return 0;
  }

  /**
   * Waits for a leader, sends a change request and prints the response. The request is not retried,
   * because a failed request may still have been applied.
   *
   * @param body the JSON body, or null for none
   */
  int change(String method, String path, String body) {
    JsonNode response = pd.change(method, path, body);
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? response.toString() : format(response));
    out.flush();
    return 0;
  }

  /** Formats a response for display: a string unchanged, and an object as a list of its fields. */
  private static String format(JsonNode response) {
    if (response.isTextual()) {
      return response.asText();
    }
    StringJoiner fields = new StringJoiner(", ").setEmptyValue("Done.");
    for (Map.Entry<String, JsonNode> field : response.properties()) {
      if (!field.getValue().asText().isEmpty()) {
        fields.add(field.getKey() + ": " + field.getValue().asText());
      }
    }
    return fields.toString();
  }

  /** Returns the options for connecting a client to the cluster. */
  ClientOptions client() {
    return pd.clientOptions();
  }

  /** Returns the transport options for RPCs to stores. */
  GrpcTransportOptions transport() {
    return pd.tls().transport();
  }

  JsonNode get(String path) {
    return pd.get(path);
  }

  /**
   * Reads a page of the dashboard. A page does not wait for a slow read of the catalog, but the
   * read continues in the background.
   */
  JsonNode getWithCatalog(String path, Duration catalogTimeout) {
    long deadline = System.nanoTime() + catalogTimeout.toNanos();
    JsonNode view = get(path);
    while (view.hasNonNull("catalog") && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
      view = get(path);
    }
    return view;
  }

  /** Sends a change request without a body, exactly once. */
  JsonNode post(String path) {
    return pd.change("POST", path, null);
  }

  /** Prints a line on standard error. */
  void warn(String message) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(message);
    err.flush();
  }

  /** URL-encodes a name or key for use in a path or query string. */
  static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  boolean isJsonOutput() {
    return json;
  }

  ClientTlsOptions tls() {
    return pd.tls();
  }
}
