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
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of every question to the placement driver and of every wish, and how it is told. */
final class PdQuestions {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  @Mixin private PlacementEndpoints pd;

  @Option(names = "--json", description = "Print JSON instead of a table.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /**
   * Asks and prints.
   *
   * @param path under {@code /pd/api/v1}
   * @param absent what to say if there is no such thing
   */
  int print(String path, String absent, Function<JsonNode, Table> table) {
    JsonNode answer = ask(path);
    if (answer.isNull() || answer.isMissingNode()) {
      throw new IllegalStateException(absent);
    }
    return print(answer, table);
  }

  /** Prints what was found, as asked for. */
  int print(JsonNode answer, Function<JsonNode, Table> table) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      try {
        out.println(JSON.writeValueAsString(answer));
      } catch (JsonProcessingException impossible) {
        throw new IllegalStateException(impossible);
      }
    } else {
      table.apply(answer).print(out);
    }
    out.flush();
    return 0;
  }

  /**
   * Changes something and prints what was said. Sent once: who could not carry it out to its end
   * cannot always say whether it happened. But it is not sent before somebody leads.
   *
   * @param body JSON; null: none
   */
  int change(String method, String path, String body) {
    JsonNode said = pd.change(method, path, body);
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? said.toString() : inWords(said));
    out.flush();
    return 0;
  }

  /** A sentence as it is, and what has no sentence field by field. */
  private static String inWords(JsonNode said) {
    if (said.isTextual()) {
      return said.asText();
    }
    StringJoiner fields = new StringJoiner(", ").setEmptyValue("Done.");
    for (Map.Entry<String, JsonNode> field : said.properties()) {
      if (!field.getValue().asText().isEmpty()) {
        fields.add(field.getKey() + ": " + field.getValue().asText());
      }
    }
    return fields.toString();
  }

  /** How a client reaches the cluster. */
  ClientOptions client() {
    return pd.clientOptions();
  }

  /** How stores are called. */
  GrpcTransportOptions transport() {
    return pd.tls().transport();
  }

  JsonNode ask(String path) {
    return pd.get(path);
  }

  /** A name or key as a part of a path or of a query. */
  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  boolean wantsJson() {
    return json;
  }

  ClientTlsOptions tls() {
    return pd.tls();
  }
}
