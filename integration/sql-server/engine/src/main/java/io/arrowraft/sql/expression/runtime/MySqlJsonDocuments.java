package io.arrowraft.sql.expression.runtime;

import static io.arrowraft.sql.expression.runtime.JsonTrees.NODES;
import static io.arrowraft.sql.expression.runtime.JsonTrees.tree;
import static io.arrowraft.sql.expression.runtime.JsonTrees.variant;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.limit.LikeRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** The JSON functions that merge, search or describe whole documents. */
public final class MySqlJsonDocuments {
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}_$][\\p{L}\\d_$]*+");

  private MySqlJsonDocuments() {}

  /** Implements {@code JSON_VALUE}, for which JSON's null is NULL. */
  public static UTF8String valueText(VariantVal value) {
    return tree(value).isNull() ? null : MySqlJson.unquote(value);
  }

  public static int depth(VariantVal value) {
    return depth(tree(value));
  }

  private static int depth(JsonNode node) {
    return 1 + node.valueStream().mapToInt(MySqlJsonDocuments::depth).max().orElse(0);
  }

  public static UTF8String pretty(VariantVal value) {
    return UTF8String.fromString(pretty(tree(value), "\n"));
  }

  private static String pretty(JsonNode node, String newLine) {
    if (node.isEmpty()) {
      return MySqlJson.text(JsonTrees.variant(node)).toString();
    }
    String inner = newLine + "  ";
    Stream<String> parts =
        node.isArray()
            ? node.valueStream().map(element -> pretty(element, inner))
            : JsonTrees.names(node).stream()
                .map(name -> NODES.textNode(name) + ": " + pretty(node.get(name), inner));
    return parts.collect(
        Collectors.joining(
            "," + inner,
            (node.isArray() ? "[" : "{") + inner,
            newLine + (node.isArray() ? "]" : "}")));
  }

  public static boolean overlaps(VariantVal first, VariantVal second) {
    JsonNode left = tree(first);
    JsonNode right = tree(second);
    if (left.isObject() && right.isObject()) {
      return left.properties().stream()
          .anyMatch(
              member ->
                  right.has(member.getKey())
                      && JsonTrees.compare(member.getValue(), right.get(member.getKey())) == 0);
    }
    Set<String> elements =
        asArray(left).valueStream().map(JsonTrees::canonical).collect(Collectors.toSet());
    return asArray(right).valueStream().map(JsonTrees::canonical).anyMatch(elements::contains);
  }

  private static ArrayNode asArray(JsonNode node) {
    return node instanceof ArrayNode array ? array : NODES.arrayNode().add(node);
  }

  /** Implements {@code JSON_MERGE_PRESERVE} and {@code JSON_MERGE_PATCH}. */
  public static VariantVal combine(ArrayData documents, boolean patch) {
    JsonNode result = null;
    for (int i = 0; i < documents.numElements(); i++) {
      JsonNode next = documents.isNullAt(i) ? null : tree(documents.getVariant(i));
      if (i == 0 || next == null || (patch && !next.isObject())) {
        result = next;
      } else if (result != null) {
        result = patch ? patched(result, next) : merged(result, next);
      }
    }
    return result == null ? null : variant(result);
  }

  private static JsonNode merged(JsonNode left, JsonNode right) {
    if (!(left instanceof ObjectNode object) || !right.isObject()) {
      return asArray(left).addAll(asArray(right));
    }
    right.forEachEntry(
        (name, value) ->
            object.set(name, object.has(name) ? merged(object.get(name), value) : value));
    return object;
  }

  /** Follows RFC 7396. */
  private static JsonNode patched(JsonNode target, JsonNode patch) {
    if (!patch.isObject()) {
      return patch;
    }
    ObjectNode object = target instanceof ObjectNode given ? given : NODES.objectNode();
    patch.forEachEntry(
        (name, value) -> {
          if (value.isNull()) {
            object.remove(name);
          } else {
            object.set(name, patched(object.path(name), value));
          }
        });
    return object;
  }

  /** Implements {@code JSON_ARRAY_APPEND} and {@code JSON_ARRAY_INSERT}. */
  public static VariantVal addElements(
      VariantVal document, ArrayData paths, ArrayData values, boolean append) {
    JsonNode root = tree(document);
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      }
      MySqlJsonPath path = MySqlJsonPath.parseSingle(paths.getUTF8String(i));
      JsonNode value = MySqlJson.value(values, i);
      if (append) {
        root = MySqlJson.set(root, path.steps(), asArray(path.find(root)).add(value), false, true);
      } else if (path.steps().isEmpty()
          || !(path.last() instanceof MySqlJsonPath.Element element)) {
        throw SqlError.INVALID_JSON_PATH.exception(
            "The path '%s' of JSON_ARRAY_INSERT must end with a position in an array.",
            MySqlStrings.excerpt(paths.getUTF8String(i)));
      } else if (path.parent().find(root) instanceof ArrayNode array) {
        array.insert(element.in(array.size()), value);
      }
    }
    return variant(root);
  }

  /**
   * Returns the paths of the strings that match a {@code LIKE} pattern, below any of some paths.
   */
  public static VariantVal search(
      VariantVal document,
      UTF8String mode,
      UTF8String pattern,
      UTF8String escape,
      ArrayData paths) {
    boolean all = MySqlJson.isAll(mode);
    Predicate<String> matches =
        LikeRules.matcher(
            pattern.toString(), escape.numBytes() == 0 ? '\\' : escape.toString().charAt(0));
    JsonNode root = tree(document);
    Set<String> found = new LinkedHashSet<>();
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      }
      search(root, "$", MySqlJsonPath.parse(paths.getUTF8String(i)).steps(), matches, found);
    }
    ArrayNode result = NODES.arrayNode();
    found.forEach(result::add);
    return found.isEmpty() ? null : variant(all && found.size() > 1 ? result : result.get(0));
  }

  private static void search(
      JsonNode node,
      String path,
      List<MySqlJsonPath.Step> steps,
      Predicate<String> matches,
      Set<String> found) {
    MySqlJsonPath.Step step = steps.isEmpty() ? null : steps.get(0);
    List<MySqlJsonPath.Step> rest = steps.isEmpty() ? steps : steps.subList(1, steps.size());
    if (step == null && node.isTextual() && matches.test(node.asText())) {
      found.add(path);
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      if (step == null
          || step.equals(new MySqlJsonPath.Wildcard(true))
          || (step instanceof MySqlJsonPath.Element element && element.in(node.size()) == i)) {
        search(node.get(i), path + "[" + i + "]", rest, matches, found);
      }
    }
    for (String name : JsonTrees.names(node)) {
      if (step == null
          || step.equals(new MySqlJsonPath.Wildcard(false))
          || step.equals(new MySqlJsonPath.Member(name))) {
        search(
            node.get(name),
            path + "." + (PLAIN_NAME.matcher(name).matches() ? name : NODES.textNode(name)),
            rest,
            matches,
            found);
      }
    }
  }
}
