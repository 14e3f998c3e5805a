package io.arrowraft.coprocessor.engine.variant;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.plan.ColumnPath.SparkJsonValue;
import io.arrowraft.function.json.SparkJson;
import io.arrowraft.function.json.SparkJsonPath;
import io.arrowraft.table.variant.UnsupportedVariantException;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Fills string columns with the JSON of a variant's values, within the memory budget. */
final class JsonStrings {
  /** The length of JSON for which memory is reserved first. */
  private static final int JSON_CHARACTERS_FIRST = 1 << 10;

  /** Maximum length of an object or array as a string. Field names can repeat without limit. */
  private static final int JSON_CHARACTERS_MAX = 1 << 26;

  /** The heap bytes for a character in a growing builder, in its string and in UTF-8. */
  private static final long BYTES_PER_CHARACTER = 4 + 2 + 3;

  private final VariantReader reader;
  private final HeapAllocator memory;

  JsonStrings(VariantReader reader, HeapAllocator memory) {
    this.reader = reader;
    this.memory = memory;
  }

  /** Sets a row to the text that MySQL prints for the value at a position. */
  void setText(int at, BytesVector vector, int row) {
    setPrinted(limit -> VariantPrinter.mysqlJson(reader, at, limit), vector, row);
  }

  /** Like {@link #setText}, but copies a string from the reader's buffer without quotes. */
  void setUnquoted(ByteBuffer buffer, int at, BytesVector vector, int row) {
    if (reader.kind(at) == VariantKind.STRING) {
      vector.set(row, buffer, reader.bytesStart(at), reader.end(at) - reader.bytesStart(at));
    } else {
      setText(at, vector, row);
    }
  }

  /** Sets a row to the result of {@code get_json_object}. Returns false if that is NULL. */
  boolean setSparkValue(
      SparkJsonValue value, ByteBuffer buffer, int root, BytesVector vector, int row) {
    if (reader.size(root) > SparkJson.ALWAYS_PARSED_BYTES) {
      return setParsed(value, root, vector, row);
    }
    int at = value.path().find(reader, root);
    if (at == VariantReader.MISSING) {
      return false;
    }
    return switch (reader.kind(at)) {
      case STRING, LONG, BOOLEAN, NULL -> {
        setUnquoted(buffer, at, vector, row);
        yield true;
      }
      default -> setParsed(new SparkJsonValue(SparkJsonPath.ROOT, value.digits()), at, vector, row);
    };
  }

  /** Prints a value as MySQL does, and then parses it as Spark does. */
  private boolean setParsed(SparkJsonValue value, int at, BytesVector vector, int row) {
    return set(
        limit -> VariantPrinter.mysqlJson(reader, at, limit),
        json -> SparkJson.extract(json, value.path(), value.digits()),
        vector,
        row);
  }

  /** Sets a row to the result of a printer, which takes the length after which it may stop. */
  void setPrinted(IntFunction<String> printer, BytesVector vector, int row) {
    set(printer, json -> json.getBytes(StandardCharsets.UTF_8), vector, row);
  }

  /**
   * Prints with growing limits, so that the memory is reserved before it is allocated. Returns
   * false if the encoder returns null.
   */
  private boolean set(
      IntFunction<String> printer, Function<String, byte[]> encoder, BytesVector vector, int row) {
    for (int limit = JSON_CHARACTERS_FIRST; limit <= JSON_CHARACTERS_MAX; limit *= 4) {
      memory.reserve(BYTES_PER_CHARACTER * limit);
      try {
        String json = printer.apply(limit);
        if (json.length() <= limit) {
          byte[] bytes = encoder.apply(json);
          if (bytes != null) {
            vector.set(row, bytes);
          }
          return bytes != null;
        }
      } finally {
        memory.release(BYTES_PER_CHARACTER * limit);
      }
    }
    throw new UnsupportedVariantException(
        "A variant has more than %d characters as JSON. Use to_json instead of a cast to STRING."
            .formatted(JSON_CHARACTERS_MAX));
  }
}
