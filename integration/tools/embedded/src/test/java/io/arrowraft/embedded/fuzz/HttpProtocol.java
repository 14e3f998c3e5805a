package io.arrowraft.embedded.fuzz;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.arrowraft.embedded.fuzz.RequestMutation.Cost;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/**
 * Sends HTTP requests, each given as an object with {@code path}, {@code query} and {@code body}.
 */
final class HttpProtocol implements Protocol<JsonNode> {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Strings that are substituted for each path parameter, query parameter and scalar value in a
   * request body.
   */
  private static final List<String> STRINGS =
      List.of(
          "",
          "0",
          "-1",
          "2147483648",
          "9223372036854775807",
          "18446744073709551615",
          "2562047788015215h",
          "NaN",
          "%\u0000/",
          "a".repeat(512),
          "a".repeat(513),
          "a".repeat(17_000),
          "7a".repeat(16_384));

  /** Raw JSON literals that are substituted for each value in a body. */
  private static final List<String> LITERALS =
      List.of(
          "0",
          "-1",
          "2147483647",
          "9223372036854775807",
          "1e400",
          "null",
          "{}",
          "[]",
          "{",
          "[".repeat(999) + "]".repeat(999));

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Override
  public JsonNode parse(Seed seed, List<String> messages) {
    return parse(messages.isEmpty() ? "{}" : messages.get(0));
  }

  static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(json, malformed);
    }
  }

  @Override
  public List<RequestMutation<JsonNode>> mutations(JsonNode valid) {
    List<RequestMutation<JsonNode>> all = new ArrayList<>();
    for (String part : List.of("path", "query")) {
      valid
          .path(part)
          .fieldNames()
          .forEachRemaining(
              name -> addStrings(all, JsonPointer.compile("/" + part + "/" + name), Cost.LOW));
    }
    if (valid.has("body")) {
      addValues(all, JsonPointer.compile("/body"), valid.get("body"), Cost.LOW);
    }
    return all;
  }

  private static void addValues(
      List<RequestMutation<JsonNode>> all, JsonPointer at, JsonNode value, Cost cost) {
    for (String literal : LITERALS) {
      all.add(
          replace(
              at,
              shown(literal),
              cost,
              old -> JsonNodeFactory.instance.rawValueNode(new RawValue(literal))));
    }
    if (value.isArray()) {
      for (int count : List.of(2, 64, 2_049, 4_096)) {
        all.add(
            replace(
                at,
                count + " duplicates",
                cost,
                old -> JSON.createArrayNode().addAll(Collections.nCopies(count, old.get(0)))));
      }
      addValues(all, at.appendIndex(0), value.get(0), cost);
    } else if (value.isObject()) {
      for (int size : List.of(512, 17_000)) {
        all.add(
            replace(
                at,
                "with a name of " + size + " bytes",
                cost,
                old -> ((ObjectNode) old).put("n".repeat(size), "v")));
      }
      // Only sample the mutations of large objects: a request body with all scheduling settings has
      // dozens of fields of the same few types.
      Cost each = value.size() > 20 ? Cost.HIGH : cost;
      value
          .properties()
          .forEach(
              member ->
                  addValues(all, at.appendProperty(member.getKey()), member.getValue(), each));
    } else {
      addStrings(all, at, cost);
    }
  }

  private static void addStrings(List<RequestMutation<JsonNode>> all, JsonPointer at, Cost cost) {
    for (String string : STRINGS) {
      all.add(
          replace(
              at,
              "'" + shown(string) + "'",
              cost,
              old -> JsonNodeFactory.instance.textNode(string)));
    }
  }

  private static RequestMutation<JsonNode> replace(
      JsonPointer at, String shown, Cost cost, UnaryOperator<JsonNode> change) {
    return new RequestMutation<>(
        at.toString(),
        "= " + shown,
        cost,
        request -> {
          JsonNode copy = request.deepCopy();
          JsonNode value = change.apply(copy.at(at));
          if (copy.at(at.head()) instanceof ArrayNode array) {
            array.set(at.last().getMatchingIndex(), value);
          } else {
            ((ObjectNode) copy.at(at.head())).set(at.last().getMatchingProperty(), value);
          }
          return copy;
        });
  }

  private static String shown(String text) {
    return text.length() <= 30 ? text : text.substring(0, 4) + "... (" + text.length() + " bytes)";
  }

  @Override
  public FuzzResult send(Seed seed, String address, JsonNode request, boolean mutated) {
    String[] route = seed.call().split(" ", 2);
    String path = route[1];
    for (Map.Entry<String, JsonNode> part : request.path("path").properties()) {
      path = path.replace("{" + part.getKey() + "}", encoded(part.getValue()));
    }
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    request
        .path("query")
        .properties()
        .forEach(each -> query.add(each.getKey() + "=" + encoded(each.getValue())));
    String body = request.has("body") ? request.get("body").toString() : "";
    HttpResponse<String> response = exchange(route[0], address, path + query, body);
    int status = response.statusCode();
    String error =
        status == 200
            ? ""
            : status
                + " "
                + response.body().substring(0, Math.min(500, response.body().length())).strip();
    return new FuzzResult(error, status == 500 ? error : "");
  }

  HttpResponse<String> exchange(String method, String address, String uri, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + uri))
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException failure) {
      throw new IllegalStateException(method + " " + shown(uri) + " got no response", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  private static String encoded(JsonNode value) {
    return URLEncoder.encode(value.asText(), StandardCharsets.UTF_8);
  }
}
