package io.arrowraft.cli.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.arrowraft.cli.transfer.TextValues.JsonReading;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.json.JacksonGenerator;
import org.apache.spark.sql.catalyst.json.JsonInferSchema;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** JSON Lines: one object for each row. A missing key is NULL. */
final class JsonLinesFiles {
  private JsonLinesFiles() {}

  /** Reads a JSON Lines file. */
  static final class Input implements RowFileReader {
    private final TextFile file;
    private final Map<String, Integer> positions = new HashMap<>();
    private List<JsonReading<Object>> readings;
    private long line;

    /** Reads the value of a key, from a parser that is at its first token. */
    private interface Member {
      void read(String key, JsonParser parser) throws IOException;
    }

    Input(Path path) throws IOException {
      file = new TextFile(path);
    }

    @Override
    public StructType schema(Optional<StructType> table) throws IOException {
      JsonInferSchema inference = new JsonInferSchema(TextValues.readOptions());
      Map<String, DataType> types = new LinkedHashMap<>();
      Member merge =
          (key, parser) -> {
            DataType found = inference.inferField(parser);
            if (table.isPresent()) {
              requireKnownFields(
                  found,
                  types.computeIfAbsent(key, name -> TextValues.parsedType(table.get(), name)),
                  key);
            } else {
              types.merge(
                  key, found, (a, b) -> JsonInferSchema.compatibleType(a, b, DataTypes.StringType));
            }
          };
      while (readObject(merge)) {
        // Each object adds to the types.
      }
      if (types.isEmpty()) {
        throw new IllegalArgumentException("The file has no object with a key.");
      }
      StructType schema = new StructType();
      for (Map.Entry<String, DataType> column : types.entrySet()) {
        DataType type = column.getValue();
        if (table.isEmpty()) {
          type =
              inference
                  .canonicalizeType(type, TextValues.readOptions())
                  .getOrElse(() -> DataTypes.StringType);
        }
        schema = schema.add(column.getKey(), type);
      }
      return schema;
    }

    /** Spark's parser would ignore the keys that a struct does not have. */
    private static void requireKnownFields(DataType found, DataType column, String path) {
      if (found instanceof ArrayType array && column instanceof ArrayType expected) {
        requireKnownFields(array.elementType(), expected.elementType(), path);
      } else if (found instanceof StructType object) {
        for (StructField field : object.fields()) {
          String inner = path + "." + field.name();
          if (column instanceof MapType map) {
            requireKnownFields(field.dataType(), map.valueType(), inner);
          } else if (column instanceof StructType struct) {
            if (struct.getFieldIndex(field.name()).isEmpty()) {
              throw new IllegalArgumentException("The table has no field '" + inner + "'.");
            }
            requireKnownFields(field.dataType(), struct.apply(field.name()).dataType(), inner);
          }
        }
      }
    }

    @Override
    public void start(StructType schema) {
      readings =
          Stream.of(schema.fields()).map(each -> TextValues.jsonReading(each.dataType())).toList();
      for (String name : schema.fieldNames()) {
        positions.put(name, positions.size());
      }
    }

    @Override
    public InternalRow next() throws IOException {
      Object[] values = new Object[readings.size()];
      Member convert =
          (key, parser) -> {
            Integer position = positions.get(key);
            if (position == null) {
              throw new IllegalArgumentException("The file changed during the import.");
            }
            try {
              boolean isNull = parser.currentToken() == JsonToken.VALUE_NULL;
              values[position] = isNull ? null : readings.get(position).read(parser);
            } catch (IllegalArgumentException invalid) {
              throw new IllegalArgumentException(
                  "Column " + key + ": " + invalid.getMessage(), invalid);
            }
          };
      return readObject(convert) ? new GenericInternalRow(values) : null;
    }

    /** Reads the next line that is not blank, and returns false if there is none. */
    private boolean readObject(Member member) throws IOException {
      String text;
      do {
        line++;
        text = TextFile.requireValid(file.reader().readLine());
      } while (text != null && text.isBlank());
      return text != null
          && TextValues.parseJson(
              text,
              parser -> {
                if (parser.currentToken() != JsonToken.START_OBJECT) {
                  throw new IllegalArgumentException("Each line must be one JSON object.");
                }
                for (String key = parser.nextFieldName();
                    key != null;
                    key = parser.nextFieldName()) {
                  parser.nextToken();
                  member.read(key, parser);
                }
                return true;
              });
    }

    @Override
    public String location() {
      return "line " + line;
    }

    @Override
    public double progress() throws IOException {
      return file.progress();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  /** Writes a JSON Lines file. */
  static final class Output implements RowFileWriter {
    private final Writer out;
    private final StructType schema;
    private final JacksonGenerator generator;

    Output(Path path, StructType schema) throws IOException {
      this.schema = schema;
      out = Files.newBufferedWriter(path);
      generator = TextValues.jsonGenerator(schema, out);
    }

    @Override
    public void write(InternalRow row) {
      TextVariants.checkRow(row, schema);
      generator.write(row);
      generator.writeLineEnding();
    }

    @Override
    public void close() throws IOException {
      generator.close();
      out.close();
    }
  }
}
