package io.arrowraft.sql.replicate.state;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes the records as JSON. A record with an unknown field is rejected. */
final class StoredRecords {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .registerModule(
              new SimpleModule()
                  .addSerializer(
                      TableSchema.class,
                      new JsonSerializer<>() {
                        @Override
                        public void serialize(
                            TableSchema schema, JsonGenerator out, SerializerProvider unused)
                            throws IOException {
                          out.writeBinary(TableSchemaCodec.encode(schema));
                        }
                      })
                  .addDeserializer(
                      TableSchema.class,
                      new JsonDeserializer<>() {
                        @Override
                        public TableSchema deserialize(JsonParser in, DeserializationContext unused)
                            throws IOException {
                          return TableSchemaCodec.decode(in.getBinaryValue());
                        }
                      }));

  private StoredRecords() {}

  static Bytes encode(Record record) {
    try {
      return Bytes.wrap(JSON.writeValueAsBytes(record));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static <T> T decode(Bytes stored, Class<T> type) {
    try {
      return JSON.readValue(stored.unsafeArray(), type);
    } catch (IOException corrupt) {
      throw new ReplicationException(
          "A record of the replication is corrupt, or was written by a later release: %s",
          corrupt.getMessage());
    }
  }
}
