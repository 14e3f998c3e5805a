package io.arrowraft.cli.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.json.JSONOptions;
import org.apache.spark.sql.catalyst.json.JacksonGenerator;
import org.apache.spark.sql.catalyst.json.JacksonParser;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;
import scala.Function1;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts values to and from text. Binary values are Base64, nested values and variants are JSON,
 * and timestamps without an offset are in UTC.
 */
final class TextValues {
  static final String ZONE = "UTC";

  private static final JSONOptions READ_OPTIONS = new JSONOptions(options(Map.of()), ZONE, "");
  private static final JsonFactory JSON =
      READ_OPTIONS.buildJsonFactory().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

  /** Spark's default formats have only milliseconds. */
  private static final JSONOptions WRITE_OPTIONS =
      new JSONOptions(
          options(
              Map.of(
                  "timestampFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX",
                  "timestampNTZFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSS",
                  "ignoreNullFields", "false")),
          ZONE,
          "");

  private TextValues() {}

  static scala.collection.immutable.Map<String, String> options(Map<String, String> options) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(options));
  }

  static JSONOptions readOptions() {
    return READ_OPTIONS;
  }

  static JacksonGenerator jsonGenerator(DataType type, Writer out) {
    return new JacksonGenerator(type, out, WRITE_OPTIONS);
  }

  /**
   * Returns the type in which to parse the values of a table's column; the server converts them.
   * Spark's JSON parser supports only strings as map keys, and reads 255 as the byte -1.
   */
  static DataType parsedType(DataType column) {
    if (column instanceof MapType map) {
      return DataTypes.createMapType(DataTypes.StringType, parsedType(map.valueType()));
    }
    if (column instanceof ArrayType array) {
      return DataTypes.createArrayType(parsedType(array.elementType()));
    }
    if (column instanceof StructType struct) {
      StructType parsed = new StructType();
      for (StructField field : struct.fields()) {
        parsed = parsed.add(field.name(), parsedType(field.dataType()));
      }
      return parsed;
    }
    return column instanceof ByteType ? DataTypes.ShortType : column;
  }

  /** Returns the type of a table's column, whose name is matched regardless of case. */
  static DataType parsedType(StructType table, String column) {
    for (StructField field : table.fields()) {
      if (field.name().equalsIgnoreCase(column)) {
        return parsedType(field.dataType());
      }
    }
    throw new IllegalArgumentException(
        "The table has no column '%s'. Its columns are %s."
            .formatted(column, String.join(", ", table.fieldNames())));
  }

  /** Reads a value from a parser that is at its first token. */
  interface JsonReading<T> {
    T read(JsonParser parser) throws IOException;
  }

  /** Parses a text that consists of exactly one JSON value. */
  static <T> T parseJson(String text, JsonReading<T> reading) {
    try (JsonParser parser = JSON.createParser(text)) {
      parser.nextToken();
      T value = reading.read(parser);
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("More text follows the JSON value.");
      }
      return value;
    } catch (IOException invalid) {
      String problem = invalid.getMessage().lines().findFirst().orElse("");
      throw new IllegalArgumentException("Invalid JSON: " + problem, invalid);
    }
  }

  static JsonReading<Object> jsonReading(DataType type) {
    Function1<JsonParser, Object> converter =
        new JacksonParser(new StructType(), READ_OPTIONS, false, Trees.seq(List.of()))
            .makeConverter(type);
    return parser -> {
      try {
        return converter.apply(parser);
      } catch (Exception invalid) {
        // Spark's parser also throws checked exceptions that it does not declare.
        if (invalid instanceof JsonParseException syntax) {
          throw syntax;
        }
        throw new IllegalArgumentException("The value is not a valid " + type.sql() + ".", invalid);
      }
    };
  }

  /** Returns a function that parses the text of a value that is not null. */
  static Function<String, Object> parser(DataType type) {
    if (type instanceof StringType) {
      return UTF8String::fromString;
    }
    if (type instanceof BinaryType) {
      return Base64.getDecoder()::decode;
    }
    if (isJson(type)) {
      JsonReading<Object> reading = jsonReading(type);
      return text -> parseJson(text, reading);
    }
    return cast(DataTypes.StringType, type).compose(UTF8String::fromString);
  }

  /** Returns a function that formats a value that is not null. */
  static Function<Object, String> formatter(DataType type) {
    if (type instanceof BinaryType) {
      return value -> Base64.getEncoder().encodeToString((byte[]) value);
    }
    if (type instanceof TimestampType) {
      return value -> DateTimeUtils.microsToInstant((Long) value).toString();
    }
    return isJson(type)
        ? jsonFormatter(type)
        : cast(type, DataTypes.StringType).andThen(Object::toString);
  }

  private static Function<Object, String> jsonFormatter(DataType type) {
    StringWriter out = new StringWriter();
    JacksonGenerator generator = jsonGenerator(type, out);
    return value -> {
      TextVariants.check(value, type);
      out.getBuffer().setLength(0);
      if (value instanceof ArrayData array) {
        generator.write(array);
      } else if (value instanceof MapData map) {
        generator.write(map);
      } else if (value instanceof VariantVal variant) {
        generator.write(variant);
      } else {
        generator.write((InternalRow) value);
      }
      generator.flush();
      return out.toString();
    };
  }

  private static boolean isJson(DataType type) {
    return type instanceof ArrayType
        || type instanceof MapType
        || type instanceof StructType
        || type instanceof VariantType;
  }

  private static Function<Object, Object> cast(DataType from, DataType to) {
    Cast cast =
        new Cast(new BoundReference(0, from, false), to, Option.apply(ZONE), EvalMode.ANSI());
    InternalRow input = new GenericInternalRow(1);
    return value -> {
      input.update(0, value);
      return cast.eval(input);
    };
  }
}
