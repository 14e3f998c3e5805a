package io.arrowraft.sql.expression.runtime;

import static io.arrowraft.sql.expression.runtime.JsonTrees.NODES;
import static io.arrowraft.sql.expression.runtime.JsonTrees.tree;
import static io.arrowraft.sql.expression.runtime.JsonTrees.variant;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.types.variant.Variant;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** MySQL's JSON functions, on variants. */
public final class MySqlJson {
  private MySqlJson() {}

  public static VariantVal parse(UTF8String text) {
    try {
      return JsonTrees.parse(text.toString());
    } catch (IOException invalid) {
      throw SqlError.INVALID_JSON.exception(
          "'%s' is not valid JSON. Strings need double quotes, and numbers must fit a DOUBLE.",
          MySqlStrings.excerpt(text));
    }
  }

  public static boolean isValid(UTF8String text) {
    try {
      JsonTrees.parse(text.toString());
      return true;
    } catch (IOException invalid) {
      return false;
    }
  }

  public static UTF8String text(VariantVal value) {
    return UTF8String.fromString(VariantPrinter.mysqlJson(reader(value)));
  }

  public static UTF8String unquote(VariantVal value) {
    VariantReader reader = reader(value);
    return reader.kind(0) == VariantKind.STRING
        ? UTF8String.fromString(reader.getString(0))
        : text(value);
  }

  private static VariantReader reader(VariantVal value) {
    return VariantReader.of(value.getMetadata(), value.getValue());
  }

  public static UTF8String unquoteText(UTF8String text) {
    int length = text.numBytes();
    boolean quoted = length >= 2 && text.getByte(0) == '"' && text.getByte(length - 1) == '"';
    return quoted ? unquote(parse(text)) : text;
  }

  /** Returns the text that a conversion to a number parses. */
  public static UTF8String numberText(VariantVal value) {
    JsonNode node = tree(value);
    return node.isBoolean() ? UTF8String.fromString(node.asBoolean() ? "1" : "0") : unquote(value);
  }

  public static long integer(VariantVal value) {
    JsonNode node = tree(value);
    return node.isNumber()
        ? MySqlNumbers.toLong(node.decimalValue().setScale(0, RoundingMode.HALF_EVEN))
        : MySqlNumbers.parseExactInteger(numberText(value));
  }

  public static UTF8String groupingKey(VariantVal value) {
    return UTF8String.fromString(JsonTrees.canonical(tree(value)));
  }

  /** Returns bytes whose unsigned order is that of {@link #compare}. */
  public static byte[] sortKey(VariantVal value) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    JsonTrees.appendSortKey(tree(value), key);
    return key.toByteArray();
  }

  public static int compare(VariantVal left, VariantVal right) {
    return JsonTrees.compare(tree(left), tree(right));
  }

  public static UTF8String type(VariantVal value) {
    JsonNode node = tree(value);
    String number = node.isIntegralNumber() ? "INTEGER" : "DOUBLE";
    return UTF8String.fromString(node.isNumber() ? number : node.getNodeType().name());
  }

  public static int length(VariantVal value) {
    JsonNode node = tree(value);
    return node.isContainerNode() ? node.size() : 1;
  }

  public static VariantVal keys(VariantVal value) {
    JsonNode node = tree(value);
    ArrayNode names = NODES.arrayNode();
    JsonTrees.names(node).forEach(names::add);
    return node.isObject() ? variant(names) : null;
  }

  public static VariantVal at(VariantVal document, UTF8String path) {
    List<Variant> found = MySqlJsonPath.parseSingle(path).select(document);
    return found.isEmpty() ? null : JsonTrees.copy(found, false);
  }

  public static VariantVal extract(VariantVal document, ArrayData paths) {
    List<Variant> found = new ArrayList<>();
    boolean several = paths.numElements() > 1;
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      }
      MySqlJsonPath path = MySqlJsonPath.parse(paths.getUTF8String(i));
      several |= path.hasWildcard();
      found.addAll(path.select(document));
    }
    return found.isEmpty() ? null : JsonTrees.copy(found, several);
  }

  public static Boolean containsPath(VariantVal document, UTF8String mode, ArrayData paths) {
    boolean all = isAll(mode);
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      } else if (MySqlJsonPath.parse(paths.getUTF8String(i)).select(document).isEmpty() == all) {
        return !all;
      }
    }
    return all;
  }

  static boolean isAll(UTF8String mode) {
    boolean all = mode.toString().equalsIgnoreCase("all");
    if (!all && !mode.toString().equalsIgnoreCase("one")) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The second argument of a JSON search is '%s'. Use 'one' or 'all'.",
          MySqlStrings.excerpt(mode));
    }
    return all;
  }

  public static boolean contains(VariantVal target, VariantVal candidate) {
    return contains(tree(target), tree(candidate));
  }

  private static boolean contains(JsonNode target, JsonNode candidate) {
    if (target.isArray()) {
      return (candidate.isArray() ? candidate.valueStream() : Stream.of(candidate))
          .allMatch(
              sought -> target.valueStream().anyMatch(element -> containsElement(element, sought)));
    } else if (target.isObject() && candidate.isObject()) {
      return candidate.properties().stream()
          .allMatch(
              member ->
                  target.has(member.getKey())
                      && contains(target.get(member.getKey()), member.getValue()));
    }
    return JsonTrees.compare(target, candidate) == 0;
  }

  private static boolean containsElement(JsonNode element, JsonNode sought) {
    return (element.isArray() || !sought.isArray()) && contains(element, sought);
  }

  static JsonNode value(ArrayData values, int position) {
    return values.isNullAt(position) ? NODES.nullNode() : tree(values.getVariant(position));
  }

  public static VariantVal array(ArrayData values) {
    ArrayNode array = NODES.arrayNode();
    for (int i = 0; i < values.numElements(); i++) {
      array.add(value(values, i));
    }
    return variant(array);
  }

  public static VariantVal object(ArrayData names, ArrayData values) {
    ObjectNode object = NODES.objectNode();
    for (int i = 0; i < names.numElements(); i++) {
      if (names.isNullAt(i)) {
        throw SqlError.INVALID_JSON.exception("The name of a JSON member may not be NULL.");
      }
      object.set(names.getUTF8String(i).toString(), value(values, i));
    }
    return variant(object);
  }

  /** Implements {@code JSON_SET}, {@code JSON_INSERT} and {@code JSON_REPLACE}. */
  public static VariantVal set(
      VariantVal document, ArrayData paths, ArrayData values, boolean insert, boolean replace) {
    JsonNode root = tree(document);
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      }
      List<MySqlJsonPath.Step> steps = MySqlJsonPath.parseSingle(paths.getUTF8String(i)).steps();
      root = set(root, steps, value(values, i), insert, replace);
    }
    return variant(root);
  }

  /** Returns the node after the change, which may be the same node. */
  static JsonNode set(
      JsonNode node,
      List<MySqlJsonPath.Step> steps,
      JsonNode value,
      boolean insert,
      boolean replace) {
    if (steps.isEmpty()) {
      return replace ? value : node;
    }
    List<MySqlJsonPath.Step> rest = steps.subList(1, steps.size());
    boolean add = insert && rest.isEmpty();
    if (steps.get(0) instanceof MySqlJsonPath.Element element) {
      ArrayNode array = node instanceof ArrayNode given ? given : NODES.arrayNode().add(node);
      int position = element.in(array.size());
      if (array.has(position)) {
        array.set(position, set(array.get(position), rest, value, insert, replace));
      } else if (add) {
        return array.insert(position, value);
      }
      return node.isArray() ? array : array.get(0);
    }
    String name = ((MySqlJsonPath.Member) steps.get(0)).name();
    if (node instanceof ObjectNode object && (object.has(name) || add)) {
      object.set(
          name, object.has(name) ? set(object.get(name), rest, value, insert, replace) : value);
    }
    return node;
  }

  public static VariantVal remove(VariantVal document, ArrayData paths) {
    JsonNode root = tree(document);
    for (int i = 0; i < paths.numElements(); i++) {
      if (paths.isNullAt(i)) {
        return null;
      }
      MySqlJsonPath path = MySqlJsonPath.parseSingle(paths.getUTF8String(i));
      if (path.steps().isEmpty()) {
        throw SqlError.INVALID_JSON_PATH.exception("JSON_REMOVE cannot remove the path '$'.");
      }
      JsonNode parent = path.parent().find(root);
      if (parent instanceof ObjectNode object
          && path.last() instanceof MySqlJsonPath.Member member) {
        object.remove(member.name());
      } else if (parent instanceof ArrayNode array
          && path.last() instanceof MySqlJsonPath.Element element) {
        array.remove(element.in(array.size()));
      }
    }
    return variant(root);
  }
}
