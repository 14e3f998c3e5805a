package io.arrowraft.rpc.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ProtocolMessageEnum;
import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.proto.limits.NumberKind;
import io.arrowraft.rpc.limits.Limit;
import io.arrowraft.rpc.limits.LimitViolation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the path parameters, query parameters and JSON body of an HTTP request against their
 * limits, which are declared here by field name.
 *
 * <p>Every field has a limit: unlisted strings default to {@code NAME}, and unlisted collections to
 * {@code JSON_ITEMS}. Array elements are checked under the name of their array.
 */
final class HttpLimits {
  private static final Map<String, BytesLimit> STRINGS =
      Map.of(
          "key", BytesLimit.HTTP_KEY,
          "keys", BytesLimit.HTTP_KEY,
          "start_key", BytesLimit.HTTP_KEY,
          "end_key", BytesLimit.HTTP_KEY,
          // Earlier releases accepted long service ids, and an operator must be able to remove one.
          "service", BytesLimit.HTTP_KEY);

  private static final Map<String, ItemsLimit> COLLECTIONS =
      Map.of(
          "keys", ItemsLimit.SPLIT_KEYS,
          "region_ids", ItemsLimit.REGIONS,
          "to_store_ids", ItemsLimit.PEERS,
          "peer_roles", ItemsLimit.PEERS,
          "label_constraints", ItemsLimit.LABELS,
          "location_labels", ItemsLimit.LABELS);

  /**
   * Limits of numeric fields, by field name. Other numbers need no limit here: they are either ids
   * or settings, and settings declare their own range.
   */
  private static final Map<String, NumberKind> NUMBERS = Map.of("count", NumberKind.REPLICA_COUNT);

  private static final ObjectMapper JSON = new ObjectMapper();

  private HttpLimits() {}

  /**
   * Rejects a request that exceeds a limit.
   *
   * @param pattern the matching route, whose segments in braces name the path parameters
   * @return the error response, or empty if the request is within all limits
   */
  static Optional<HttpResult> check(List<String> pattern, HttpRequest request) {
    Optional<LimitViolation> body =
        Limit.of(BytesLimit.HTTP_BODY).check("The body", size(request.body()));
    if (body.isPresent()) {
      return Optional.of(HttpResult.error(413, body.get().message()));
    }
    return path(pattern, request.segments())
        .or(() -> query(request.query()))
        .or(() -> json(request.body()))
        .map(violation -> HttpResult.error(400, violation.message()));
  }

  private static Optional<LimitViolation> path(List<String> pattern, List<String> segments) {
    Optional<LimitViolation> found = Optional.empty();
    for (int i = 0; i < pattern.size() && found.isEmpty(); i++) {
      String part = pattern.get(i);
      if (part.startsWith("{")) {
        String name = part.substring(1, part.length() - 1);
        found = string("Path parameter " + name, name, segments.get(i));
      }
    }
    return found;
  }

  private static Optional<LimitViolation> query(Map<String, String> query) {
    Optional<LimitViolation> found = check(ItemsLimit.OPTIONS, "The query", query.size());
    for (Map.Entry<String, String> each : query.entrySet()) {
      String name = each.getKey();
      found =
          found
              .or(() -> check(BytesLimit.NAME, "The name of a query parameter", size(name)))
              .or(() -> string("Query parameter " + name, name, each.getValue()));
    }
    return found;
  }

  private static Optional<LimitViolation> json(String body) {
    try {
      return body.isEmpty() ? Optional.empty() : node("", JSON.readTree(body), 1);
    } catch (JsonProcessingException malformed) {
      // Leave malformed JSON to the route handler, whose error message includes an example of a
      // valid body.
      return Optional.empty();
    }
  }

  private static Optional<LimitViolation> node(String name, JsonNode node, int depth) {
    String field = name.isEmpty() ? "The body" : "Body field " + name;
    if (!node.isContainerNode()) {
      // Check every scalar as a number too, because routes accept numbers given as strings. The
      // cast to long saturates instead of overflowing.
      long number = Math.max(0, (long) node.asDouble());
      return string(field, name, node.asText())
          .or(() -> Optional.ofNullable(NUMBERS.get(name)).flatMap(n -> check(n, field, number)));
    }
    Optional<LimitViolation> found =
        check(ItemsLimit.JSON_DEPTH, "The nesting of the body", depth)
            .or(
                () ->
                    check(
                        COLLECTIONS.getOrDefault(name, ItemsLimit.JSON_ITEMS), field, node.size()));
    if (node.isArray()) {
      for (JsonNode element : node) {
        found = found.or(() -> node(name, element, depth + 1));
      }
    }
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      found =
          found
              .or(() -> check(BytesLimit.NAME, "The name of a body field", size(member.getKey())))
              .or(() -> node(member.getKey(), member.getValue(), depth + 1));
    }
    return found;
  }

  private static Optional<LimitViolation> string(String field, String name, String value) {
    return check(STRINGS.getOrDefault(name, BytesLimit.NAME), field, size(value));
  }

  private static Optional<LimitViolation> check(
      ProtocolMessageEnum limit, String field, long actual) {
    return Limit.of(limit).check(field, actual);
  }

  private static int size(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
