package io.arrowraft.sql.expression.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import org.apache.spark.unsafe.types.VariantVal;

/**
 * Implements {@code JSON_ARRAYAGG} and {@code JSON_OBJECTAGG} with {@code listagg}, which is
 * Spark's only aggregate that collects values in an order. It concatenates one part for each row.
 */
public final class JsonAggregates {
  private JsonAggregates() {}

  /** Encodes the array or object of one row. */
  public static byte[] part(VariantVal document) {
    byte[] value = document.getValue();
    byte[] metadata = document.getMetadata();
    return ByteBuffer.allocate(2 * Integer.BYTES + value.length + metadata.length)
        .putInt(value.length)
        .putInt(metadata.length)
        .put(value)
        .put(metadata)
        .array();
  }

  /** Concatenates the arrays, or unites the objects, of one or more parts. */
  public static VariantVal merge(byte[] parts) {
    ByteBuffer in = ByteBuffer.wrap(parts);
    JsonNode result = nextPart(in);
    while (in.hasRemaining()) {
      if (result instanceof ArrayNode array) {
        array.addAll((ArrayNode) nextPart(in));
      } else {
        ((ObjectNode) result).setAll((ObjectNode) nextPart(in));
      }
    }
    return JsonTrees.variant(result);
  }

  private static JsonNode nextPart(ByteBuffer in) {
    byte[] value = new byte[in.getInt()];
    byte[] metadata = new byte[in.getInt()];
    in.get(value).get(metadata);
    return JsonTrees.tree(new VariantVal(value, metadata));
  }
}
