package io.arrowraft.sql.expression.runtime;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.types.variant.Variant;
import org.apache.spark.types.variant.VariantBuilder;
import org.apache.spark.types.variant.VariantUtil;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** Converts between variants and Jackson's trees, and compares trees. */
final class JsonTrees {
  static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** MySQL orders the members of an object by the length of their names, then by bytes. */
  static final Comparator<String> NAME_ORDER =
      Comparator.comparing(
          UTF8String::fromString,
          Comparator.comparingInt(UTF8String::numBytes).thenComparing(UTF8String::binaryCompare));

  /** Values of different types compare in this order. */
  private static final List<JsonNodeType> TYPE_ORDER =
      List.of(
          JsonNodeType.NULL,
          JsonNodeType.NUMBER,
          JsonNodeType.STRING,
          JsonNodeType.OBJECT,
          JsonNodeType.ARRAY,
          JsonNodeType.BOOLEAN);

  private static final JsonFactory PARSERS = new JsonFactory();

  private JsonTrees() {}

  /** Rejects a number such as 1e400, which would be stored as infinity and could not be read. */
  private static final class FiniteNumbers extends JsonParserDelegate {
    FiniteNumbers(JsonParser parser) {
      super(parser);
    }

    @Override
    public double getDoubleValue() throws IOException {
      double value = super.getDoubleValue();
      if (Double.isInfinite(value)) {
        throw new JsonParseException(this, "A number is too large");
      }
      return value;
    }
  }

  /** Parses a document. If a name occurs twice in an object, its last value counts. */
  static VariantVal parse(String text) throws IOException {
    try (JsonParser parser = new FiniteNumbers(PARSERS.createParser(text))) {
      parser.nextToken();
      Variant variant = VariantBuilder.parseJson(parser, true);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "Text follows the end of the document");
      }
      return new VariantVal(variant.getValue(), variant.getMetadata());
    }
  }

  static VariantVal variant(JsonNode node) {
    return MySqlJson.parse(UTF8String.fromString(node.toString()));
  }

  /** Copies parts of a document into an array, or the only part into a separate document. */
  static VariantVal copy(List<Variant> parts, boolean asArray) {
    VariantBuilder builder = new VariantBuilder(true);
    ArrayList<Integer> offsets = new ArrayList<>();
    for (Variant part : parts) {
      offsets.add(builder.getWritePos());
      builder.appendVariant(part);
    }
    if (asArray) {
      builder.finishWritingArray(0, offsets);
    }
    Variant result = builder.result();
    return new VariantVal(result.getValue(), result.getMetadata());
  }

  static JsonNode tree(VariantVal value) {
    return tree(new Variant(value.getValue(), value.getMetadata()));
  }

  private static JsonNode tree(Variant value) {
    return switch (value.getType()) {
      case OBJECT -> {
        ObjectNode object = NODES.objectNode();
        for (int i = 0; i < value.objectSize(); i++) {
          Variant.ObjectField field = value.getFieldAtIndex(i);
          object.set(field.key, tree(field.value));
        }
        yield object;
      }
      case ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        for (int i = 0; i < value.arraySize(); i++) {
          array.add(tree(value.getElementAtIndex(i)));
        }
        yield array;
      }
      case NULL -> NODES.nullNode();
      case BOOLEAN -> NODES.booleanNode(value.getBoolean());
      case LONG -> NODES.numberNode(value.getLong());
      case DECIMAL ->
          DecimalNode.valueOf(VariantUtil.getDecimalWithOriginalScale(value.getValue(), 0));
      case DOUBLE -> NODES.numberNode(MySqlNumbers.finite(value.getDouble()));
      case FLOAT -> NODES.numberNode(MySqlNumbers.finite(value.getFloat()));
      case STRING -> NODES.textNode(value.getString());
      case DATE, TIMESTAMP, TIMESTAMP_NTZ, BINARY, UUID -> {
        String quoted = value.toJson(ZoneOffset.UTC);
        yield NODES.textNode(quoted.substring(1, quoted.length() - 1));
      }
    };
  }

  static List<String> names(JsonNode object) {
    return object.properties().stream().map(Map.Entry::getKey).sorted(NAME_ORDER).toList();
  }

  /** Returns a text that is the same for exactly those values that compare as equal. */
  static String canonical(JsonNode node) {
    if (node.isContainerNode()) {
      StringJoiner parts = new StringJoiner(",", node.isObject() ? "{" : "[", ")");
      (node.isObject() ? members(node) : node.elements())
          .forEachRemaining(part -> parts.add(canonical(part)));
      return parts.toString();
    }
    return node.isNumber() ? node.decimalValue().stripTrailingZeros().toString() : node.toString();
  }

  static int compare(JsonNode left, JsonNode right) {
    if (left.getNodeType() != right.getNodeType()) {
      return TYPE_ORDER.indexOf(left.getNodeType()) - TYPE_ORDER.indexOf(right.getNodeType());
    }
    return switch (left.getNodeType()) {
      case NUMBER -> left.decimalValue().compareTo(right.decimalValue());
      case STRING ->
          UTF8String.fromString(left.asText()).binaryCompare(UTF8String.fromString(right.asText()));
      case BOOLEAN -> Boolean.compare(left.asBoolean(), right.asBoolean());
      case ARRAY -> compare(left.elements(), right.elements());
      case OBJECT -> compare(members(left), members(right));
      default -> 0;
    };
  }

  static void appendSortKey(JsonNode node, ByteArrayOutputStream key) {
    // A zero byte ends a string or a container, so that it sorts before its extensions.
    key.write(TYPE_ORDER.indexOf(node.getNodeType()) + 1);
    if (node.isNumber()) {
      // Three doubles hold more than the 38 digits of a decimal.
      BigDecimal rest = node.decimalValue();
      for (int i = 0; i < 3; i++) {
        double part = rest.doubleValue();
        long bits = Double.doubleToLongBits(part + 0.0);
        key.writeBytes(
            ByteBuffer.allocate(Long.BYTES)
                .putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE)
                .array());
        rest = rest.subtract(new BigDecimal(part));
      }
    } else if (node.isContainerNode()) {
      (node.isObject() ? members(node) : node.elements())
          .forEachRemaining(part -> appendSortKey(part, key));
    } else {
      // UTF-8 has no byte 0xFF.
      for (byte each : node.asText().getBytes(StandardCharsets.UTF_8)) {
        key.write(each + 1);
      }
    }
    key.write(0);
  }

  private static Iterator<JsonNode> members(JsonNode object) {
    return names(object).stream()
        .flatMap(name -> Stream.of(NODES.textNode(name), object.get(name)))
        .iterator();
  }

  private static int compare(Iterator<JsonNode> left, Iterator<JsonNode> right) {
    while (left.hasNext() && right.hasNext()) {
      int order = compare(left.next(), right.next());
      if (order != 0) {
        return order;
      }
    }
    return Boolean.compare(left.hasNext(), right.hasNext());
  }
}
