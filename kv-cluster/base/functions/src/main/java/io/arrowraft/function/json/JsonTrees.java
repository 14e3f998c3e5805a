package io.arrowraft.function.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.function.CallContext;
import io.arrowraft.table.Variant;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import io.arrowraft.table.variant.VariantWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Converts between variants and Jackson's trees. */
final class JsonTrees {
  static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** The heap bytes of a node and its entry in its parent, without its strings. */
  static final long BYTES_PER_NODE = 96;

  private JsonTrees() {}

  /** Returns a tree that the caller may modify. */
  static JsonNode tree(CallContext context, Variant value) {
    return tree(context, value.reader(), 0, 1);
  }

  private static JsonNode tree(CallContext context, VariantReader reader, int at, int depth) {
    if (!reader.isContainer(at)) {
      return scalar(reader, at);
    }
    int count = reader.checkedCount(at, depth);
    context.reserve(BYTES_PER_NODE * count);
    context.charge(BYTES_PER_NODE * count);
    if (reader.kind(at) == VariantKind.ARRAY) {
      ArrayNode array = NODES.arrayNode(count);
      for (int i = 0; i < count; i++) {
        array.add(tree(context, reader, reader.child(at, i), depth + 1));
      }
      return array;
    }
    ObjectNode object = NODES.objectNode();
    for (int i = 0; i < count; i++) {
      String name = reader.name(at, i);
      // The variant stores a name once, but a key that is computed from the tree repeats it.
      context.reserve((long) Character.BYTES * name.length());
      object.set(name, tree(context, reader, reader.child(at, i), depth + 1));
    }
    return object;
  }

  private static JsonNode scalar(VariantReader reader, int at) {
    return switch (reader.kind(at)) {
      case NULL -> NODES.nullNode();
      case BOOLEAN -> NODES.booleanNode(reader.getBoolean(at));
      case LONG -> NODES.numberNode(reader.getLong(at));
      case DECIMAL -> DecimalNode.valueOf(reader.getDecimal(at));
      case DOUBLE, FLOAT ->
          Double.isFinite(reader.getDouble(at))
              ? NODES.numberNode(reader.getDouble(at))
              : asPrinted(reader, at);
      case STRING -> NODES.textNode(reader.getString(at));
      default -> asPrinted(reader, at);
    };
  }

  /** Spark can store values that JSON lacks, such as dates and NaN. They count as strings. */
  private static JsonNode asPrinted(VariantReader reader, int at) {
    String quoted = VariantPrinter.mysqlJson(reader, at, Integer.MAX_VALUE);
    return NODES.textNode(quoted.substring(1, quoted.length() - 1));
  }

  /** Encodes a tree, and fails if it has too many levels. */
  static Variant variant(JsonNode node) {
    return JsonConstructors.write(out -> append(node, 1, out));
  }

  private static void append(JsonNode node, int depth, VariantWriter out) {
    if (node.isContainerNode()) {
      appendContainer(node, depth, out);
    } else if (node.isTextual()) {
      out.string(node.textValue());
    } else if (node.isDouble()) {
      out.floating(node.doubleValue());
    } else if (node.isNumber()) {
      JsonConstructors.appendExact(node.decimalValue(), out);
    } else if (node.isBoolean()) {
      out.bool(node.booleanValue());
    } else {
      out.nullValue();
    }
  }

  private static void appendContainer(JsonNode node, int depth, VariantWriter out) {
    if (depth > VariantReader.DEPTH_MAX) {
      throw JsonConstructors.tooDeep();
    }
    int start = out.length();
    List<String> names = node.properties().stream().map(Map.Entry::getKey).sorted().toList();
    List<VariantWriter.Child> children = new ArrayList<>();
    for (int i = 0; i < node.size(); i++) {
      children.add(
          new VariantWriter.Child(node.isObject() ? out.nameId(names.get(i)) : 0, out.length()));
      append(node.isObject() ? node.get(names.get(i)) : node.get(i), depth + 1, out);
    }
    out.container(node.isObject(), start, children);
  }

  /** Returns the names of an object's members in MySQL's order, and none for any other node. */
  static List<String> names(JsonNode object) {
    return object.properties().stream()
        .map(Map.Entry::getKey)
        .sorted(JsonPrinting.NAME_ORDER)
        .toList();
  }

  /** Returns an array itself, and wraps any other node in a new array. */
  static ArrayNode asArray(JsonNode node) {
    return node instanceof ArrayNode array ? array : NODES.arrayNode().add(node);
  }
}
