package io.arrowraft.sql.flight;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.arrow.flight.sql.FlightSqlUtils.unpackOrThrow;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.arrowraft.sql.result.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetCatalogs;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetCrossReference;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetDbSchemas;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetExportedKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetImportedKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetPrimaryKeys;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetSqlInfo;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetTableTypes;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetTables;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetXdbcTypeInfo;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.ValueVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.DenseUnionVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.types.pojo.Schema;

/** Serves the metadata commands, whose results have the schemas that the protocol prescribes. */
final class MetadataCalls {
  private static final int BATCH_ROWS = 128;

  // The children of the union in the result of CommandGetSqlInfo.
  private static final byte STRING_VALUE = 0;
  private static final byte BOOL_VALUE = 1;
  private static final byte INT32_VALUE = 3;

  /** Computes the rows of a command. */
  private interface Handler extends BiFunction<FlightSession, Any, List<List<Object>>> {}

  private static final Map<Class<? extends Message>, Handler> HANDLERS =
      Map.ofEntries(
          constant(
              CommandGetSqlInfo.class, request -> ServerInfo.capabilities(request.getInfoList())),
          constant(CommandGetXdbcTypeInfo.class, ServerInfo::types),
          constant(CommandGetCatalogs.class, request -> List.of()),
          constant(CommandGetTableTypes.class, request -> CatalogRows.tableTypes()),
          catalog(CommandGetDbSchemas.class, CatalogRows::schemas),
          catalog(CommandGetTables.class, CatalogRows::tables),
          catalog(CommandGetPrimaryKeys.class, CatalogRows::primaryKey),
          catalog(CommandGetImportedKeys.class, CatalogRows::importedKeys),
          catalog(CommandGetExportedKeys.class, CatalogRows::exportedKeys),
          catalog(CommandGetCrossReference.class, CatalogRows::crossReference));

  private MetadataCalls() {}

  private static <T extends Message> Map.Entry<Class<T>, Handler> constant(
      Class<T> type, Function<T, List<List<Object>>> rows) {
    return Map.entry(type, (session, command) -> rows.apply(unpackOrThrow(command, type)));
  }

  private static <T extends Message> Map.Entry<Class<T>, Handler> catalog(
      Class<T> type, BiFunction<CatalogRows, T, List<List<Object>>> query) {
    return Map.entry(
        type,
        (session, command) -> {
          T request = unpackOrThrow(command, type);
          List<List<Object>> rows = new ArrayList<>();
          session.execute(
              sql ->
                  sql.execute(
                      type.getSimpleName(),
                      context -> {
                        rows.addAll(query.apply(new CatalogRows(context), request));
                        return UpdateResult.NONE;
                      }));
          return rows;
        });
  }

  static boolean handles(Any command) {
    return HANDLERS.keySet().stream().anyMatch(command::is);
  }

  static void send(
      FlightSession session,
      Any command,
      Schema schema,
      ServerStreamListener call,
      BufferAllocator allocator) {
    Handler handler = HANDLERS.get(HANDLERS.keySet().stream().filter(command::is).findAny().get());
    List<List<Object>> rows = handler.apply(session, command);
    try (VectorSchemaRoot root = VectorSchemaRoot.create(schema, allocator)) {
      call.start(root);
      for (int start = 0; start < rows.size(); start += BATCH_ROWS) {
        int count = Math.min(BATCH_ROWS, rows.size() - start);
        root.allocateNew();
        for (int row = 0; row < count; row++) {
          for (int column = 0; column < schema.getFields().size(); column++) {
            write(root.getVector(column), row, rows.get(start + row).get(column));
          }
        }
        root.setRowCount(count);
        call.putNext();
      }
    }
    call.completed();
  }

  private static void write(ValueVector vector, int position, Object value) {
    if (value == null) {
      return;
    }
    if (vector instanceof DenseUnionVector union) {
      byte child =
          value instanceof String
              ? STRING_VALUE
              : value instanceof Boolean ? BOOL_VALUE : INT32_VALUE;
      ValueVector values = union.getVectorByType(child);
      int offset = values.getValueCount();
      write(values, offset, value);
      values.setValueCount(offset + 1);
      union.setTypeId(position, child);
      union.setOffset(position, offset);
    } else if (value instanceof List<?> elements) {
      ListVector list = (ListVector) vector;
      int offset = list.startNewValue(position);
      for (Object element : elements) {
        write(list.getDataVector(), offset++, element);
      }
      list.endValue(position, elements.size());
    } else if (value instanceof String text) {
      ((VarCharVector) vector).setSafe(position, text.getBytes(UTF_8));
    } else if (value instanceof byte[] bytes) {
      ((VarBinaryVector) vector).setSafe(position, bytes);
    } else if (value instanceof Boolean flag) {
      ((BitVector) vector).setSafe(position, flag ? 1 : 0);
    } else {
      ((BaseIntVector) vector).setWithPossibleTruncate(position, (Integer) value);
    }
  }
}
