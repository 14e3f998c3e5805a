package io.arrowraft.function.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import io.arrowraft.table.Variant;
import io.arrowraft.table.error.ValueException;
import java.nio.ByteBuffer;

/**
 * Implements {@code JSON_ARRAYAGG} and {@code JSON_OBJECTAGG} with {@code listagg}, which is
 * Spark's only aggregate that collects values in an order. It concatenates one part for each row.
 */
public final class JsonAggregates {
  private JsonAggregates() {}

  /** Encodes the array or object of one row of a JSON aggregate. */
  @Scalar(value = "mysql.json_aggregate_part", sql = Scalar.IMPLICIT)
  public static byte[] part(Variant document) {
    byte[] metadata = document.metadata();
    byte[] value = document.value();
    return ByteBuffer.allocate(2 * Integer.BYTES + metadata.length + value.length)
        .putInt(metadata.length)
        .put(metadata)
        .putInt(value.length)
        .put(value)
        .array();
  }

  /** Concatenates the arrays, or unites the objects, of the rows of a JSON aggregate. */
  @Scalar(value = "mysql.json_aggregate", canFail = true)
  public static Variant merge(CallContext context, byte[] parts) {
    ByteBuffer in = ByteBuffer.wrap(parts);
    JsonNode result = nextPart(context, in);
    while (in.hasRemaining()) {
      JsonNode part = nextPart(context, in);
      if (result instanceof ArrayNode array && part instanceof ArrayNode elements) {
        array.addAll(elements);
      } else if (result instanceof ObjectNode object && part instanceof ObjectNode members) {
        object.setAll(members);
      } else {
        throw malformed();
      }
    }
    return JsonTrees.variant(result);
  }

  private static JsonNode nextPart(CallContext context, ByteBuffer in) {
    try {
      return JsonTrees.tree(context, Variant.of(nextBytes(in), nextBytes(in)));
    } catch (ValueException invalid) {
      throw malformed();
    }
  }

  private static byte[] nextBytes(ByteBuffer in) {
    int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw malformed();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static EvaluationException malformed() {
    return EvaluationError.INVALID_JSON.exception("The parts of a JSON aggregate are malformed.");
  }
}
